// The pools whose recent use would have raised a notice that is new to this site.
import type { AlertsConfig } from '@lic/common/src/config/alerts-config.ts';
import type { Ledger, PoolView } from '@lic/core';
import { runtime } from '@lic/runtime';
import { dayMs } from '@lic/runtime/internal/durations';
import { usageRatio } from '@lic/server-app/internal';
import { changed, type Finding } from '../finding.ts';
import { examples } from './examples.ts';
import { type PoolLevel, poolName, type RecentUse } from './recent-use.ts';

const recentMs = 30 * dayMs;

type Condition = (pool: PoolView, alerts: AlertsConfig) => boolean;

const isFull: Condition = ({ free, count }) => free === 0 && count !== 0;
const isNearlyFull: Condition = (pool, alerts) =>
  pool.free !== 0 && (usageRatio(pool) ?? 0) > alerts.poolNearlyFullPercent / 100;

export function busyPoolChanges(alerts: AlertsConfig, ledger: Ledger, use: RecentUse): readonly Finding[] {
  const hasReceivers = alerts.webhooks.length > 0 || alerts.email !== undefined;
  const notices = [
    // With receivers, the previous release raised this one too.
    ...(hasReceivers ? [] : [{ code: 'POOL_FULL', state: 'full', holds: isFull }]),
    { code: 'POOL_NEARLY_FULL', state: `more than ${alerts.poolNearlyFullPercent}% full`, holds: isNearlyFull },
  ];
  return notices.flatMap(({ code, state, holds }) => {
    if (alerts.ignore.includes(code)) return [];
    const busy = ledger.pools().filter((pool) => {
      const levels = use.poolLevels.get(poolName(pool)) ?? [];
      return longestMs(pool, levels, (then) => holds(then, alerts)) >= alerts.poolFullFor;
    });
    if (busy.length === 0) return [];
    return changed(
      'alerts',
      `A pool that stays ${state} now raises ${code}, as ${examples(busy.map(poolName))} would have in the last ${recentMs / dayMs} days. To turn this off, add ${code} to \`alerts.ignore\` when you upgrade.`,
    );
  });
}

/** The longest recent period in which a condition held for a pool. */
function longestMs(pool: PoolView, levels: readonly PoolLevel[], holds: (pool: PoolView) => boolean): number {
  const nowMs = runtime.now();
  const fromMs = nowMs - recentMs;
  if (levels.length === 0) return holds(pool) ? recentMs : 0;
  let longest = 0;
  let sinceMs: number | undefined;
  for (const { atMs, inUse, seats } of levels) {
    if (holds({ ...pool, inUse, count: seats, free: Math.max(0, seats - inUse) })) sinceMs ??= Math.max(atMs, fromMs);
    else if (sinceMs !== undefined) {
      longest = Math.max(longest, atMs - sinceMs);
      sinceMs = undefined;
    }
  }
  // A reload may have added seats since the last record.
  return sinceMs !== undefined && holds(pool) ? Math.max(longest, nowMs - sinceMs) : longest;
}
