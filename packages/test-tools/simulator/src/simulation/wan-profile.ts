import { timingProfiles } from '@lic/core/internal';
import type { ConsensusTiming } from '@lic/interfaces';
import type { SeededRandom } from '@lic/testkit';
import type { Plan } from './plan.ts';

/** Share of the seeds with the profile `wan`, and the share of those in which some servers lack its short heartbeats. */
const wanShare = 0.2;
const mixedShare = 0.5;

const someRanks: readonly number[][] = [[1], [2], [3], [1, 2], [1, 3], [2, 3]];

/** Gives some runs the real timing of `wan`, whose followers choose their timeout by what the leader announces. */
export function withWanProfile(plan: Plan, random: SeededRandom): Plan {
  if (!random.chance(wanShare)) return plan;
  const ranksWithoutHeartbeat = random.chance(mixedShare) ? random.pick(someRanks) : [];
  return { ...plan, timing: timingProfiles.wan, ranksWithoutHeartbeat };
}

/** The timing of the server with this rank. */
export function timingOfRank({ timing, ranksWithoutHeartbeat }: Plan, rank: number): ConsensusTiming {
  return ranksWithoutHeartbeat?.includes(rank) ? { ...timing, heartbeat: undefined } : timing;
}
