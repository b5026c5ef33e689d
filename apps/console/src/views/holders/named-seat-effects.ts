import type { Pool } from '../../api/pools.ts';
import { numberText } from '../../text/numbers.ts';

/** What assigning a named seat does. */
export function assignmentText({ count, named }: Pool): string {
  const { seats = 0, changesLeft = 0 } = named ?? {};
  if (count !== 'uncounted' && seats >= count)
    return "All seats are assigned, so another user will be refused. Free someone's seat first.";
  if (changesLeft === 0)
    return 'The license allows no more reassignments in this period. The user can get only a seat that was never assigned, or their own former seat.';
  return `The user will get a seat that no one else can use. If the seat previously belonged to someone else, this counts as a reassignment, and the license allows ${numberText(changesLeft)} more in this period.`;
}

/** What freeing a user's named seat does. */
export function freeingText({ feature, named, borrowed = 0 }: Pool, user: string): string {
  return [
    `${user} will lose their seat of ${feature}, and any application that uses it will be told to stop.`,
    named?.changesLeft === 0
      ? `The license allows no more reassignments in this period, so only ${user} can get the seat until the next one.`
      : `The seat goes to the next user who is assigned one or checks one out, which may be ${user} again.`,
    ...(borrowed > 0 ? [`If ${user} has borrowed the seat, this will be refused until the borrow ends.`] : []),
  ].join(' ');
}
