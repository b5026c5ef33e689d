import type { Runtime } from '@lic/interfaces';
import { lookupLimits } from '@lic/runtime/internal/name-lookup';
import { stubLookup } from '@lic/support/stub-lookup';
import { beforeEach, expect, it } from 'vitest';
import { ldapDirectory } from './ldap-directory.ts';

beforeEach(() => stubLookup(() => {}));

it('starts no timeout of the server while the resolver is silent, and names the resolver', async () => {
  const timers = new Map<number, () => void>();
  const setTimer: Runtime['setTimer'] = (delayMs, fire) => {
    timers.set(delayMs, fire);
    return { cancel: () => {} };
  };
  const directory = ldapDirectory({ runtime: { now: () => 0, setTimer }, urls: ['ldaps://localhost:1'], base: 'o=x' });
  const reading = directory.read([], new AbortController().signal);
  expect([...timers.keys()]).toEqual([lookupLimits.waitMs, lookupLimits.lookupMsMax]);
  timers.get(lookupLimits.lookupMsMax)?.();
  await expect(reading).rejects.toThrow('the DNS resolver did not answer for localhost');
});
