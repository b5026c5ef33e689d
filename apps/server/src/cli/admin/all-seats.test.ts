import type { Ask } from '@lic/common/src/remote/admin.ts';
import { LicError } from '@lic/interfaces';
import { expect, it, vi } from 'vitest';
import { allSeats } from './all-seats.ts';

const seats = [{ feature: 'cad', version: '1', user: 'ann', since: '2026-06-01T00:00:00.000Z' }];

const failingLater = (error: LicError): Ask =>
  vi
    .fn<Ask>()
    .mockResolvedValueOnce({ message: 'Two seats.', result: { seats, cut: true, total: 2 } })
    .mockRejectedValue(error);

it.each([
  ['standby', new LicError('BAD_MESSAGE', 'Unknown key.', { details: { path: 'request' } })],
  ['leader', new LicError('ADMIN_FAILED', 'Unknown command.', { details: { reason: 'UNKNOWN_COMMAND' } })],
])('keeps the first page, marked as cut, if an older %s refuses the next', async (_server, error) => {
  expect(await allSeats(failingLater(error), 'cad')).toEqual({ message: 'Two seats.', result: { seats, cut: true } });
});

it('fails for any other error', async () => {
  const error = new LicError('NO_QUORUM', 'No leader.');
  await expect(allSeats(failingLater(error), 'cad')).rejects.toBe(error);
});
