import { join } from 'node:path';
import { expect, test } from 'vitest';
import { inTemporaryDirectory, write, writeJson } from '../release/files.mjs';
import { lastRelease, missingCommit } from '../release/versions.mjs';
import { root } from '../workspace/process.mjs';
import { checkOut } from './entry-points.ts';
import { undocumentedExports } from './new-exports.ts';

test('each public export that the newest release lacks is documented', { tags: 'slow' }, async ({ skip }) => {
  const { commit } = lastRelease();
  skip(missingCommit(commit) !== '', missingCommit(commit));
  await inTemporaryDirectory(async (directory) => {
    expect(undocumentedExports(checkOut(commit, directory), root).join('\n')).toBe('');
  });
});

/** The messages for a package whose release exports only `old`, and which now has these entry points. */
const messagesFor = (entries: Record<string, string>, { manual = '', readme = '' } = {}): Promise<readonly string[]> =>
  inTemporaryDirectory(async (directory) => {
    const treeOf = (name: string, sources: Record<string, string>): string => {
      const sample = join(directory, name, 'packages/sample');
      const exports = Object.keys(sources).map((file) => [file === 'index' ? '.' : `./${file}`, `./${file}.ts`]);
      writeJson(join(sample, 'package.json'), { name: '@lic/sample', exports: Object.fromEntries(exports) });
      for (const [file, source] of Object.entries(sources)) write(join(sample, `${file}.ts`), source);
      write(join(sample, 'README.md'), readme);
      write(join(directory, name, 'docs', 'embed', 'sample.md'), manual);
      return join(directory, name);
    };
    const index = 'export const old = 1;';
    return undocumentedExports(treeOf('released', { index }), treeOf('now', { index, ...entries }));
  });

const subjectsFor: typeof messagesFor = async (...args) =>
  (await messagesFor(...args)).map((message) => message.replace(/ is new.*/, ''));

test('the message names the export, and says what to do', async () => {
  expect(await messagesFor({ index: 'export const old = 1, fresh = 2;' })).toEqual([
    expect.stringMatching(/^The export fresh of @lic\/sample is new.*src\/internal\.ts.*give an export a doc comment/),
  ]);
});

test('each form of an export is found', async () => {
  const index = `export { old as a, type B } from './x.ts'; export type { C } from './x.ts'; export * as d from './x.ts';
    export async function e() {} export class F {} export interface G {} export type H = 1; const unexported = 1;`;
  expect(await subjectsFor({ index })).toEqual([...'aBCdeFGH'].map((name) => `The export ${name} of @lic/sample`));
  const leak = { index: "export * from './internal.ts';", internal: 'export const leaked = 1;' };
  expect(await subjectsFor(leak)).toEqual(['The export leaked of @lic/sample']);
  await expect(messagesFor({ index: "export * from 'zod';" })).rejects.toThrow('list each of them by name');
});

test('a name counts as a whole word in the code of the manual or of a README', async () => {
  const index = 'export const inManual = 1, inReadme = 1, seat = 1, prose = 1;';
  const manual = '`inManual()` is prose, unlike `seats`, `maxseat`, `seat_id`, `$seat` and `--seat-count`.';
  const readme = '```js\nconsole.log(`a`, sample.inReadme);\n```\nMore prose, and `code`.';
  expect(await subjectsFor({ index }, { manual, readme })).toEqual([
    'The export seat of @lic/sample',
    'The export prose of @lic/sample',
  ]);
});

test('a doc comment on its declaration documents an export, but not its entry point', async () => {
  const internal = `
    /** Counts the seats. */
    export function count() {}
    /** A seat. */
    export interface Seat {}
    // Editors don't show this comment.
    export const plain = 1;
    /** */
    export const empty = 1;`;
  const index = "export { count as countSeats, type Seat, plain, empty } from './internal.ts';";
  const extra = '/** The most seats. */\nexport const seatsMax = 1;';
  expect(await subjectsFor({ index, internal, extra })).toEqual([
    'The export plain of @lic/sample',
    'The export empty of @lic/sample',
    'The entry point @lic/sample/extra',
  ]);
});

test('a new entry point and all its exports are new, unless it is /internal', async () => {
  const entries = { extra: "export { old } from './index.ts';", internal: 'export const shared = 1;' };
  expect(await subjectsFor(entries, { manual: '`@lic/sample/extras`' })).toEqual([
    'The entry point @lic/sample/extra',
    'The export old of @lic/sample/extra',
  ]);
  expect(await subjectsFor(entries, { manual: "`import { old } from '@lic/sample/extra'`" })).toEqual([]);
});
