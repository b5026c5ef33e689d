import type { GrantView, LedgerResult } from '@lic/core';
import { createLedger, decodeCommand } from '@lic/core/internal/ledger';
import { LedgerFixture } from '@lic/core/internal/testing';
import { expect, it } from 'vitest';
import { RuleChecks } from './rule-checks.ts';

/** The violations found if `change` falsifies the result of a run's last entry. */
function found(change: (result: LedgerResult) => LedgerResult): readonly string[] {
  const fixture = new LedgerFixture([{ name: 'compare', count: 1 }]);
  const ann = fixture.client('ann');
  ann.checkin(ann.take('compare'));
  ann.take('compare');
  fixture.client('bob').checkout('compare', { waitMs: 9_000 });
  const messages: string[] = [];
  const checks = new RuleChecks((promise, message) => void messages.push(`${promise}: ${message}`));
  const ledger = createLedger({ verifyLicense: () => undefined });
  for (const [at, bytes] of fixture.log.entries()) {
    const index = at + 1;
    const result = ledger.apply(index, bytes);
    const told = index === fixture.log.length ? change(result) : result;
    checks.applied({ index, command: decodeCommand(bytes), result: told, by: 'primary', ledger });
  }
  return messages;
}

it('finds nothing where the ledger keeps its rules', () => {
  expect(found((result) => result)).toEqual([]);
});

it('finds a seat that is granted to a checkout that has to wait', () => {
  const reply = { kind: 'granted' as const, epoch: 1, grant: { id: 'g9', feature: 'compare' } as GrantView };
  expect(found((result) => ({ ...result, reply }))).toEqual([
    expect.stringMatching(/^rules: entry 5: the reply to checkout is {"kind":"granted".* model {"kind":"queued"/),
  ]);
});
