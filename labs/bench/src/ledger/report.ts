import { execFileAsync } from '@lic/support/children';
import { ownBuild } from '../build.ts';
import type { LedgerCost } from './cost.ts';

/** The size of the large policy. */
export const rulesOfPolicy = 10_000;

/**
 * Prints the ledger's costs at growing sizes, with and without a large policy. Each line is printed as soon as it is
 * measured.
 */
export async function printLedgerCosts(grantCounts: readonly number[], print: (line: string) => void): Promise<void> {
  for (const grants of grantCounts) {
    const bare = await measureLedger(grants, 0);
    print(`ledger       ${shown(grants).padStart(9)} grants   no policy      ${described(bare)}`);
    const ruled = await measureLedger(grants, rulesOfPolicy);
    const ratio = `   ${(ruled.commandsPerSecond / bare.commandsPerSecond).toFixed(2)} of the commands without`;
    print(
      `ledger       ${shown(grants).padStart(9)} grants   ${shown(ruled.rules)} rules   ${described(ruled)}${ratio}`,
    );
    print(`ledger       ${shown(grants).padStart(9)} grants   longest pauses  ${stops(ruled)}`);
  }
}

/** Runs in a fresh process, so that no heap or compiled code is left from another size. */
export async function measureLedger(grants: number, rules: number, { ledgerScript } = ownBuild): Promise<LedgerCost> {
  const { stdout } = await execFileAsync(process.execPath, ['--expose-gc', ledgerScript, `${grants}`, `${rules}`]);
  return JSON.parse(stdout) as LedgerCost;
}

function described(cost: LedgerCost): string {
  const { commandsPerSecond, denialsPerSecond, heapBytesPerGrant, snapshotBytesPerGrant } = cost;
  return [
    `${shown(commandsPerSecond).padStart(7)} commands/s`,
    `${shown(denialsPerSecond).padStart(6)} denials/s`,
    `${shown(heapBytesPerGrant).padStart(5)} bytes of heap and ${shown(snapshotBytesPerGrant)} of snapshot per grant`,
  ].join('   ');
}

function stops(cost: LedgerCost): string {
  const { longestCommandMs, snapshotStopMs, restoreStopMs, previewStopMs, policyStopMs } = cost;
  return Object.entries({
    checkout: longestCommandMs,
    snapshot: snapshotStopMs,
    restore: restoreStopMs,
    'policy check': previewStopMs,
    'policy apply': policyStopMs,
  })
    .map(([what, ms]) => `${what} ${shown(ms)} ms`)
    .join('   ');
}

function shown(value: number): string {
  return Math.round(value).toLocaleString('en');
}
