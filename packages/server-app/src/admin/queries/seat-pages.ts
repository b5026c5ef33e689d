import type { GrantView, Ledger } from '@lic/core';
import { holderDetailsOf } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import type { Query } from '@lic/protocol';
import type { QueuePage } from '@lic/protocol/api';
import type { GrantPage } from '@lic/protocol/internal/api';
import { grantInReport } from '../../observe/status/report-rows.ts';
import type { KnownActivity } from './leader-activity.ts';
import { mapInSteps, type Reader, requestsFor, search } from './search.ts';

/** Grants are listed part by part, and by their number within each part. A cursor names both. */
const parts = { active: 0, ending: 0, lingering: 1, borrowed: 2 } as const;
const numberOf = ({ id }: GrantView): number => Number(id.slice(1));

export interface GrantSources {
  readonly ledger: Pick<Ledger, 'grants' | 'groupsOf' | 'seatsAtEnd'>;
  readonly activity: KnownActivity | undefined;
}

/** Throws `BAD_MESSAGE` for a cursor in a sorted list. */
export function* grantPage(
  { ledger, activity }: GrantSources,
  query: Query<'grants'>,
  reader: Reader,
): Generator<void, GrantPage> {
  const { after, sort, only = 'all' } = query;
  if (after !== undefined && sort !== undefined)
    throw new LicError('BAD_MESSAGE', '"after" works only with the default order. With "sort", use "offset".');
  const [part = -1, number = 0] = after?.split('-').map(Number) ?? [];
  const { namesOf, groupsIn, isWanted, orders } = requestsFor(ledger, query, reader);
  const counts = { all: 0, borrowed: 0, idle: 0, silent: 0 };
  const { rows, total, hasMore } = yield* search(inOrder(ledger.grants()), query, {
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
  const shown = yield* mapInSteps(rows, (grant) => {
    const { state: _state, ...durations } = conditionOf(grant, activity);
    const endingUntilMs = activity?.endingUntil.get(grant.id);
    return { ...grantInReport(grant, { endingUntilMs }), ...groupsIn(grant), ...durations, ...keptOf(ledger, grant) };
  });
  return {
    rows: shown,
    total,
    ...(last && { next: `${parts[last.state]}-${numberOf(last)}` }),
    ...(counts.all > 0 && { counts }),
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

/** The ledger has lingering grants in the order of their expiry, and all others by their number. */
function* inOrder(grants: Iterable<GrantView>): Generator<GrantView> {
  const lingering: GrantView[] = [];
  const takeLingering = () => lingering.splice(0).sort((a, b) => numberOf(a) - numberOf(b));
  for (const grant of grants) {
    if (grant.state === 'borrowed') yield* takeLingering();
    if (grant.state === 'lingering') lingering.push(grant);
    else yield grant;
  }
  yield* takeLingering();
}

export function* queuePage(ledger: Ledger, query: Query<'queue'>, reader: Reader): Generator<void, QueuePage> {
  const { namesOf, groupsIn, isWanted, orders } = requestsFor(ledger, query, reader);
  const { rows, total } = yield* search(queueEntries(ledger), query, {
    textOf: (entry) => `${entry.id} ${entry.feature} ${namesOf(entry)}`,
    isWanted,
    orders: { ...orders, position: ({ position }) => position, until: ({ untilMs }) => untilMs },
  });
  const shown = yield* mapInSteps(rows, ({ untilMs, ...entry }) => ({
    ...entry,
    ...groupsIn(entry),
    until: new Date(untilMs).toISOString(),
  }));
  return { rows: shown, total };
}

/** All queued checkouts, each queue from its head. */
export function* queueEntries(ledger: Ledger) {
  for (const head of ledger.queueHeads())
    for (const entry of ledger.queue(head.feature)) {
      const { id, feature, version, count, user, host, position, untilMs } = entry;
      const atLimit = entry.limit === 'waiting' && { isAtLimit: true };
      yield { id, feature, version, count, user, host, ...holderDetailsOf(entry), position, ...atLimit, untilMs };
    }
}
