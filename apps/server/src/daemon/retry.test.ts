import { asConfigError } from '@lic/common/src/config/as-config-error.ts';
import { silentLogger } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { retryStartup } from './retry.ts';

const failure = (code: string) => Object.assign(new Error(code), { code });

/** A file that can't be read for the first `times` attempts. */
function reading(code: string, times: number) {
  let attempts = 0;
  const read = async () => {
    if (attempts++ < times) throw failure(code);
    return attempts;
  };
  return () => asConfigError('identity', 'key.pem', 'a key file', read());
}

/** Timers fire immediately. */
const runtime = {
  setTimer(_delayMs: number, callback: () => void) {
    queueMicrotask(callback);
    return { cancel: () => {} };
  },
};
const parts = { runtime, logger: silentLogger };
const never = new Promise<never>(() => {});

it('retries after a temporary error', async () => {
  expect(await retryStartup(reading('EMFILE', 1), { ...parts, stopped: never })).toBe(2);
});

it('fails immediately on a permanent error', async () => {
  const refused = retryStartup(reading('ENOENT', 1), { ...parts, stopped: never });
  await expect(refused).rejects.toMatchObject({ code: 'CONFIG_INVALID', message: expect.stringContaining('key.pem') });
});

it('stops retrying when the server stops', async () => {
  const refused = retryStartup(reading('EMFILE', 9), { ...parts, stopped: Promise.resolve('SIGTERM') });
  await expect(refused).rejects.toMatchObject({ code: 'CONFIG_INVALID' });
});

it('leaves the retry to systemd, which must not take the error for an invalid configuration', async () => {
  const refused = retryStartup(reading('EMFILE', 1), { ...parts, stopped: never, retriesStart: false });
  await expect(refused).rejects.toMatchObject({ code: 'NO_SERVER', message: expect.stringContaining('EMFILE') });
});
