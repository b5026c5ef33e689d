import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
// Preloads the modules that the client loads on demand.
import '@lic/client/internal/testing';

/** The functions of `node:fs/promises` that the client calls, apart from `open`. */
const fileFunctions = ['access', 'chmod', 'mkdir', 'readdir', 'readFile', 'realpath', 'rename', 'rm', 'stat'] as const;

/**
 * Runs `work` with a temporary directory and an empty environment. The client's files are real, but each file operation
 * completes at once: the thread pool would answer at a random point of virtual time.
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

/** The part of a `FileHandle` that the client uses. It skips syncs, since no machine loses power. */
async function openAtOnce(path: string, flags: string | number, mode?: number) {
  const descriptor = fs.openSync(path, flags, mode);
  let isOpen = true;
  return {
    writeFile: async (text: string) => fs.writeFileSync(descriptor, text),
    chmod: async (newMode: number) => fs.fchmodSync(descriptor, newMode),
    sync: async () => {},
    async close() {
      if (isOpen) fs.closeSync(descriptor);
      isOpen = false;
    },
  };
}
