import type { LedgerResult } from '@lic/core';
import { policyCommands } from '@lic/core/internal/ledger';
import { expect, it } from 'vitest';
import { RuleChanges } from './rule-changes.ts';

it.for([
  ['one command', 10],
  ['several parts', 500_000],
] as const)('counts a policy in %s until it is applied', async ([, length]) => {
  const changes = new RuleChanges();
  const result: LedgerResult = { reply: { kind: 'ok' }, events: [], lines: [] };
  const commands = policyCommands('#'.repeat(length), { groups: {}, hostGroups: {}, rules: [] }, 'revision');
  const proposed = changes.watch(async () => result)(commands.at(-1)!);
  expect(changes.areInFlight).toBe(true);
  await proposed;
  expect(changes.areInFlight).toBe(false);
});
