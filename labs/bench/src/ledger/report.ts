import { execFileAsync } from '@lic/support/children';
import { spread } from '@lic/support/quantiles';
import { ownBuild } from '../build.ts';
import type { Report } from '../report/report.ts';
import type { LedgerCost } from './cost.ts';
import { measurePolicyGrowth } from './policy-growth.ts';

/** The size of the large policy. */
export const rulesOfPolicy = 10_000;

/** The sizes of the part `ledger`. */
export interface LedgerPlan {
  readonly grants: readonly number[];
  readonly rounds: number;
}

/**
 * Measures the ledger's costs at growing sizes, with and without a large policy. The machine's speed drifts, so each
 * round measures every case, and every second round does so in reverse order.
 */
export async function measureLedgerCosts({ grants: sizes, rounds }: LedgerPlan, report: Report): Promise<void> {
  const cases = sizes.flatMap((grants) => [0, rulesOfPolicy].map((rules) => ({ grants, rules })));
  const costs: LedgerCost[] = [];
  for (let round = 0; round < rounds; round++)
    for (const { grants, rules } of round % 2 === 0 ? cases : cases.toReversed())
      costs.push(await measureLedger(grants, rules));
  for (const { grants, rules } of cases) {
    const own = costs.filter((cost) => cost.grants === grants && cost.rules > 0 === rules > 0);
    const add = (what: string, unit: string, field: keyof LedgerCost): void =>
      report.add({ of: 'ledger', what, grants, unit, ...spread(own.map((cost) => cost[field])) });
    const policy = rules === 0 ? 'without a policy' : 'with the policy';
    add(`commands ${policy}`, '/s', 'commandsPerSecond');
    add(`denials ${policy}`, '/s', 'denialsPerSecond');
    add(`heap for each grant ${policy}`, 'bytes', 'heapBytesPerGrant');
    add(`snapshot for each grant ${policy}`, 'bytes', 'snapshotBytesPerGrant');
    if (rules === 0) continue;
    add('pause of a checkout', 'ms', 'longestCommandMs');
    add('pause of a snapshot', 'ms', 'snapshotStopMs');
    add('pause of a restore', 'ms', 'restoreStopMs');
    add('pause to check the policy', 'ms', 'previewStopMs');
    add('pause to apply the policy', 'ms', 'policyStopMs');
  }
  measurePolicyGrowth(report);
}

/** Runs in a fresh process, so that no heap or compiled code is left from another size. */
export async function measureLedger(grants: number, rules: number, { ledgerScript } = ownBuild): Promise<LedgerCost> {
  const { stdout } = await execFileAsync(process.execPath, ['--expose-gc', ledgerScript, `${grants}`, `${rules}`]);
  return JSON.parse(stdout) as LedgerCost;
}
