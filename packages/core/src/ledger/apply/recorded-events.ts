import { instant } from '../../usage/instant.ts';
import { formatMemberChanges } from '../../usage/member-changes.ts';
import type { RecordedOrigin, RecordedSeats, UsageRecord } from '../../usage/records.ts';
import { borrowBy } from '../borrows/borrow-records.ts';
import type { LedgerEvent } from '../contract/events.ts';
import {
  foldedNamesVersion,
  holderFieldsVersion,
  ownSeatBorrowsVersion,
  recordedProjectsVersion,
} from '../contract/ledger-versions.ts';
import type { GrantView, HolderView, QueueView, SeatsTaken } from '../contract/views.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool } from '../state/records.ts';

type Recording = {
  readonly [Kind in LedgerEvent['kind']]: (
    event: Extract<LedgerEvent, { kind: Kind }>,
    state: LedgerState,
  ) => UsageRecord | undefined;
};

/** Converts each kind of event to a record. An event has no record if the records of other events cover it. */
const recordOf: Recording = {
  granted: ({ grant, place }, state) => {
    const seats = seatsOf('granted', grant, state);
    const { share, overdraft, inGrace, booked, fromBooking } = grant;
    const project = projectOf(grant, state);
    if ((place ?? share ?? overdraft ?? inGrace ?? booked ?? fromBooking ?? project) === undefined) return seats;
    return {
      ...seats,
      ...(place && { place }),
      ...(share && { share }),
      ...(overdraft && { overdraft }),
      ...(inGrace && { inGrace }),
      ...(booked && { booked: booked.count }),
      ...(fromBooking && { fromBooking }),
      ...project,
    };
  },
  denied: ({ kind, code, feature, version, count, user, host, times, ...holder }, state) => ({
    kind,
    code,
    feature,
    ...(version === undefined ? {} : { version }),
    count,
    user,
    host,
    ...(times === 1 ? {} : { times }),
    ...holderOf(holder, state),
  }),
  // A wait for a limit is no demand for more seats, so it is recorded only as its outcome.
  queued: ({ entry }, state) => (entry.limit === 'waiting' ? undefined : queuedRecord(entry, state)),
  admitted: ({ entry }, state) => queuedRecord(entry, state),
  unqueued: ({ kind, entry, why, denial }, state) => {
    const { id: place, feature, count } = entry;
    if (entry.limit !== 'waiting')
      return { kind, place, feature, count, why, ...(denial && { code: denial.code }), ...viaAndLabel(entry) };
    if (denial === undefined) return undefined;
    const code = denial.code === 'WAIT_OVER' ? 'MAX_REACHED' : denial.code;
    return { kind: 'denied', code, ...requestOf(entry), ...holderOf(entry, state) };
  },
  booked: ({ kind, grant }, state) => seatsOf(kind, grant, state),
  ending: ({ kind, grant }, state) => {
    const { reason, note } = grant.ending!;
    return { ...seatsOf(kind, grant, state), reason, ...(note === undefined ? {} : { note }) };
  },
  ended: ({ kind, grant, reason, note }, state) => {
    const record = Object.assign(seatsOf(kind, grant, state), { since: instant(grant.sinceMs), reason });
    return note === undefined ? record : { ...record, note };
  },
  lingering: ({ kind, grant }, state) => ({ ...seatsOf(kind, grant, state), until: instant(grant.untilMs!) }),
  lingered: ({ kind, grant }, state) => seatsOf(kind, grant, state),
  movedOut: ({ kind, grant, pool }, state) => seatsOf(kind, grant, state, pool),
  movedIn: ({ kind, grant }, state) => ({
    ...seatsOf(kind, grant, state),
    ...(grant.share !== undefined && state.version >= foldedNamesVersion && { share: grant.share }),
  }),
  borrowed: ({ kind, grant }, state) => ({
    ...seatsOf(kind, grant, state),
    until: instant(grant.untilMs!),
    ...(grant.share !== undefined && state.version >= ownSeatBorrowsVersion && { share: grant.share }),
    ...projectOf(borrowBy(state, grant.id), state),
  }),
  borrowEnded: ({ kind, grant, reason }, state) => ({
    ...seatsOf(kind, grant, state),
    since: instant(grant.sinceMs),
    reason,
  }),
  consumed: ({ kind, consumption, user, host, request, ...holder }, state) => {
    const { feature, version, count, left, overdraft, inGrace } = consumption;
    const marks = { ...(overdraft && { overdraft }), ...(inGrace && { inGrace }) };
    return {
      kind,
      feature,
      version,
      count,
      user,
      host,
      left,
      ...marks,
      ...(request && { request }),
      ...holderOf(holder, state),
    };
  },
  unconsumed: ({ kind, feature, version, count, of }, state) => {
    if (of === undefined) return { kind, feature, version, count };
    const { user, host, sinceMs, request } = of;
    return { kind, feature, version, count, user, host, since: instant(sinceMs), request, ...holderOf(of, state) };
  },
  seatNamed: ({ kind, seat: { feature, version, user }, from }) => {
    const named = { kind, feature, version, user };
    return from === undefined ? named : { ...named, from };
  },
  seatFreed: ({ kind, seat: { feature, version, user } }) => ({ kind, feature, version, user }),
  // Each grant and queue entry of a session has records of its own.
  sessionBegan: () => undefined,
  sessionEnded: () => undefined,
  licenseInstalled: ({ licenseHash }, { licenseText, otherTexts }) => ({
    kind: 'license',
    licenseHash,
    files: [licenseText, ...otherTexts],
  }),
  policyChanged: (_event, { policyText }) => ({ kind: 'policy', text: policyText }),
  members: (event) => ({ kind: 'members', group: event.group, text: formatMemberChanges(event) }),
  membersDropped: ({ kind, group }) => ({ kind, group }),
  clock: ({ kind, fromMs, ranMs, step }) => ({ kind, from: instant(fromMs), ranMs, ...(step && { step }) }),
  timeReset: ({ kind, fromMs, step }) => ({ kind, from: instant(fromMs), step }),
  opened: ({ kind }) => ({ kind }),
  // The record marks the beginning and the end of the wait.
  waited: () => undefined,
  recovered: ({ kind }) => ({ kind }),
  // The other instance is recorded as an incident.
  yieldChanged: () => undefined,
  drainChanged: ({ server: key, on }, { license }) => {
    const server = license!.servers.find((one) => one.key === key)?.name ?? '';
    return { kind: 'drain', server, key, on };
  },
  act: ({ kind, by, verb, about, fields, doneMs }) => ({
    kind,
    by,
    verb,
    about,
    ...(fields === undefined ? {} : { text: JSON.stringify(fields) }),
    ...(doneMs === undefined ? {} : { done: instant(doneMs) }),
  }),
  administrator: ({ kind, name, role, key, untilMs }) => ({
    kind,
    name,
    ...(role && { role }),
    ...(key && { key }),
    ...(untilMs === undefined ? {} : { until: instant(untilMs) }),
  }),
  // The public key is left out, because it would identify the person in a masked report.
  personalKey: ({ kind, change, name }) => ({ kind, change, user: name }),
  // The administrator's action has a record of its own.
  personalKeysRequired: () => undefined,
  incident: ({ kind, code, text }) => ({ kind, code, text }),
  signed: ({ kind, signed, head, key, signature }) => ({ kind, signed, head, key, signature }),
};

/**
 * Converts an event to a record, if it has one.
 *
 * @param state The state after the command.
 */
export function usageRecordOf(event: LedgerEvent, state: LedgerState): UsageRecord | undefined {
  // For each kind, the table has a function that takes events of that kind.
  return (recordOf[event.kind] as (event: LedgerEvent, state: LedgerState) => UsageRecord | undefined)(event, state);
}

function projectOf(holder: { readonly project?: string } | undefined, { version }: LedgerState) {
  return holder?.project && version >= recordedProjectsVersion ? { project: holder.project } : undefined;
}

type OptionalNames = Pick<HolderView, 'project' | 'via' | 'label'>;

function holderOf(holder: OptionalNames, { version }: LedgerState): OptionalNames | undefined {
  const { project } = holder;
  return version < holderFieldsVersion ? undefined : { ...(project && { project }), ...viaAndLabel(holder) };
}

/** No holder has these before `holderFieldsVersion`. */
function viaAndLabel({ via, label }: OptionalNames): RecordedOrigin {
  return { ...(via !== undefined && { via }), ...(label !== undefined && { label }) };
}

// The fields that all usage records about seats share. They are written one by one, because a spread is much slower.
function seatsOf<Kind extends string>(
  kind: Kind,
  view: GrantView,
  state: LedgerState,
  pool = poolOf(state, view.takes ?? view) ?? unlicensed,
): RecordedSeats & { readonly kind: Kind } {
  const { id: grant, feature, version, count, user, host, takes } = view;
  const { inUse } = pool;
  const seats = pool.count === Number.POSITIVE_INFINITY ? null : pool.count;
  const record =
    takes === undefined
      ? { kind, grant, feature, version, count, user, host, inUse, seats }
      : { kind, grant, feature, version, count, takes, user, host, inUse, seats };
  return (view.via ?? view.label) === undefined ? record : Object.assign(record, viaAndLabel(view));
}

/** Stands for a pool that is no longer licensed, after its last grant has ended. */
const unlicensed = { inUse: 0, count: 0 };

function poolOf(state: LedgerState, { feature: name, version }: SeatsTaken): Pool | undefined {
  const isIt = (pool: Pool) => pool.version.text === version;
  const licensed = state.features.get(name)?.pools.find(isIt);
  if (licensed !== undefined) return licensed;
  for (const pool of state.pools.walk()) if (pool.featureName === name && isIt(pool)) return pool;
  return undefined;
}

function queuedRecord(entry: QueueView, state: LedgerState): UsageRecord {
  const until = instant(entry.untilMs);
  return { kind: 'queued', place: entry.id, ...requestOf(entry), until, ...holderOf(entry, state) };
}

function requestOf({ feature, version, count, user, host }: QueueView) {
  return { feature, ...(version === undefined ? {} : { version }), count, user, host };
}
