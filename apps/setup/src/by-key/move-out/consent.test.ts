import { PassThrough } from 'node:stream';
import { afterEach, expect, it, vi } from 'vitest';
import { administratorsSecret } from './consent.ts';

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

it("asks at a terminal for the administrator's secret, and does not show it", async () => {
  vi.stubEnv('LIC_ADMIN_TOKEN', undefined);
  const keyboard = Object.assign(new PassThrough().end(' pasted-secret \n'), { isTTY: true });
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(keyboard as never);
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  expect(await administratorsSecret({})).toBe('pasted-secret');
  expect(write.mock.calls.map(([text]) => text).join('')).toBe("An administrator's secret (not shown): \n");
});
