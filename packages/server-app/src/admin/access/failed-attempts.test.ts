import type { Logger } from '@lic/interfaces';
import { limits } from '@lic/overload';
import { noticeLine } from '@lic/protocol/internal';
import { createVirtualWorld } from '@lic/testkit';
import { beforeEach, expect, it, vi } from 'vitest';
import { FailedAttempts } from './failed-attempts.ts';

const { freeMax, answers, forgottenMs, delayedMax } = limits.failedAttempts;
const pauseMs = 1_000 / answers.perSecond;
const waitMsMax = answers.burst * pauseMs;
let world = createVirtualWorld({ seed: 1 });
const warn = vi.fn();
let attempts: FailedAttempts;

beforeEach(() => {
  world = createVirtualWorld({ seed: 1 });
  warn.mockClear();
  attempts = new FailedAttempts({ runtime: world.runtime('server'), logger: { warn } as unknown as Logger });
});

const fail = (count: number, more: { readonly what?: string; readonly unknownKey?: string } = {}) => {
  for (let at = 0; at < count; at++) attempts.fail({ address: '10.1.2.3', what: 'drain', ...more }).catch(() => {});
};
const failFrom = (address: string) => attempts.fail({ address, what: 'drain' });

it('a burst of failures is one line in the log, and a notice says how many there were', () => {
  fail(100);
  expect(warn).toHaveBeenCalledTimes(1);
  expect(attempts.notices().map(noticeLine)).toEqual([expect.stringContaining('100 requests from 10.1.2.3')]);
});

it('the notice does not advise blocking loopback, where a proxy may run', () => {
  for (let at = 0; at <= freeMax; at++) for (const address of ['127.0.0.1', '10.1.2.3']) void failFrom(address);
  const advice = attempts.notices().map((one) => /trustedProxies|block/.exec(one.advice ?? '')?.[0]);
  expect(advice).toEqual(['trustedProxies', 'block']);
});

it('the key of another server is not logged, unless it is repeated often', () => {
  fail(freeMax, { unknownKey: 'a' });
  expect([warn.mock.calls.length, attempts.notices()]).toEqual([0, []]);
  fail(1, { unknownKey: 'a' });
  expect(warn).toHaveBeenCalledTimes(1);
});

it("watching the status with another server's key is never slowed down, but trying many keys is", () => {
  fail(100 * freeMax, { what: 'status', unknownKey: 'a' });
  expect(attempts.notices()).toEqual([]);
  for (let at = 0; at < 2 * freeMax; at++) fail(1, { what: 'status', unknownKey: `guess ${at}` });
  expect(attempts.notices().map(noticeLine)).toEqual([expect.stringContaining(`${2 * freeMax + 1} requests`)]);
});

it('after too many failures, further ones of that address are answered one per pause; those of others are not delayed', async () => {
  fail(freeMax + 1);
  const done: number[] = [];
  const startMs = world.nowMs;
  const answers = Array.from({ length: waitMsMax / pauseMs }, () =>
    failFrom('10.1.2.3').then(() => void done.push(world.nowMs - startMs)),
  );
  await expect(failFrom('10.1.2.3')).rejects.toMatchObject({ code: 'BUSY' });
  await failFrom('10.9.9.9');
  await world.run({ forMs: waitMsMax });
  await Promise.all(answers);
  expect(done).toEqual(answers.map((_, at) => (at + 1) * pauseMs));
  await world.run({ forMs: forgottenMs });
  await failFrom('10.1.2.3');
  expect(attempts.notices()).toEqual([]);
});

it('a flood from many addresses has a bounded number of delayed answers', async () => {
  const addresses = Array.from({ length: delayedMax + 1 }, (_, at) => `10.0.0.${at}`);
  for (const address of addresses) for (let at = 0; at <= freeMax; at++) await failFrom(address);
  const delayed = addresses.slice(1).map(failFrom);
  await expect(failFrom('10.0.0.0')).rejects.toMatchObject({ code: 'BUSY' });
  await world.run({ forMs: pauseMs });
  await Promise.all(delayed);
  const later = failFrom('10.0.0.0');
  await world.run({ forMs: pauseMs });
  await later;
});
