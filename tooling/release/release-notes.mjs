// The two pages in a release's directory, for readers who have nothing else.
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { manifestOf } from '../packages.mjs';
import { root } from '../process.mjs';
import { changelogFile } from './changelog.mjs';
import { write } from './files.mjs';

/** Writes the README and the changelog, and returns their paths. @param {string} directory */
export const writeReleaseNotes = (directory) => {
  const [readme, changelog] = [join(directory, 'README.md'), join(directory, 'CHANGELOG.md')];
  const template = readFileSync(join(root, 'packaging/release-readme.md'), 'utf8');
  write(readme, template.replaceAll('VERSION', manifestOf(root).version));
  cpSync(changelogFile, changelog);
  return [readme, changelog];
};
