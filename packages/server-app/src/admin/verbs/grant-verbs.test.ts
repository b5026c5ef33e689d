import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { expect, it } from 'vitest';
import { revoke, revokedAtOnceMax, roundedUpText } from './grant-verbs.ts';
import type { VerbContext } from './verbs.ts';

it('rounds the wait for a lease up, in a unit that suits it', () => {
  expect([61_001, 120_001, 34_547_000].map(roundedUpText)).toEqual(['62 s', '3 min', '10 h']);
});

it('revokes many grants in batches, also after a batch whose grants have all ended', async () => {
  const grants = Array.from({ length: 2 * revokedAtOnceMax + 1 }, (_, at) => `g${at}`);
  const batches: string[][] = [];
  const commit = async (command: { grants: string[] }) => {
    if (batches.push(command.grants) === 2) throw new LicError('UNKNOWN_GRANT', 'None of these grants exists.');
  };
  const ledger = { grant: () => ({}) };
  const context = { runtime, adminHooks: {}, commit, ledger, freeInMs: () => 0 } as unknown as VerbContext;
  await revoke(context, { verb: 'revoke', grants, reason: 'test' }, 'ann');
  expect(batches.map(({ length }) => length)).toEqual([revokedAtOnceMax, revokedAtOnceMax, 1]);
  expect(batches.flat()).toEqual(grants);
});
