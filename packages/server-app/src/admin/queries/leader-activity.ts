import { limits } from '@lic/overload';
import * as z from 'zod';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { inQuerySlices } from '../../options/query-slices.ts';
import type { Activity } from '../../sessions/holds/client-activity.ts';
import { kept } from './kept.ts';

/** How long an answer is cached, and how long the leader may take for it, ms. */
const keptMs = 1_000;
const answerMs = 1_000;

const durations = z.array(z.tuple([z.string(), z.number()]));
const activitySchema = z.object({ silent: durations, idle: durations, ending: durations }).nullable();

export interface KnownActivity {
  /** How long sessions have been silent and grants idle, ms. Those that are neither are absent. */
  readonly silent: ReadonlyMap<string, number>;
  readonly idle: ReadonlyMap<string, number>;
  /** The license time at which each *ending* grant is free at the latest. */
  readonly endingUntil: ReadonlyMap<string, number>;
}

export interface LeaderActivityParts
  extends Pick<ServerContext, 'adminHooks' | 'runtime' | 'calls' | 'status' | 'self' | 'clock'> {
  /** Undefined unless this server is the leader. */
  readonly activity: () => Iterator<void, Activity> | undefined;
}

/**
 * Returns a function that asks the leader which clients are silent or idle. It resolves to undefined if no leader
 * answers.
 */
export function leaderActivity(parts: LeaderActivityParts): () => Promise<KnownActivity | undefined> {
  const { runtime, calls, status, self, clock } = parts;
  const own = kept(runtime, keptMs, async () => {
    const work = parts.activity();
    return work === undefined ? null : inQuerySlices(parts, work, limits.lowPriority.searchSliceMsMax);
  });
  calls.handle('sessions.activity', own);
  const ask = async () => {
    const { leader } = status.view();
    if (leader === null || leader === self) return own();
    return activitySchema.parse(await calls.call(leader, 'sessions.activity', null, answerMs));
  };
  return kept(runtime, keptMs, async () => {
    const activity = await ask().catch(() => null);
    if (activity === null) return undefined;
    const endingUntil = new Map(activity.ending.map(([grant, leftMs]) => [grant, clock.stampMs() + leftMs]));
    return { silent: new Map(activity.silent), idle: new Map(activity.idle), endingUntil };
  });
}
