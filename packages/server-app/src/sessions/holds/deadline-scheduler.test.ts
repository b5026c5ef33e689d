import { LedgerFixture } from '@lic/core/internal/testing';
import { silentLogger } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { hourMs } from '@lic/runtime/internal/durations';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { DeadlineScheduler } from './deadline-scheduler.ts';

const commitMs = 100;

/** A leader whose only seat is taken. `ticks` has the time of each proposal, in ms since the term began. */
function leader({ idleMsMax = Infinity, inheritedWaitMs = 0 } = {}) {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('leader');
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  fixture.client('holder').take('cad');
  if (inheritedWaitMs > 0) fixture.client('early').checkout('cad', { waitMs: inheritedWaitMs });
  const faults = { isFailing: false, clockStepMs: 0 };
  const beganMs = fixture.atMs;
  const stampMs = (): number => beganMs + runtime.monotonic() + faults.clockStepMs;
  const ticks: number[] = [];
  const scheduler: DeadlineScheduler = new DeadlineScheduler({
    runtime,
    logger: silentLogger,
    ledger: fixture.ledger,
    clock: { stampMs },
    idleMsMax,
    async propose(command) {
      ticks.push(runtime.monotonic());
      fixture.atMs = stampMs();
      await sleep(runtime, commitMs);
      if (faults.isFailing) throw new Error('The log is busy.');
      const result = fixture.run(command);
      scheduler.applied();
      return result;
    },
  });
  /** Queues a checkout, whose wait ends at a deadline. */
  const wait = (waitMs: number): void => {
    fixture.atMs = stampMs();
    fixture.client(`c${fixture.index}`).checkout('cad', { waitMs });
    scheduler.applied();
  };
  return { scheduler, ledger: fixture.ledger, faults, ticks, wait, pass: (forMs: number) => world.run({ forMs }) };
}

it('ticks once at each deadline, also at those from before the term', async () => {
  const { ledger, ticks, wait, pass } = leader({ inheritedWaitMs: 1_000 });
  await pass(2_000);
  for (const waitMs of [200_000, 3_000]) wait(waitMs);
  await pass(hourMs);
  expect(ticks).toEqual([1_000, 5_000, 202_000]);
  expect(ledger.summary().queued).toBe(0);
});

it('ticks when the log has been idle for long', async () => {
  const { ticks, wait, pass } = leader({ idleMsMax: 300_000 });
  await pass(400_000);
  wait(hourMs);
  await pass(400_000);
  expect(ticks).toEqual([300_000, 700_000]);
});

it('notices within a minute that the clock was stepped past a deadline', async () => {
  const { faults, ticks, wait, pass } = leader();
  wait(hourMs);
  faults.clockStepMs = hourMs;
  await pass(100_000);
  expect(ticks).toEqual([60_000]);
});

it('retries a tick after a backoff', async () => {
  const { faults, ticks, pass } = leader({ inheritedWaitMs: 1_000 });
  faults.isFailing = true;
  await pass(2_000);
  faults.isFailing = false;
  await pass(hourMs);
  expect(ticks).toEqual([1_000, 1_600, 2_200]);
});

it('ticks in time although other commands keep being applied', async () => {
  const { scheduler, ticks, pass } = leader({ inheritedWaitMs: 100 });
  for (let commands = 0; commands < 30; commands++) {
    await pass(5);
    scheduler.applied();
  }
  expect(ticks).toEqual([100]);
});

it('proposes one tick at a time', async () => {
  const { ticks, wait, pass } = leader({ inheritedWaitMs: 1_000 });
  await pass(1_000 + commitMs / 4);
  wait(commitMs / 4);
  await pass(commitMs / 2);
  expect(ticks).toEqual([1_000]);
});

it.each([
  [500, []],
  [800 + commitMs / 2, [800]],
])('proposes nothing after its term has ended at %i ms', async (termMs, expected) => {
  const { scheduler, ticks, wait, pass } = leader({ inheritedWaitMs: 1_000, idleMsMax: 300_000 });
  wait(800);
  await pass(termMs);
  scheduler.stop();
  wait(5_000);
  await pass(hourMs);
  expect(ticks).toEqual(expected);
});
