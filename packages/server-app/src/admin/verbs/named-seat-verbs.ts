import type { Ledger, PoolView } from '@lic/core';
import { type NamePreview, type PoolViews, refusalError } from '@lic/core/internal/ledger';
import { LicError } from '@lic/interfaces';
import { queryLimits } from '@lic/protocol/internal';
import { plural } from '@lic/runtime/internal/text';
import { inQuerySlices } from '../../options/query-slices.ts';
import { search } from '../paging/search.ts';
import { spellingsOf, userKeyIn } from './same-user.ts';
import type { OutcomeOf, Verb } from './verbs.ts';

/** Lists which user has which named seat, as a quorum confirms it. */
export const names: Verb<'names'> = async (context, request) => {
  await context.consensus.readBarrier();
  return inQuerySlices(context, namedSeatPage(context.ledger, request));
};

function* namedSeatPage(
  ledger: Ledger,
  { feature, offset }: Parameters<Verb<'names'>>[1],
): Generator<void, OutcomeOf<'names'>> {
  const pools: PoolView[] = [];
  for (const pool of ledger.walkPools()) {
    if (pool.named !== undefined && pool.feature === (feature ?? pool.feature)) pools.push(pool);
    yield;
  }
  if (pools.length === 0 && feature !== undefined) {
    const message = `The license has no named-user seats for "${feature}". \`lic status\` shows the features that have named users.`;
    throw new LicError('ADMIN_FAILED', message, { details: { reason: 'UNKNOWN_FEATURE', feature } });
  }
  // The ledger also remembers the named seats of earlier licenses.
  const licensed = new Set(pools.map((pool) => `${pool.feature} ${pool.version}`));
  const { rows, total, hasMore } = yield* search(
    ledger.namedSeats(),
    { offset, limit: queryLimits.rowsMax },
    { textOf: () => '', isWanted: (seat) => licensed.has(`${seat.feature} ${seat.version}`) },
  );
  const seats = rows.map(({ sinceMs, ...seat }) => ({ ...seat, since: new Date(sinceMs).toISOString() }));
  const named = pools.reduce((sum, pool) => sum + pool.named!.seats, 0);
  const count = pools.reduce((sum, pool) => sum + Number(pool.count), 0);
  return {
    message: pools.length === 0 ? 'The license has no named-user seats.' : `${named} of ${count} seats are assigned.`,
    result: { seats, cut: hasMore, ...(total > seats.length && { total }) },
  };
}

/** Takes a named seat from a user, or gives it to one. */
export const name: Verb<'name'> = async ({ ledger, commit }, { feature, version, free, user, dryRun }) => {
  const asked = {
    feature,
    ...(version === undefined ? {} : { version }),
    ...(free === undefined ? {} : { free }),
    ...(user === undefined ? {} : { user }),
  };
  if (dryRun === true) {
    const preview = ledger.previewName(asked);
    if ('code' in preview) throw refusalError(preview);
    const changesLeft = changesLeftOf(ledger, feature) - (preview.isReassignment ? 1 : 0);
    const changed = preview.isFreed || preview.isAssigned;
    return { message: previewText(asked, preview), result: { ...asked, changesLeft, changed } };
  }
  const seatsBefore = seatsHeldBy(ledger, feature, [user, free]);
  await commit({ kind: 'name', ...asked });
  const changed = seatsHeldBy(ledger, feature, [user, free]) !== seatsBefore;
  const pools = namedPoolsOf(ledger, feature);
  const changesLeft = changesLeftOf(ledger, feature);
  const isTaken = free !== undefined && (user === undefined || !spellingsOf(ledger, user)(free));
  const taken = !isTaken
    ? ''
    : `${free} no longer has a seat of "${feature}", and the user's programs will be told to stop using it.`;
  const left = pools.find((pool) => pool.version === version)?.named?.changesLeft ?? changesLeft;
  const vacant =
    left > 0
      ? 'The seat is available to the next user who requests it.'
      : 'The license allows no more reassignments in this period, so no other user can get the seat until the next one.';
  const given =
    user === undefined
      ? vacant
      : `${user} has a seat of "${feature}"${!isTaken ? '' : ", available at the latest after the previous user's reclaim timeout"}.`;
  const message = [taken, given].filter((text) => text !== '').join(' ');
  return { message, result: { ...asked, changesLeft, changed } };
};

function namedPoolsOf(ledger: PoolViews, feature: string): readonly PoolView[] {
  return ledger.poolsOf(feature).filter(({ named }) => named !== undefined);
}

function changesLeftOf(ledger: PoolViews, feature: string): number {
  return namedPoolsOf(ledger, feature).reduce((sum, { named }) => sum + named!.changesLeft, 0);
}

function previewText(
  { feature, free, user }: { readonly feature: string; readonly free?: string; readonly user?: string },
  { version, isFreed, grantsEnding, isAssigned, isReassignment, changesLeft }: NamePreview,
): string {
  const seat = `seat of ${feature} ${version}`;
  const vacancy =
    changesLeft === 0
      ? `The license allows no more reassignments in this period, so only ${free} can get the seat until the next one.`
      : `The seat goes to the next user who is assigned one or checks one out, which may be ${free} again.`;
  const sentences = [
    isFreed && `${free} will lose their ${seat}.`,
    grantsEnding > 0 && `${plural(grantsEnding, 'checkout')} will be told to stop.`,
    isFreed && !isAssigned && vacancy,
    isAssigned && `${user} will get a ${seat} that no one else can use.`,
    user !== undefined && !isAssigned && `${user} already has a ${seat}.`,
    isReassignment && `This counts as a reassignment, and leaves ${changesLeft} in this period.`,
    !isFreed && !isAssigned && 'Nothing will change.',
  ];
  return sentences.filter((sentence) => sentence !== false).join(' ');
}

/** The named seats of a feature that these users own, as a text to compare. */
function seatsHeldBy(ledger: Ledger, feature: string, users: readonly (string | undefined)[]): string {
  const keys = users.flatMap((user) => (user === undefined ? [] : userKeyIn(ledger, user)));
  const held: string[] = [];
  for (const seat of ledger.namedSeats())
    if (seat.feature === feature && seat.isFree !== true && keys.includes(userKeyIn(ledger, seat.user)))
      held.push(`${seat.version} ${seat.user}`);
  return held.join('\n');
}
