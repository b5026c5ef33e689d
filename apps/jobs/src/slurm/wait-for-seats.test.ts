import { expect, it } from 'vitest';
import type { QueuePlace } from '../seats/held-seats.ts';
import type { SeatSource } from '../seats/seat-source.ts';
import { waitForSeats } from './wait-for-seats.ts';

const atLimit: QueuePlace = { position: 1, isAtLimit: true };
const inQueue: QueuePlace = { position: 1 };

it.each([
  ['waits in the queue', [inQueue], 'WAIT_OVER', [600]],
  ['does not wait for a limit', [atLimit, 'MAX_REACHED'], 'MAX_REACHED', [600, 0]],
  ['waits in the queue if the limit has room by now', [atLimit, 'NO_SEATS', inQueue], 'WAIT_OVER', [600, 0, 600]],
])("a job's booking %s", async (_, answers, code, expectedWaits) => {
  const waits: (number | undefined)[] = [];
  const take: SeatSource['take'] = async ({ waitMs }, { signal, onQueued }) => {
    const answer = answers[waits.push(waitMs) - 1]!;
    if (typeof answer !== 'string') onQueued(answer);
    signal.throwIfAborted();
    return { granted: false, code: typeof answer === 'string' ? answer : 'WAIT_OVER', message: '' };
  };
  const options = { signal: new AbortController().signal, onQueued: () => {} };
  expect(await waitForSeats({ take }, { features: ['cad'], count: 1, waitMs: 600 }, options)).toMatchObject({ code });
  expect(waits).toEqual(expectedWaits);
});
