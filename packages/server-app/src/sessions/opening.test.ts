// Guarantees M1 Forming and M5 Recovery: nothing is granted while a grant from before may be in use.
import { frozenWaitVersion, ledgerVersions } from '@lic/core/internal/ledger';
import { expect, it } from 'vitest';
import { holdMs, TestTriad, type TriadOptions } from './testing/test-triad.ts';

const slowHoldMs = 25_000;
const features = [
  { name: 'cad', count: 5 },
  { name: 'slow', count: 5, leaseSeconds: 20 },
];

async function start(options: TriadOptions = {}) {
  const triad = await TestTriad.start({ features, ...options });
  const checkout = async (feature: string) => (await triad.client()).checkout({ feature });
  const outcomes = async () => [(await checkout('cad')).t, (await checkout('slow')).t];
  const status = async () => JSON.stringify(await triad.during(triad.leader.server.status()));
  return { triad, checkout, outcomes, status };
}

it.each(['forming', 'a recovery'])('opens each feature one hold of its own after %s', async (cause) => {
  const { triad, outcomes, status } = await start({ server: { isNew: cause !== 'forming' } });
  if (cause !== 'forming') {
    await triad.pass(10_000);
    await triad.admin({ verb: 'recover' });
  }
  const beganMs = triad.world.nowMs;
  const passUntil = (afterMs: number) => triad.pass(beganMs + afterMs - triad.world.nowMs);
  await passUntil(holdMs - 100);
  expect(await outcomes()).toEqual(['denied', 'denied']);
  await passUntil(holdMs + 100);
  expect(await outcomes()).toEqual(['granted', 'denied']);
  expect(await status()).toContain('CHECKOUTS_CLOSED');
  await passUntil(slowHoldMs - 100);
  expect(await outcomes()).toEqual(['granted', 'denied']);
  await passUntil(slowHoldMs + 100);
  expect(await outcomes()).toEqual(['granted', 'granted']);
  expect(await status()).not.toContain('CHECKOUTS_CLOSED');
});

it('opens all features after the longest hold under an earlier ledger version', async () => {
  const server = { isNew: false, ledgerVersions: { ...ledgerVersions, max: frozenWaitVersion - 1 } };
  const { triad, outcomes } = await start({ server });
  await triad.pass(slowHoldMs - 200);
  expect(await outcomes()).toEqual(['denied', 'denied']);
  await triad.pass(300);
  expect(await outcomes()).toEqual(['granted', 'granted']);
  expect(triad.log.proposals('waited')).toEqual([]);
});

it('says in a denial when the feature opens, also between commits and after a reload', async () => {
  const { triad, checkout } = await start({ server: { isNew: false } });
  const opensMs = triad.runtime.now() + holdMs;
  await triad.reload({ features: [...features, { name: 'slower', count: 1, leaseSeconds: 60 }] });
  await triad.pass(opensMs - 4_000 - triad.runtime.now());
  expect(await checkout('cad')).toMatchObject({
    denial: {
      code: 'NOT_OPEN_YET',
      leftMs: expect.closeTo(4_000, -2),
      earliestMs: expect.closeTo(opensMs, -2),
      message: expect.stringContaining('in about 4 s'),
    },
  });
  expect(await checkout('other')).not.toHaveProperty('denial.leftMs');
});

it('lets the next leader go on from the time that was committed, and not from the time without a leader', async () => {
  const { triad, checkout } = await start({ server: { isNew: false } });
  await triad.pass(holdMs + 1_000);
  await triad.failOver();
  expect(await checkout('slow')).toMatchObject({ denial: { leftMs: expect.closeTo(slowHoldMs - holdMs, -3) } });
});

it.each([
  [0, ['granted', 'granted']],
  [slowHoldMs - holdMs, ['granted', 'denied']],
  [slowHoldMs - holdMs + 1_000, ['denied', 'denied']],
])('a hosted server that wakes with %i ms left to wait answers %j', async (leftMs, answers) => {
  const host = { openingWaitMs: () => leftMs };
  const { outcomes } = await start({ server: { isNew: false }, host });
  expect(await outcomes()).toEqual(answers);
});

it('has a client repeat a granted checkout until its feature opens after a recovery', async () => {
  const { triad } = await start();
  const ann = await triad.client();
  await ann.hold();
  const sent = ann.sendCheckout();
  await sent.wait();
  await triad.admin({ verb: 'recover' });
  await ann.resume();
  ann.keepAlive();
  const early = ann.repeat(sent);
  await triad.pass(holdMs + 100);
  expect(ann.link.received.filter(({ t }) => t === 'granted')).toHaveLength(2);
  expect(early.answer()).toMatchObject({ t: 'error', code: 'BUSY', details: { reason: 'NOT_OPEN_YET' } });
  expect(await ann.repeat(early).wait()).toMatchObject({ t: 'granted' });
});
