import { dayMs } from '@lic/runtime/internal/durations';
import { nowMs } from '../../page/clock.ts';
import { hasRole } from '../../page/connection.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { dayOf } from '../../text/times.ts';

const lastHostMs = 30 * dayMs;

/** The hosts that the user is on now, or else the last one in the usage record. Undefined while they are loading. */
export function useHosts(user: string, current: readonly string[] | undefined): readonly string[] | undefined {
  const needsRecord = current?.length === 0 && hasRole('viewer');
  const query = { user, from: dayOf(new Date(nowMs.value - lastHostMs)), limit: 1 };
  const { value, isPending } = useAnswer(
    `${user} ${needsRecord}`,
    async (endpoint, signal) => (needsRecord ? (await endpoint.get('usage/user', query, signal)).rows : []),
    { isLive: false },
  );
  if (!needsRecord) return current;
  return isPending ? undefined : (value?.map(({ host }) => host) ?? []);
}
