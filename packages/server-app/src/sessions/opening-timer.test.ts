import { silentLogger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { OpeningTimer, type OpeningTimerParts } from './opening-timer.ts';

/** Lets leaders with terms of `termMs` time a frozen wait, until it is over or `termsMax` terms have passed. */
async function timeWait(longestMs: number, termMs: number, termsMax: number) {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('leader');
  const wait = { longestMs, waitedMs: 0, shorterMs: new Map() };
  let openedAfterMs: number | undefined;
  let commits = 0;
  const beganMs = runtime.monotonic();
  const parts = {
    runtime,
    logger: silentLogger,
    ledger: {
      summary: () => ({ isOpen: openedAfterMs !== undefined }),
      longestHoldMs: () => longestMs,
      openingWait: () => wait,
    },
    async propose(command: { kind: 'opened' } | { kind: 'waited'; totalMs: number }) {
      commits++;
      if (command.kind === 'waited') wait.waitedMs = command.totalMs;
      else openedAfterMs = runtime.monotonic() - beganMs;
    },
    onOpened() {},
  };
  for (let term = 0; term < termsMax && openedAfterMs === undefined; term++) {
    const timer = new OpeningTimer(parts as unknown as OpeningTimerParts, 0);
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
