import { setTimeout } from 'node:timers/promises';
import { LicError } from '@lic/interfaces';
import { expect, test } from 'vitest';
import { ClientError } from './errors.ts';
import { isSeatLost, SeatLostError } from './seat-lost.ts';

const revoked = new SeatLostError('compare', { code: 'revoked', note: 'Maintenance.' });

test('the error has the fields of the event', () => {
  expect(revoked).toMatchObject({ type: 'ended', code: 'revoked', note: 'Maintenance.', retryable: false });
});

test("one guard recognizes every way to lose a seat, also inside Node's AbortError", async () => {
  const wrapped = await setTimeout(1, null, { signal: AbortSignal.abort(revoked) }).catch((error: unknown) => error);
  const ends = [
    new ClientError('GRANT_ENDED', ''),
    new LicError('BORROW_OVER', ''),
    new LicError('BORROW_RETURNED', ''),
  ];
  expect([revoked, wrapped, ...ends].filter((error) => !isSeatLost(error))).toEqual([]);
});

test('the guard refuses other errors, even if they cause themselves', () => {
  const circular = new Error('circular');
  circular.cause = circular;
  expect([circular, new ClientError('NO_SERVER', ''), AbortSignal.abort().reason, null].filter(isSeatLost)).toEqual([]);
});
