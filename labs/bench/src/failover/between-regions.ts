import { execFileAsync, spawnSync } from '@lic/support/children';
import { inRepository, labProgram } from '@lic/support/repository';
import type { FailoverPlan, Failovers } from './failovers.ts';
import { regions } from './networks.ts';

/** The arguments of `unshare` that run a command in a private network with this round trip. */
export function withDelay(roundTripMs: number, ...command: readonly string[]): readonly string[] {
  return ['--net', 'python3', inRepository('labs/bench/network/delay.py'), String(roundTripMs), ...command];
}

/** Why this machine can't delay packets, as the reason of a skip; undefined if it can. */
export function whyNoDelay(): string | undefined {
  const { status } = spawnSync('unshare', withDelay(0, 'true'), { stdio: 'ignore' });
  return status === 0 ? undefined : 'needs root, /dev/net/tun, python3 and iproute2';
}

/** Measures failovers in a process whose network is {@link regions}. */
export async function measureBetweenRegions(plan: FailoverPlan): Promise<readonly Failovers[]> {
  const command = [process.execPath, labProgram('bench', 'regions-process'), JSON.stringify(plan)];
  const { stdout } = await execFileAsync('unshare', withDelay(regions.roundTripMs, ...command), { timeout: 0 });
  return JSON.parse(stdout) as readonly Failovers[];
}
