import type { Runtime } from '@lic/interfaces';
import { runtime as real } from '@lic/runtime';
import { type LookupAnswer, stubLookup } from '@lic/support/stub-lookup';
import { beforeEach, expect, it, vi } from 'vitest';
import { oidc } from './oidc.ts';
import { providerLimits } from './provider-fetch.ts';
import { startScriptedProvider } from './testing/scripted-provider.ts';

const lookups: LookupAnswer[] = [];
beforeEach(() => stubLookup((_, answer) => lookups.push(answer)));

/** Starts a sign-in, and lets `lookupMs` pass while the resolver is silent. */
async function afterSilence(issuer: string, lookupMs: number) {
  const timers = new Map<() => void, number>();
  const setTimer: Runtime['setTimer'] = (delayMs, fire) => {
    timers.set(fire, delayMs);
    return { cancel: () => void timers.delete(fire) };
  };
  const provider = oidc({ issuer, clientId: 'lic' })({ runtime: { ...real, setTimer } });
  const started = provider.startDevice('bound');
  const answer = await vi.waitUntil(() => lookups.pop(), { timeout: 60_000 });
  for (const [fire, delayMs] of timers) if (delayMs <= lookupMs) fire();
  return { started, answer };
}

it('starts a sign-in after one lookup that takes longer than a request may', async () => {
  using provider = await startScriptedProvider();
  const issuer = provider.issuer.replace('127.0.0.1', 'localhost');
  provider.script.metadata = { issuer, device_authorization_endpoint: `${issuer}/device` };
  const { started, answer } = await afterSilence(issuer, 2 * providerLimits.requestMsMax);
  answer(null, '127.0.0.1');
  expect(await started).toMatchObject({ userCode: 'ABCD' });
  expect(lookups).toEqual([]);
});

it('names the resolver if it stays silent', async () => {
  const { started } = await afterSilence('http://localhost:1', providerLimits.lookupMsMax);
  await expect(started).rejects.toThrow('the DNS resolver did not answer for localhost');
});
