import { describe, expect, it } from 'vitest';
import { startDirectly } from './direct-program.ts';

const start = (...command: readonly string[]) => startDirectly({ command, env: { CODE: '3' }, stdio: [], ignored: [] });

describe.skipIf(process.platform === 'win32')('a program without a parent (needs Unix)', () => {
  it.each([
    ['exit $CODE', { code: 3, signal: null }],
    ['kill -TERM $$', { code: 143, signal: 'SIGTERM' }],
  ])('has the status that a shell reports after `%s`', async (script, end) => {
    expect(await (await start('/bin/sh', '-c', script)).ended).toEqual(end);
  });

  it("is rejected with the system's error if it is missing", async () => {
    await expect(start('/no/solver')).rejects.toMatchObject({ code: 'ENOENT' });
  });
});
