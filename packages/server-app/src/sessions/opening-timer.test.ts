import { createLedger } from '@lic/core/internal/ledger';
import { type Runtime, silentLogger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { OpeningTimer, type OpeningTimerParts } from './opening-timer.ts';

const emptyLedger = createLedger({ verifyLicense: () => undefined });
const closed = { ...emptyLedger.summary(), isOpen: false };

/** The parts of a leader whose proposals never end. */
function partsOn(runtime: Runtime, ledger: Partial<OpeningTimerParts['ledger']>): OpeningTimerParts {
  return {
    runtime,
    logger: silentLogger,
    ledger: { ...emptyLedger, summary: () => closed, ...ledger },
    clock: { stampMs: () => 0 },
    propose: () => new Promise(() => {}),
    onOpened() {},
  };
}

/** Lets leaders with terms of `termMs` time a frozen wait, until it is over or `termsMax` terms have passed. */
async function timeWait(longestMs: number, termMs: number, termsMax: number) {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('leader');
  const wait = { longestMs, waitedMs: 0, shorterMs: new Map() };
  let openedAfterMs: number | undefined;
  let commits = 0;
  const beganMs = runtime.monotonic();
  const parts: OpeningTimerParts = {
    ...partsOn(runtime, {
      summary: () => ({ ...closed, isOpen: openedAfterMs !== undefined }),
      longestHoldMs: () => longestMs,
      openingWait: () => wait,
    }),
    async propose(command) {
      commits++;
      if (command.kind === 'waited') wait.waitedMs = command.totalMs;
      else openedAfterMs = runtime.monotonic() - beganMs;
      return { reply: { kind: 'ok' }, events: [], lines: [] };
    },
  };
  for (let term = 0; term < termsMax && openedAfterMs === undefined; term++) {
    const timer = new OpeningTimer(parts, 0);
    timer.start();
    await world.run({ forMs: termMs });
    timer.stop();
  }
  return { openedAfterMs, commits };
}

it.each([9_000, 30_000, 59_000])('opens within twice the wait if every leader lasts only %d ms', async (termMs) => {
  const { openedAfterMs } = await timeWait(73_000, termMs, 100);
  expect(openedAfterMs).toBeGreaterThanOrEqual(73_000);
  expect(openedAfterMs).toBeLessThanOrEqual(2 * 73_000);
});

it('commits about once a minute under a stable leader', async () => {
  const { openedAfterMs, commits } = await timeWait(3_600_000, 3_700_000, 1);
  expect(openedAfterMs).toBe(3_600_000);
  expect(commits).toBeLessThan(75);
});

it('commits again only when the last commit has ended, and soon if it has failed', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const wait = { longestMs: 60_000, waitedMs: 0, shorterMs: new Map([['quick', 1_000]]) };
  const failures: ((error: Error) => void)[] = [];
  const parts: OpeningTimerParts = {
    ...partsOn(world.runtime('leader'), { longestHoldMs: () => wait.longestMs, openingWait: () => wait }),
    propose: () =>
      new Promise((_resolve, reject) => {
        // A timer that does not wait would otherwise never let time pass.
        if (failures.push(reject) > 2) timer.stop();
      }),
  };
  const timer = new OpeningTimer(parts, 0);
  timer.start();
  await world.run({ forMs: 20_000 });
  expect(failures).toHaveLength(1);
  failures[0]?.(new Error('Not committed.'));
  await world.run({ forMs: 1_000 });
  expect(failures).toHaveLength(2);
});

it.each([
  [null, 'after triad formation'],
  [1, 'after a recovery'],
])('reports the time left of a single wait whatever a reload changes (recovered at %s)', (recoveredAtMs, cause) => {
  const summary = { ...closed, recoveredAtMs };
  let holdMs = 73_000;
  const ledger = {
    summary: () => summary,
    longestHoldMs: () => holdMs,
    openingWait: () => undefined,
    openingTimes: (waitedMs: number) => ({ earlier: [], othersInMs: holdMs - waitedMs }),
  };
  const parts = partsOn(createVirtualWorld({ seed: 1 }).runtime('leader'), ledger);
  const timer = new OpeningTimer(parts, 3_000);
  holdMs = 100_000;
  expect(JSON.stringify(timer.notices())).toContain(`${cause}. They will be allowed in 70 s`);
  summary.isOpen = true;
  expect(timer.notices()).toEqual([]);
});
