import { mkdirSync } from 'node:fs';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { defaultSocketPath, whyNoSocket } from './agent-socket-path.ts';

afterEach(() => void vi.unstubAllEnvs());

describe.skipIf(process.platform !== 'linux')("the agent's socket (needs Linux)", () => {
  it('has a path of at most 107 bytes', () => {
    expect(whyNoSocket(`/${'é'.repeat(53)}`)).toBeUndefined();
    expect(whyNoSocket(`/${'é'.repeat(53)}a`)).toBe('the path has 108 bytes, and the limit is 107 bytes');
  });

  it("is in the session's directory, unless that is unset, missing or too long", async () => {
    await using folder = await TemporaryDirectory.make();
    const long = folder.at('x'.repeat(100));
    mkdirSync(long);
    vi.stubEnv('TMPDIR', folder.path);
    const socketWith = (ofSession: string): string => {
      vi.stubEnv('XDG_RUNTIME_DIR', ofSession);
      return defaultSocketPath();
    };
    expect(socketWith(folder.path)).toBe(folder.at('lic', 'agent.sock'));
    for (const unusable of ['', folder.at('missing'), long])
      expect(socketWith(unusable)).toBe(folder.at(`lic-${process.geteuid?.()}`, 'agent.sock'));
  });
});
