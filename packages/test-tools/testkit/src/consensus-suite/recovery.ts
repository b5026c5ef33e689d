import { expect } from '../suite/expect.ts';
import type { History } from './history.ts';
import type { Triad } from './triad.ts';

/** The contract's sentence on the time after a fault. */
export const recoveryPromise =
  'Once a failure of the store or of a connection has ended, every call is answered, the engine commits again, and no answered command is missing.';

/** The contract's sentence on a triad without work. */
export const idlePromise = 'A leader keeps its term while nothing fails, even if nothing is proposed.';

/** How many proposals in a row may still fail because of a fault that has ended. */
const lateFailuresMax = 3;

/** How many election timeouts a server may take to notice that its store is back. */
const reconnectTimeoutsMax = 10;

/** Checks, right after an outage, that the pauses between a server's attempts have not grown without a limit. */
export async function expectReconnected({ world, up }: Triad): Promise<void> {
  const { roundMs, electionTimeoutMaxMs } = world.timing;
  const limitMs = reconnectTimeoutsMax * electionTimeoutMaxMs;
  for (let waitedMs = 0; up.some(({ consensus }) => consensus.status().state === 'isolated'); waitedMs += roundMs) {
    if (waitedMs >= limitMs) throw new Error(`a server is still isolated ${limitMs} ms after the store came back`);
    await world.pass(roundMs);
  }
}

/** Checks a triad whose faults have ended: all calls are answered, it commits, and its log agrees with all answers. */
export async function expectRecovered(triad: Triad, history: History): Promise<void> {
  await history.answered();
  // First without a new command, which would wake a server that has missed a notification.
  await history.verify();
  const outcomes: string[] = [];
  while (outcomes.at(-1) !== 'done') {
    if (outcomes.length > lateFailuresMax) throw new Error(`nothing is committed any more: ${outcomes.join(', ')}`);
    const outcome = history.propose(await triad.confirmed());
    await history.answered();
    outcomes.push(await outcome);
  }
  await history.verify();
  const { term } = (await triad.decided()).consensus.status();
  expect(term).toBeGreaterThanOrEqual(Math.max(...triad.gains.map((gain) => gain.term)));
}

/**
 * Calls `disturb`, and leaves the triad without work for `timeouts` election timeouts. Returns the changes of leadership
 * in that time.
 */
export async function idleChanges(triad: Triad, timeouts: number, disturb?: () => void): Promise<readonly string[]> {
  const leader = await triad.confirmed();
  const { term } = leader.consensus.status();
  const marks = triad.up.map((life) => ({ life, seen: life.events.length }));
  disturb?.();
  await triad.world.pass(timeouts * triad.world.timing.electionTimeoutMaxMs);
  const changes = marks.flatMap(({ life, seen }) =>
    life.events
      .slice(seen)
      .filter((event) => !event.startsWith('applied'))
      .map((event) => `${life.server.id} ${event}`),
  );
  const now = leader.consensus.status();
  const isKept = now.state === 'in-control' && now.term === term;
  return isKept ? changes : [...changes, `the leader of term ${term} is ${now.state} in term ${now.term}`];
}

/** Checks that an idle leader keeps its term after a fault. */
export async function expectStable(triad: Triad): Promise<void> {
  // A lease that the fault has shortened may still run out, once.
  if ((await idleChanges(triad, 1.5)).length > 0) expect(await idleChanges(triad, 3)).toEqual([]);
}
