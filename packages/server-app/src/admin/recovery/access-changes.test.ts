import { ledgerLimits, parseUsageLine } from '@lic/core/internal';
import { policyCommands } from '@lic/core/internal/ledger';
import { parsePolicy } from '@lic/core/internal/policy-text';
import { LedgerFixture } from '@lic/core/internal/testing';
import { runtime } from '@lic/runtime';
import { expect, it } from 'vitest';
import { type AccessChange, accessChangesIn, accessChangesOf, repeatAccessChanges } from './access-changes.ts';

const features = [{ name: 'cad', count: 1 }];
const text = 'policy: 1\n#'.padEnd(ledgerLimits.smallPolicyCharsMax + 1);

async function isActiveAfter(changes: readonly AccessChange[]): Promise<boolean> {
  const { ledger, index } = new LedgerFixture(features);
  await repeatAccessChanges(ledger, changes, { index, runtime });
  return ledger.policy()?.text === text;
}

it('repeats a lost policy of several parts from its record or its entries', { tags: 'slow' }, async () => {
  const lost = new LedgerFixture(features);
  const lines = policyCommands(text, parsePolicy(text), 'long').flatMap((command) => {
    lost.atMs++;
    return lost.run(command).lines;
  });
  const records = lines.flatMap(({ line }) => parseUsageLine(line) ?? []);
  expect(await isActiveAfter(records.flatMap(accessChangesOf))).toBe(true);
  const entries = lost.log.map((data, at) => ({ kind: 'command', index: at + 1, term: 1, data }) as const);
  expect(await isActiveAfter(accessChangesIn(entries, lost.atMs))).toBe(true);
});
