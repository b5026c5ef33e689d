import fs from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { onTestFinished, vi } from 'vitest';

/** Makes a call of `node:fs/promises` fail for one path, until the test ends. */
export function failAt(path: string, call: 'chmod' | 'open' | 'stat', code: string): void {
  const real = fs[call] as (...args: unknown[]) => Promise<never>;
  const spy = vi
    .spyOn(fs, call)
    .mockImplementation((...args: unknown[]) =>
      args[0] === path ? Promise.reject(Object.assign(new Error(code), { code, syscall: call })) : real(...args),
    );
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
}
