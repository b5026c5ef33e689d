import { LicError } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { holdAdvice, withUpgradeAdvice } from './upgrade-hold.ts';

const refusal = new LicError('LEDGER_VERSION', 'Upgrade all servers first.', { details: { version: 16 } });

it.each([
  { serverCount: 1, holdUpgrade: true, cause: 'The upgrade is on hold, so' },
  { serverCount: 3, holdUpgrade: true, cause: 'The upgrade is on hold, so' },
  { serverCount: 3, holdUpgrade: false, cause: 'If the upgrade is on hold,' },
])(
  'advises to finalize with $serverCount servers and holdUpgrade $holdUpgrade',
  ({ serverCount, cause, ...options }) => {
    expect(withUpgradeAdvice(refusal, holdAdvice(options, serverCount))).toMatchObject({
      code: 'LEDGER_VERSION',
      message: `${refusal.message} ${cause} you must also finalize it by removing \`holdUpgrade\`.`,
      details: refusal.details,
    });
  },
);

it('mentions no hold on a single server that has none', () => {
  expect(withUpgradeAdvice(refusal, holdAdvice({}, 1))).toBe(refusal);
});

it('leaves other errors as they are', () => {
  const other = new LicError('POLICY_INVALID', 'The policy is invalid.');
  expect(withUpgradeAdvice(other, holdAdvice({ holdUpgrade: true }, 1))).toBe(other);
});
