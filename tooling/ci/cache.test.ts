import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, rmSync, utimesSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { cacheDirectoryFor, ensureEntry, entryPath, pruneCache, setAlias, unusedMsMax } from './cache.mjs';

let cache: TemporaryDirectory;

beforeEach(async () => {
  cache = await TemporaryDirectory.make();
});
afterEach(() => cache[Symbol.asyncDispose]());

const entry = (...inputs: string[]): string => entryPath('tool', inputs, cache.path);
const writing = (text: string) => (directory: string) => writeFile(join(directory, 'file'), text);
const textOf = (directory: string): string => readFileSync(join(directory, 'file'), 'utf8');
const setLastUse = (path: string, ms: number): void => utimesSync(dirname(path), new Date(ms), new Date(ms));

/** Leaves what a killed process leaves. Resolves to its draft. */
const abandon = (path: string): Promise<string> =>
  new Promise((started) => void ensureEntry(path, (draft) => new Promise(() => started(draft))));

test('the cache is in the usual directory, unless LIC_CACHE names another', () => {
  expect(cacheDirectoryFor({}, false)).toBe(join(homedir(), '.cache/lic-build'));
  expect(cacheDirectoryFor({}, true)).toBe(join('/var/cache/lic-build'));
  expect(cacheDirectoryFor({ XDG_CACHE_HOME: '/x' }, true)).toBe(join('/x/lic-build'));
  expect(cacheDirectoryFor({ XDG_CACHE_HOME: '/x', LIC_CACHE: 'c', INIT_CWD: '/y' }, true)).toBe(resolve('/y/c'));
});

test('an entry is made once for the same inputs, and stays where it was made', async () => {
  const made = await ensureEntry(entry('a', 'b'), (directory) => writing(directory)(directory));
  expect(realpathSync(textOf(entry('a', 'b')))).toBe(made);
  const drafts: string[] = [];
  expect(await ensureEntry(entry('a', 'b'), async (draft) => drafts.push(draft))).toBe(made);
  expect(drafts).toEqual([]);
  expect(existsSync(entry('ab'))).toBe(false);
});

test('an entry that has failed, was abandoned or has lost its files is made again', async () => {
  await expect(ensureEntry(entry(), () => Promise.reject(new Error('no network')))).rejects.toThrow('no network');
  expect(readdirSync(dirname(entry()))).toEqual([]);
  await abandon(entry());
  expect(existsSync(entry())).toBe(false);
  rmSync(await ensureEntry(entry(), writing('lost')), { recursive: true });
  expect(textOf(await ensureEntry(entry(), writing('whole')))).toBe('whole');
});

test('of two that make an entry simultaneously, both get the files of the first to finish', async () => {
  const slow = await ensureEntry(entry(), async (directory) => {
    await ensureEntry(entry(), writing('fast'));
    await writing('slow')(directory);
  });
  expect(textOf(slow)).toBe('fast');
  expect(readdirSync(dirname(entry()))).toHaveLength(2);
});

test('an alias moves to a newer entry, and the older stays for those who use it', async ({ skip }) => {
  skip(process.platform === 'win32', "Only Debian's programs have aliases.");
  for (const version of ['1', '2']) setAlias(entry('newest'), await ensureEntry(entry(version), writing(version)));
  expect([entry('newest'), entry('1')].map(textOf)).toEqual(['2', '1']);
});

test('pruning removes the entries that nobody has asked for, and nothing foreign', async () => {
  const paths = [entry('unused'), entry('used'), cache.at('foreign', 'files')];
  mkdirSync(cache.at('foreign', 'files'), { recursive: true });
  for (const name of ['unused', 'used']) await ensureEntry(entry(name), writing(name));
  for (const path of paths) setLastUse(path, Date.now() - unusedMsMax - 60_000);
  await ensureEntry(entry('used'), writing('again'));
  pruneCache(Date.now(), cache.path);
  expect(paths.map(existsSync)).toEqual([false, true, true]);
  expect(readdirSync(cache.path)).toHaveLength(2);
});

test('pruning removes a draft only when it is old', async () => {
  const draft = await abandon(entry());
  await ensureEntry(entry(), writing('whole'));
  pruneCache(Date.now(), cache.path);
  expect(existsSync(draft)).toBe(true);
  const laterMs = Date.now() + unusedMsMax + 60_000;
  setLastUse(entry(), laterMs);
  pruneCache(laterMs, cache.path);
  expect([existsSync(draft), textOf(entry())]).toEqual([false, 'whole']);
});
