import { execFileAsync, spawnSync } from '@lic/support/children';
import { inRepository, labProgram } from '@lic/support/repository';
import type { FailoverPlan, Failovers } from './failovers.ts';
import { regions } from './networks.ts';

/** What `regions-process.ts` measures. */
export type RegionsJob =
  | { readonly kind: 'beside etcd'; readonly plan: FailoverPlan }
  | { readonly kind: 'one build'; readonly plan: FailoverPlan; readonly directory: string }
  | { readonly kind: 'elections'; readonly seconds: number };

/** What a private network does to each packet. */
export interface Link {
  readonly roundTripMs: number;
  /** The share of packets that are dropped. Default: 0. */
  readonly lossPercent?: number;
}

/** The link on which a triad must keep its leader. */
export const lossyLink = { roundTripMs: regions.roundTripMs, lossPercent: 3 } as const satisfies Link;

/** The arguments of `unshare` that run a command in a private network. */
export function withDelay({ roundTripMs, lossPercent = 0 }: Link, ...command: readonly string[]): readonly string[] {
  const script = inRepository('labs/bench/network/delay.py');
  return ['--net', 'python3', script, String(roundTripMs), String(lossPercent), ...command];
}

/** Why this machine can't delay packets, as the reason of a skip; undefined if it can. */
export function whyNoDelay(): string | undefined {
  const { status } = spawnSync('unshare', withDelay({ roundTripMs: 0 }, 'true'), { stdio: 'ignore' });
  return status === 0 ? undefined : 'needs root, /dev/net/tun, python3 and iproute2';
}

/** Measures the failovers of this build and of etcd, in a process whose network is {@link regions}. */
export function measureBetweenRegions(plan: FailoverPlan): Promise<readonly Failovers[]> {
  return runOn(regions, { kind: 'beside etcd', plan });
}

/** The same for the build in `directory` alone. */
export function measureBuildBetweenRegions(directory: string, plan: FailoverPlan): Promise<readonly Failovers[]> {
  return runOn(regions, { kind: 'one build', plan, directory });
}

/** Counts the elections of a triad on the {@link lossyLink}. */
export function countElectionsUnderLoss(seconds: number): Promise<number> {
  return runOn(lossyLink, { kind: 'elections', seconds });
}

async function runOn<Result>(link: Link, job: RegionsJob): Promise<Result> {
  const command = [process.execPath, labProgram('bench', 'regions-process'), JSON.stringify(job)];
  const { stdout } = await execFileAsync('unshare', withDelay(link, ...command), { timeout: 0 });
  return JSON.parse(stdout) as Result;
}
