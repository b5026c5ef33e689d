import type { GrantView, Ledger, LedgerCommand } from '@lic/core';
import type { SeatsAtEnd } from '@lic/core/internal/ledger';
import { isLicError, LicError } from '@lic/interfaces';
import { hourMs, minuteMs } from '@lic/runtime/internal/durations';
import { plural, pluralForm } from '@lic/runtime/internal/text';
import { inQuerySlices } from '../../options/query-slices.ts';
import { borrowRefusal } from '../../sessions/borrows/borrow-service.ts';
import { returnPreview, revocationPreview } from './grant-previews.ts';
import { grantsOf, holderText } from './holder.ts';
import type { Verb, VerbContext } from './verbs.ts';

/** The grants that one command ends. All servers apply a command in one piece. */
export const revokedAtOnceMax = 1_000;

type Revocation = Omit<Extract<LedgerCommand, { kind: 'revoke' }>, 'kind' | 'at'>;

export const revoke: Verb<'revoke'> = async (context, { grants, reason, dryRun }) => {
  const { ledger } = context;
  const { views, unknown } = await inQuerySlices(context, lookUp(ledger, grants));
  if (unknown.length > 0) {
    const message = `No such grant: ${unknown.join(', ')}. \`lic status\` lists the current grants.`;
    throw new LicError('ADMIN_FAILED', message, { details: { reason: 'UNKNOWN_GRANT', grants: unknown } });
  }
  if (dryRun === true)
    return { message: await inQuerySlices(context, revocationPreview(ledger, views)), result: { grants } };
  const seats = ledger.seatsAtEnd?.(grants);
  await endGrants(context, { grants, reason });
  return {
    message: `${pluralForm(grants.length, 'The grant is', `${grants.length} grants are`)} ending. ${seatsText(seats, freeIn(context, grants))}`,
    result: { grants },
  };
};

/** The distinct grants with these ids, and the ids that no grant has. */
function* lookUp(ledger: Ledger, ids: readonly string[]): Generator<void, { views: GrantView[]; unknown: string[] }> {
  const byId = new Map<string, GrantView>();
  const unknown: string[] = [];
  for (const id of ids) {
    const view = ledger.grant(id);
    if (view === undefined) unknown.push(id);
    else byId.set(id, view);
    yield;
  }
  return { views: [...byId.values()], unknown };
}

/** Ends all grants of a dead holder, in whatever sessions. Grants that it obtains meanwhile are not looked for. */
export const remove: Verb<'remove'> = async (context, { holder, reason, dryRun }) => {
  const { ledger } = context;
  const found = await inQuerySlices(context, grantsOf(ledger, holder));
  const active = found.filter(({ state }) => state === 'active');
  const grants = active.map(({ id }) => id);
  if (grants.length === 0) {
    const message = `${holderText(holder)} holds no grant that can be removed. To list the holders, run \`lic status\` as an administrator.`;
    throw new LicError('ADMIN_FAILED', message, { details: { reason: 'UNKNOWN_HOLDER', ...holder } });
  }
  if (dryRun === true)
    return { message: await inQuerySlices(context, revocationPreview(ledger, active)), result: { grants } };
  const seats = ledger.seatsAtEnd?.(grants);
  await endGrants(context, { grants, reason, as: 'removed' });
  return {
    message: `${holderText(holder)} is removed: ${pluralForm(grants.length, 'its grant is', `its ${grants.length} grants are`)} ending. ${seatsText(seats, freeIn(context, grants))}`,
    result: { grants },
  };
};

async function endGrants({ commit }: VerbContext, { grants, ...why }: Revocation): Promise<void> {
  for (let at = 0; at < grants.length; at += revokedAtOnceMax) {
    try {
      await commit({ kind: 'revoke', grants: grants.slice(at, at + revokedAtOnceMax), ...why });
    } catch (error) {
      // All grants of one batch may have ended meanwhile, which must not spare the others.
      if (!isLicError(error, 'UNKNOWN_GRANT') || grants.length <= revokedAtOnceMax) throw error;
    }
  }
}

function freeIn({ ledger, freeInMs }: VerbContext, ids: readonly string[]): number {
  const grants = ids.flatMap((id) => ledger.grant(id) ?? []);
  return grants.reduce((longestMs, grant) => Math.max(longestMs, freeInMs(grant)), 0);
}

/** Says which seats are freed and when, and why the others are not. */
function seatsText(seats: SeatsAtEnd | undefined, waitMs: number): string {
  const { freed = 0, shared = 0, lingering = 0, assigned = 0 } = seats ?? {};
  const staying = (count: number, how: string) =>
    count === 0 ? [] : `${plural(count, 'seat')} ${pluralForm(count, 'stays', 'stay')} ${how}.`;
  const kept = [
    staying(shared, 'in use by other checkouts or borrows'),
    staying(lingering, 'in use until the linger time is over'),
    staying(assigned, `assigned to ${pluralForm(assigned, 'its named user', 'their named users')}`),
  ].flat();
  if (kept.length > 0 && freed === 0) return kept.join(' ');
  const which = kept.length === 0 ? 'The seats' : 'The other seats';
  const when =
    waitMs === 0
      ? 'are now free'
      : `will be freed when the client stops or its lease expires (within about ${roundedUpText(waitMs)})`;
  return [...kept, `${which} ${when}.`].join(' ');
}

/** A time in the largest unit of which it has at least two. */
export function roundedUpText(ms: number): string {
  if (ms < 2 * minuteMs) return `${Math.ceil(ms / 1000)} s`;
  return ms < 2 * hourMs ? `${Math.ceil(ms / minuteMs)} min` : `${Math.ceil(ms / hourMs)} h`;
}

/** Gives a borrow back without its client, which can't be notified and may use the seats until the borrow expires. */
const returnBorrow: Verb<'return'> = async (context, { borrow, dryRun }) => {
  const { ledger, borrows } = context;
  const view = ledger.borrow(borrow);
  if (view === undefined) {
    const message = `No borrowed seat has the id ${borrow}. \`lic status\` lists the borrowed seats.`;
    throw new LicError('ADMIN_FAILED', message, { details: { reason: 'UNKNOWN_BORROW', borrow } });
  }
  const { id, user, host, feature, count, untilMs } = view;
  const until = new Date(untilMs ?? 0).toISOString();
  const result = { borrow: id, user, host, feature, count, until };
  if (dryRun === true) {
    const left = ledger.returnsLeftAfter(borrow);
    if (typeof left === 'object') throw borrowRefusal(left);
    return { message: await inQuerySlices(context, returnPreview(ledger, view, left)), result };
  }
  const seats = ledger.seatsAtEnd?.([id]);
  await borrows.giveBack(borrow);
  return {
    message: `${id} was returned. ${seatsText(seats, 0)} ${user}@${host} can't be notified, and may keep working until ${until}.`,
    result,
  };
};

export { returnBorrow as return };
