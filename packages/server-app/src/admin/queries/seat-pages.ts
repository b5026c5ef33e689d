import type { GrantView, Ledger, QueueView } from '@lic/core';
import { holderDetailsOf, type QueueViews } from '@lic/core/internal/ledger';
import { LicError } from '@lic/interfaces';
import type { Query } from '@lic/protocol';
import type { QueuePage } from '@lic/protocol/api';
import type { GrantPage } from '@lic/protocol/internal/api';
import { grantInReport } from '../../observe/status/report-rows.ts';
import { mapInSteps, search } from '../paging/search.ts';
import type { KnownActivity } from './leader-activity.ts';
import { type Reader, requestsFor } from './request-filters.ts';

/** Grants are listed part by part, and by their number within each part. A cursor names both. */
const parts = { active: 0, ending: 0, lingering: 1, borrowed: 2 } as const;
const numberOf = ({ id }: { readonly id: string }): number => Number(id.slice(1));

/** Throws `BAD_MESSAGE` for a cursor in a sorted list. */
function positionOf({ after, from, sort }: Partial<Record<'after' | 'from' | 'sort', string | undefined>>) {
  const cursor = from ?? after;
  if (cursor !== undefined && sort !== undefined) {
    const field = from === undefined ? 'after' : 'from';
    throw new LicError('BAD_MESSAGE', `"${field}" works only with the default order. With "sort", use "offset".`);
  }
  const [part = -1, number = 0] = cursor?.split('-').map(Number) ?? [];
  return { part, number };
}

export interface GrantSources {
  readonly ledger: Pick<Ledger, 'grants' | 'groupsOf' | 'seatsAtEnd'>;
  readonly activity: KnownActivity | undefined;
}

export function* grantPage(
  { ledger, activity }: GrantSources,
  query: Query<'grants'>,
  reader: Reader,
): Generator<void, GrantPage> {
  const { from, sort, only = 'all' } = query;
  const { part, number } = positionOf(query);
  const isCounted = from === undefined;
  const lastActive = part === parts.active ? number : Number.MAX_SAFE_INTEGER;
  const grants = ledger.grants(isCounted ? undefined : lastActive);
  const { namesOf, groupsIn, isWanted, orders } = requestsFor(ledger, query, reader);
  const counts = { all: 0, borrowed: 0, idle: 0, silent: 0 };
  const { rows, total, hasMore } = yield* search(inOrder(grants), query, {
    endsWithPage: !isCounted,
    textOf: (grant) => `${grant.id} ${grant.feature} ${namesOf(grant)}`,
    isWanted,
    isListed(grant) {
      const { state } = conditionOf(grant, activity);
      counts.all++;
      if (state === 'borrowed' || state === 'idle' || state === 'silent') counts[state]++;
      return only === 'all' || only === state;
    },
    isPast: (grant) => (parts[grant.state] - part || numberOf(grant) - number) <= 0,
    orders: {
      ...orders,
      since: ({ sinceMs }) => sinceMs,
      until: ({ untilMs = Number.MAX_SAFE_INTEGER }) => untilMs,
      state: (grant) => urgencyOf(conditionOf(grant, activity)),
    },
  });
  const last = hasMore && sort === undefined ? rows.at(-1) : undefined;
  const next = last && `${parts[last.state]}-${numberOf(last)}`;
  const shown = yield* mapInSteps(rows, (grant) => {
    const { state: _state, ...durations } = conditionOf(grant, activity);
    const endingUntilMs = activity?.endingUntil.get(grant.id);
    return { ...grantInReport(grant, { endingUntilMs }), ...groupsIn(grant), ...durations, ...keptOf(ledger, grant) };
  });
  return {
    rows: shown,
    total,
    ...(next && { next, rest: next }),
    ...(isCounted && counts.all > 0 && { counts }),
    ...(counts.all > 0 && activity === undefined && { isActivityUnknown: true }),
  };
}

/** The field `kept` of a row. */
function keptOf(ledger: GrantSources['ledger'], { id, share }: GrantView): Pick<GrantPage['rows'][number], 'kept'> {
  if (share === undefined || ledger.seatsAtEnd === undefined) return {};
  const { freed: _, ...kept } = ledger.seatsAtEnd([id]);
  return { kept };
}

/** In the order in which they need an administrator. */
const conditions = ['silent', 'idle', 'ending', 'lingering', 'borrowed', 'active'] as const;

interface Condition {
  readonly state: (typeof conditions)[number];
  readonly silentMs?: number;
  readonly idleMs?: number;
}

/** The idle time of a silent client is out of date, so it is left out. */
function conditionOf({ id, session, state }: GrantView, activity: KnownActivity | undefined): Condition {
  const silentMs = activity?.silent.get(session);
  if (silentMs !== undefined) return { state: 'silent', silentMs };
  const idleMs = state === 'active' ? activity?.idle.get(id) : undefined;
  return idleMs === undefined ? { state } : { state: 'idle', idleMs };
}

const centuryMs = 100 * 365 * 86_400_000;

/** Sorts by condition, and within one from the longest silence or idle time. */
function urgencyOf({ state, silentMs, idleMs }: Condition): number {
  return conditions.indexOf(state) * centuryMs - Math.min(centuryMs - 1, silentMs ?? idleMs ?? 0);
}

/**
 * The ledger has lingering grants in the order of their expiry, and all others by their number. A grant that begins to
 * linger during the search is listed once.
 */
function* inOrder(grants: Iterable<GrantView>): Generator<GrantView> {
  const listed = new Set<string>();
  const lingering: GrantView[] = [];
  const takeLingering = () => lingering.splice(0).sort((a, b) => numberOf(a) - numberOf(b));
  for (const grant of grants) {
    if (listed.has(grant.id)) continue;
    if (parts[grant.state] === parts.active) listed.add(grant.id);
    if (grant.state === 'borrowed') yield* takeLingering();
    if (grant.state === 'lingering') lingering.push(grant);
    else yield grant;
  }
  yield* takeLingering();
}

/** Entries move up and overtake each other, so only the order of arrival has a cursor that misses none. */
export function* queuePage(
  ledger: Ledger & QueueViews,
  query: Query<'queue'>,
  reader: Reader,
): Generator<void, QueuePage> {
  const { namesOf, groupsIn, isWanted, orders } = requestsFor(ledger, query, reader);
  const { number } = positionOf(query);
  const isByArrival = query.from !== undefined;
  const entries = isByArrival ? ledger.queuedAbove(number) : queueEntries(ledger);
  const { rows, total, hasMore } = yield* search(entries, query, {
    endsWithPage: isByArrival,
    textOf: (entry) => `${entry.id} ${entry.feature} ${namesOf(entry)}`,
    isWanted,
    orders: { ...orders, position: ({ position }) => position, until: ({ untilMs }) => untilMs },
  });
  const shown = yield* mapInSteps(rows, (entry) => {
    const { id, feature, version, count, user, host, position, untilMs } = entry;
    const atLimit = entry.limit === 'waiting' && { isAtLimit: true };
    const asked = { id, feature, version, count, user, host, ...holderDetailsOf(entry) };
    return { ...asked, position, ...atLimit, ...groupsIn(entry), until: new Date(untilMs).toISOString() };
  });
  const last = hasMore && query.sort === undefined ? rows.at(-1) : undefined;
  return { rows: shown, total, ...(last && { rest: `0-${isByArrival ? numberOf(last) : 0}` }) };
}

/** All queued checkouts, each queue from its head. */
export function* queueEntries(ledger: Ledger): Generator<QueueView> {
  for (const head of ledger.queueHeads()) yield* ledger.queue(head.feature);
}
