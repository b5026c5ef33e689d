import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
// Preloads the modules that the client loads on demand.
import '@lic/client/internal/testing';

/** The functions of `node:fs/promises` that the client and the office call, apart from `open`. */
const fileFunctions = [
  'access',
  'chmod',
  'link',
  'lstat',
  'mkdir',
  'readdir',
  'readFile',
  'realpath',
  'rename',
  'rm',
  'stat',
] as const;

/**
 * Runs `work` with a temporary directory and an empty environment. The files are real, but each file operation
 * completes immediately: the thread pool would answer at a random point of virtual time.
 */
export async function inSandbox<Result>(work: (directory: string) => Promise<Result>): Promise<Result> {
  const directory = fs.mkdtempSync(join(tmpdir(), 'lic-month-'));
  const { env } = process;
  const original = { ...fs.promises };
  const immediate = fileFunctions.map((name) => [
    name,
    async (...args: unknown[]): Promise<unknown> => Reflect.apply(fs[`${name}Sync`], fs, args),
  ]);
  Object.assign(fs.promises, Object.fromEntries(immediate), { open: openAtOnce });
  syncBuiltinESMExports();
  process.env = {};
  try {
    return await work(directory);
  } finally {
    process.env = env;
    Object.assign(fs.promises, original);
    syncBuiltinESMExports();
    fs.rmSync(directory, { recursive: true, force: true });
  }
}

/** The part of a `FileHandle` that the client and the office use. It skips syncs, since no machine loses power. */
async function openAtOnce(path: string, flags: string | number, mode?: number) {
  const descriptor = fs.openSync(path, flags, mode);
  let isOpen = true;
  return {
    writeFile: async (text: string) => fs.writeFileSync(descriptor, text),
    chmod: async (newMode: number) => fs.fchmodSync(descriptor, newMode),
    chown: async (uid: number, gid: number) => fs.fchownSync(descriptor, uid, gid),
    stat: async () => fs.fstatSync(descriptor),
    sync: async () => {},
    async close() {
      if (isOpen) fs.closeSync(descriptor);
      isOpen = false;
    },
  };
}
