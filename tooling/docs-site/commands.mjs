// `npm run docs`, and the site's part of a release. This module works before the generator is installed.
import { cpSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { compiler } from '../checks/checks.mjs';
import { inTemporaryDirectory } from '../release/files.mjs';
import { manifestOf } from '../workspace/packages.mjs';
import { attach, root, StepError, succeed } from '../workspace/process.mjs';
import { generator, site } from './paths.mjs';

/** @param {string} file */
const changedMs = (file) => statSync(join(generator, file), { throwIfNoEntry: false })?.mtimeMs ?? 0;

const buildSite = async () => {
  if (changedMs('node_modules/.package-lock.json') < changedMs('package-lock.json')) {
    console.log("Installing the site's generator");
    await succeed('npm', ['ci', '--include=dev', '--prefix', generator]);
  }
  // `npm run check` can't check these types, because it does not install the generator.
  await succeed(process.execPath, [compiler, '-p', generator]);
  console.log('Building the site');
  const args = ['--max-old-space-size=4096', '--max-semi-space-size=64', join(generator, 'build.mjs')];
  if ((await attach(process.execPath, args)) !== 0) throw new StepError('The site could not be built.');
};

/** Builds the site, and serves it on request. Resolves to the exit code. @param {readonly string[]} args */
export const docs = async (args) => {
  if (args.some((arg) => arg !== '--serve')) {
    console.error('Usage: npm run docs [-- --serve]');
    return 2;
  }
  await buildSite();
  const server = join(site, 'serve.mjs');
  if (args.length > 0) return attach(process.execPath, [server]);
  console.log(`The site is built. To read it: node ${server}`);
  return 0;
};

/** Builds the site, and writes its archive. @param {string} directory */
export const packSite = (directory) =>
  inTemporaryDirectory(async (parent) => {
    await buildSite();
    const name = `lic-manual-${manifestOf(root).version}`;
    const archive = join(directory, `${name}.tar.gz`);
    cpSync(site, join(parent, name), { recursive: true });
    await succeed('tar', ['-czf', archive, '-C', parent, name]);
    return [archive];
  });
