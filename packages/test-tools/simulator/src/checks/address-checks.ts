import { addressOf } from '../workload/identities.ts';
import type { FirstApplied } from './log-checks.ts';
import type { Fail } from './violation.ts';

/** The address in the log must be the client's own, even if a standby relays its request. */
export function checkAddress({ index, command, ledger }: FirstApplied, fail: Fail): void {
  if (command.kind !== 'checkout' && command.kind !== 'borrow') return;
  const host = command.opening?.host ?? ledger.session(command.session)?.host ?? '';
  const expected = addressOf(host);
  if (expected !== undefined && command.address !== expected)
    fail('bug', `the address of ${host} is ${expected}, and entry ${index} has ${command.address}`);
}
