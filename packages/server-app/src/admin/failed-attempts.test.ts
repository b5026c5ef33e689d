import type { Logger } from '@lic/interfaces';
import { noticeLine } from '@lic/protocol';
import { createVirtualWorld } from '@lic/testkit';
import { beforeEach, expect, it, vi } from 'vitest';
import { attemptLimits, FailedAttempts } from './failed-attempts.ts';

const { freeMax, pauseMs, waitMsMax, forgottenMs } = attemptLimits;
let world = createVirtualWorld({ seed: 1 });
const warn = vi.fn();
let attempts: FailedAttempts;

beforeEach(() => {
  world = createVirtualWorld({ seed: 1 });
  warn.mockClear();
  attempts = new FailedAttempts({ runtime: world.runtime('server'), logger: { warn } as unknown as Logger });
});

const fail = (count: number, more: { readonly what?: string; readonly unknownKey?: string } = {}) => {
  for (let at = 0; at < count; at++) attempts.add({ address: '10.1.2.3', what: 'drain', ...more });
};

it('a burst of failures is one line in the log, and a notice says how many there were', () => {
  fail(100);
  expect(warn).toHaveBeenCalledTimes(1);
  expect(attempts.notices().map(noticeLine)).toEqual([expect.stringContaining('100 requests from 10.1.2.3')]);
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

it('after too many failures, attempts from that address are delayed and serialized; others are not', async () => {
  fail(freeMax + 1);
  const done: number[] = [];
  const startMs = world.nowMs;
  const turns = Array.from({ length: waitMsMax / pauseMs }, () =>
    attempts.turn('10.1.2.3').then(() => void done.push(world.nowMs - startMs)),
  );
  await expect(attempts.turn('10.1.2.3')).rejects.toMatchObject({ code: 'BUSY' });
  await attempts.turn('10.9.9.9');
  await world.run({ forMs: waitMsMax });
  await Promise.all(turns);
  expect(done).toEqual(turns.map((_, at) => (at + 1) * pauseMs));
  await world.run({ forMs: forgottenMs });
  await attempts.turn('10.1.2.3');
  expect(attempts.notices()).toEqual([]);
});
