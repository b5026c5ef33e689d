import { adminRequestSchema, queryLimits } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { policySeats } from './policy-seats.ts';

const query = (count: number) => ({
  verb: 'policySeats' as const,
  feature: 'invented',
  clients: Array.from({ length: count }, () => ({})),
});

it('does not ask the policy about a feature that is not licensed', () => {
  const ledger = { isLicensed: () => false, explainPolicy: () => expect.unreachable() };
  expect(policySeats(ledger, query(1), { address: '', seesNames: true }).next().value).toEqual({
    clients: [{ allowed: 0, reserved: 0 }],
  });
});

it('limits the clients of one query', () => {
  const isValid = (count: number) => adminRequestSchema.safeParse(query(count)).success;
  expect([queryLimits.clientsMax, queryLimits.clientsMax + 1].map(isValid)).toEqual([true, false]);
});
