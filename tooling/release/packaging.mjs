// Packs every package as for publishing, and checks that the result can be imported with its types. With tarballs
// as arguments, it checks those.
import { readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';
import { problemsOfInstalledClient } from './client-installation.mjs';
import { inTemporaryDirectory } from './files.mjs';
import { packAll } from './pack.mjs';

/**
 * The examples ship with their tests, so that a copy can be tested.
 *
 * @param {import('publint').Message} message
 */
const isAboutExampleTests = (message) =>
  message.code === 'USE_FILES' && message.args.internalFilePaths.every((path) => path.startsWith('/examples/'));

/**
 * Lists the problems of a packed package.
 *
 * @param {Buffer} tarball
 * @returns {Promise<string[]>}
 */
const problemsOf = async (tarball) => {
  const bytes = new Uint8Array(tarball);
  const { messages, pkg } = await publint({ pack: { tarball: bytes.buffer }, strict: true });
  // Unlike `exports`, Node does read `imports` from the nearest package.json, which is that of dist/cjs.
  const found = messages
    .filter(({ code }) => code !== 'NESTED_PACKAGE_JSON_FIELD_IGNORED')
    .filter((message) => !isAboutExampleTests(message))
    .map((message) => formatMessage(message, pkg, { color: false }) ?? message.code);
  const analysis = await checkPackage(createPackageFromTarballData(bytes));
  if (analysis.types === false) return [...found, 'It has no types.'];
  return [...found, ...analysis.problems.map((problem) => JSON.stringify(problem))];
};

/** @param {string} subject @param {readonly string[]} problems */
const report = (subject, problems) => {
  if (problems.length > 0) process.exitCode = 1;
  for (const problem of problems) console.log(`${subject}: ${problem}`);
};

await inTemporaryDirectory(async (directory) => {
  // npm would take a relative path for the name of a git repository.
  const given = process.argv.slice(2).map((path) => resolve(path));
  const tarballs = given.length > 0 ? given : await packAll(directory);
  for (const tarball of tarballs) report(basename(tarball), await problemsOf(readFileSync(tarball)));
  report('The client with TCP', await problemsOfInstalledClient(tarballs));
});
