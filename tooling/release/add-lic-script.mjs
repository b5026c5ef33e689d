// Writes add-lic.mjs as a release has it, with the list of the release's packages.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { write } from './files.mjs';

/**
 * Returns the script's path.
 *
 * @param {string} directory
 * @param {Record<string, { tarball: string; needs: string[] }>} packages
 */
export const writeScriptFor = (directory, packages) => {
  const source = readFileSync(join(import.meta.dirname, 'add-lic.mjs'), 'utf8');
  const rows = Object.entries(packages).map(([name, entry]) => `  "${name}": ${JSON.stringify(entry)},\n`);
  const path = join(directory, 'add-lic.mjs');
  write(path, source.replace('const packages = {};', `const packages = {\n${rows.join('')}};`));
  return path;
};
