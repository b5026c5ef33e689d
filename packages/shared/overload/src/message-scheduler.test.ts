import { beforeEach, expect, it } from 'vitest';
import { limits } from './limits.ts';
import { MessageScheduler, type MessageSource } from './message-scheduler.ts';
import { TestClock } from './test-clock.test.fixture.ts';

const { sliceMsMax, longSliceMsMax, inFlightMax } = limits.messages;
const { acceptingMsMax } = limits.storm;

let clock: TestClock;
let scheduler: MessageScheduler;
/** The messages that were handled, in order. */
let handled: string[];
let isStormExpected: boolean;

beforeEach(() => {
  clock = new TestClock();
  handled = [];
  isStormExpected = false;
  scheduler = new MessageScheduler(clock, () => isStormExpected);
});

interface TestSource extends MessageSource {
  /** How many messages wait. */
  left: number;
}

/** A connection with waiting messages, each of which takes `workMs`. */
function source(
  name: string,
  address: string,
  { left = 1, workMs = 0, answer = undefined as Promise<void> | undefined },
): TestSource {
  return {
    address,
    hasSession: false,
    left,
    get isReady() {
      return this.left > 0;
    },
    handleNext() {
      this.left--;
      handled.push(name);
      clock.nowMs += workMs;
      if (answer === undefined) return;
      scheduler.requestBegan();
      void answer.then(() => scheduler.requestEnded());
    },
  };
}

it.each([
  { who: 'new clients', hasSession: false, sliceMs: sliceMsMax },
  { who: 'clients with a session', hasSession: true, sliceMs: longSliceMsMax },
])(
  'handles messages of $who immediately while the time slice has time left, and no more',
  ({ hasSession, sliceMs }) => {
    for (let workedMs = 0; workedMs < sliceMs; workedMs++) {
      expect(scheduler.mayHandleNow({ hasSession })).toBe(true);
      clock.nowMs += 1;
      scheduler.handled();
    }
    expect(scheduler.mayHandleNow({ hasSession })).toBe(false);
    // Other work has had as much time since.
    clock.nowMs += sliceMs;
    expect(scheduler.mayHandleNow({ hasSession })).toBe(true);
  },
);

it('serves addresses round-robin, so that one with a thousand connections delays another by one message', async () => {
  for (let at = 0; at < 1_000; at++) scheduler.add(source('flood', '10.0.0.1', {}));
  scheduler.add(source('one', '10.0.0.2', {}));
  await clock.run();
  expect(handled.indexOf('one')).toBe(1);
  expect(handled).toHaveLength(1_001);
});

it('yields to the event loop between two time slices', async () => {
  const busy = source('busy', 'a', { left: 5, workMs: sliceMsMax });
  scheduler.add(busy);
  clock.setTimer(0, () => handled.push('a round'));
  await clock.run();
  expect(handled.indexOf('a round')).toBeLessThan(3);
  expect(busy.left).toBe(0);
});

it('limits requests in flight, and continues when one is answered', async () => {
  let answer = (): void => {};
  const answered = new Promise<void>((resolve) => {
    answer = resolve;
  });
  for (let at = 0; at < inFlightMax + 5; at++) scheduler.add(source('asked', `${at}`, { answer: answered }));
  await clock.run();
  expect(handled).toHaveLength(inFlightMax);
  await clock.run(1);
  expect(scheduler.longestWaitMs).toBeGreaterThan(0);
  answer();
  await clock.run();
  expect(handled).toHaveLength(inFlightMax + 5);
  expect(scheduler.longestWaitMs).toBe(0);
});

it('forgets closed connections', async () => {
  const gone = source('gone', 'a', {});
  scheduler.add(gone);
  scheduler.delete(gone);
  await clock.run();
  expect(handled).toEqual([]);
  expect(scheduler.longestWaitMs).toBe(0);
});

/** Connections arrive in every event-loop iteration. Returns how many arrived before a waiting message was handled. */
async function arrivedBeforeWork(): Promise<number> {
  let arrived = 0;
  const arrive = (): void => {
    if (handled.length > 0) return;
    arrived++;
    clock.nowMs += 1;
    scheduler.accepted();
    clock.setTimer(0, arrive);
  };
  scheduler.add(source('waiting', 'a', {}));
  arrive();
  await clock.run();
  return arrived;
}

it('accepts the connections of an expected storm before it serves requests, for a limited time', async () => {
  isStormExpected = true;
  const arrived = await arrivedBeforeWork();
  expect(arrived).toBeGreaterThanOrEqual(acceptingMsMax);
  expect(arrived).toBeLessThan(2 * acceptingMsMax);
});

it('does not let an unauthenticated client delay clients by reconnecting repeatedly', async () => {
  expect(await arrivedBeforeWork()).toBeLessThan(acceptingMsMax);
});
