import { execFileAsync } from '@lic/support/children';
import { spread } from '@lic/support/quantiles';
import { ownBuild } from '../build.ts';
import type { Report } from '../report/report.ts';
import type { LedgerCost } from './cost.ts';
import { measurePolicyGrowth } from './policy-growth.ts';

/** The size of the large policy. */
export const rulesOfPolicy = 10_000;

/** Measures the ledger's costs at growing sizes, with and without a large policy. */
export async function measureLedgerCosts(grantCounts: readonly number[], report: Report): Promise<void> {
  for (const grants of grantCounts) {
    const add = (what: string, unit: string, value: number): void =>
      report.add({ of: 'ledger', what, grants, unit, ...spread([value]) });
    const bare = await measureLedger(grants, 0);
    const ruled = await measureLedger(grants, rulesOfPolicy);
    for (const [policy, cost] of Object.entries({ 'without a policy': bare, 'with the policy': ruled })) {
      add(`commands ${policy}`, '/s', cost.commandsPerSecond);
      add(`denials ${policy}`, '/s', cost.denialsPerSecond);
      add(`heap for each grant ${policy}`, 'bytes', cost.heapBytesPerGrant);
      add(`snapshot for each grant ${policy}`, 'bytes', cost.snapshotBytesPerGrant);
    }
    add('pause of a checkout', 'ms', ruled.longestCommandMs);
    add('pause of a snapshot', 'ms', ruled.snapshotStopMs);
    add('pause of a restore', 'ms', ruled.restoreStopMs);
    add('pause to check the policy', 'ms', ruled.previewStopMs);
    add('pause to apply the policy', 'ms', ruled.policyStopMs);
  }
  measurePolicyGrowth(report);
}

/** Runs in a fresh process, so that no heap or compiled code is left from another size. */
export async function measureLedger(grants: number, rules: number, { ledgerScript } = ownBuild): Promise<LedgerCost> {
  const { stdout } = await execFileAsync(process.execPath, ['--expose-gc', ledgerScript, `${grants}`, `${rules}`]);
  return JSON.parse(stdout) as LedgerCost;
}
