import type { Wanted } from '../inputs.ts';
import type { RequestBody } from './request-queue.ts';

/** The fields that a call sends to the servers. */
export function bodyOf(wanted: Wanted, waitMs: number): RequestBody {
  const { feature, version, releasedAt, display, shareKey, count, countMin, more, borrow, consumption } = wanted;
  const { user, project } = wanted;
  const label = wanted.label || undefined;
  if (consumption !== undefined)
    return { t: 'consume', consumption, feature, count, countMin, version, releasedAt, user, project, label };
  if (borrow !== undefined) return { t: 'borrow', ...borrow, feature, count, version, releasedAt, display };
  return {
    t: 'checkout',
    feature,
    count,
    countMin,
    version,
    releasedAt,
    display,
    shareKey,
    user,
    project,
    label,
    more: more?.map(({ book: _book, ...item }) => item),
    book: wanted.book,
    waitMs: waitMs > 0 ? waitMs : undefined,
  };
}
