// What the model expects after a crash (guarantee L11 Crashed processes).
import { crashesInBurst, restartsPerBurst } from './crash-bursts.ts';
import type { FailedCall } from './failed-call.ts';
import { type Knowledge, promised, type Seat } from './knowledge.ts';

type Call = Pick<FailedCall, 'seat' | 'beganMs'>;

const earlierProgramAdvice = /An earlier program run by this user .* The seat will be free in about (\d+) s/;

/** Whether the present leader has seen the connection of the seat's crashed program end. */
export function isCrashKnown({ crashSeenMs = -Infinity }: Seat, knowledge: Knowledge): boolean {
  return crashSeenMs > knowledge.unsteadyMs;
}

/** Whether the servers must still keep the seat of a crashed program. */
export function isSurelyHeld(seat: Seat, knowledge: Knowledge): boolean {
  const { crashSeenMs = -Infinity, owner } = seat;
  const mayBeReclaimed = knowledge.reportedEnds.some(({ program }) => program === owner);
  const mayHaveEnded = Math.max(knowledge.moving.lastMs, knowledge.revivedAtMs) >= crashSeenMs;
  return !mayBeReclaimed && !mayHaveEnded && knowledge.nowMs < earliestEndOf(seat, knowledge);
}

/** The seat of a crashed program that the servers had to free for this call, if there is one. */
export function freeableSeatOf(call: FailedCall, knowledge: Knowledge): Seat | undefined {
  if (promisedReclaims(call, knowledge).needed === 0) return undefined;
  return earlierSeatsOf(call, knowledge).find((seat) => isCrashKnown(seat, knowledge));
}

/** Whether a denial has left the seat of the user's crashed program taken, and only the budget excuses that. */
export function waitsForBudget(call: FailedCall, knowledge: Knowledge): boolean {
  if (!earlierProgramAdvice.test(call.error.message) || promisedReclaims(call, knowledge).needed > 0) return false;
  return earlierSeatsOf(call, knowledge).some((seat) => isCrashKnown(seat, knowledge));
}

/**
 * Notes that a call has got its seat, so that the seats of its crashed predecessors must be free in a moment, whether or
 * not the server has asked about them. Returns their number.
 */
export function freePredecessors(call: Call, knowledge: Knowledge): number {
  const unused = earlierSeatsOf(call, knowledge).filter(({ state }) => state !== 'inUse');
  if (unused.length > promisedReclaims(call, knowledge).unneeded) return 0;
  const freeByMs = knowledge.nowMs + promised.slackMs;
  const crashed = unused
    .filter((seat) => isCrashKnown(seat, knowledge))
    .filter(({ crashSeenMs = Infinity, untilMs }) => crashSeenMs <= call.beganMs && untilMs > freeByMs);
  for (const seat of crashed) seat.untilMs = freeByMs;
  return crashed.length;
}

/** How many sessions the budget surely has left for this call, if it needs their seats and if it does not. */
function promisedReclaims({ seat, beganMs }: Call, knowledge: Knowledge): { needed: number; unneeded: number } {
  const holdMs = knowledge.holdMs + promised.slackMs;
  const others = knowledge.reportedEnds.filter(({ computer, atMs }) => computer !== seat?.computer || atMs < beganMs);
  const left = restartsPerBurst - crashesInBurst(beganMs, others, holdMs);
  // A tenth of the team's pool is less than a seat, so each hold has room for one session.
  const regular = others.some(({ atMs }) => atMs + holdMs > beganMs) ? 0 : 1;
  return { needed: Math.max(regular, left), unneeded: Math.max(regular, left - 1) };
}

/** What is wrong with what a denial says about an earlier program of its user, if anything is. */
export function wrongEarlierProgramIn(call: FailedCall, knowledge: Knowledge): string | undefined {
  if (call.error.code !== 'NO_SEATS') return undefined;
  const seats = earlierSeatsOf(call, knowledge);
  const saidMs = announcedEndIn(call, knowledge);
  if (saidMs === undefined)
    return seats.some((seat) => isSurelyHeld(seat, knowledge)) ? "the user's crashed program holds a seat" : undefined;
  if (seats.length === 0) return 'no earlier program of the user has a seat';
  // The call may have tried other sources after the server's answer.
  const saidMsMin = saidMs - (knowledge.nowMs - call.beganMs);
  if (seats.every(({ untilMs }) => untilMs + promised.slackMs < saidMsMin)) return 'that seat will be free sooner';
  return seats.every((seat) => saidMs < earliestEndOf(seat, knowledge)) ? 'that seat will be free later' : undefined;
}

/** Holds the servers to the time that a denial has announced for the seat of a crashed program. */
export function noteAnnouncedEnd(call: FailedCall, knowledge: Knowledge): void {
  const [seat, ...others] = earlierSeatsOf(call, knowledge);
  const saidMs = announcedEndIn(call, knowledge);
  if (saidMs === undefined || seat?.state !== 'crashedProgram' || others.length > 0) return;
  seat.untilMs = Math.min(seat.untilMs, saidMs + promised.slackMs);
}

/** The reclaim timeout has begun with the last heartbeat, which may be a quarter of a lease older than the crash. */
function earliestEndOf({ crashSeenMs = -Infinity }: Seat, { holdMs }: Knowledge): number {
  return crashSeenMs + (holdMs * 3) / 4;
}

/** The seats that other programs of the caller's computer may have had during the call. */
function earlierSeatsOf({ seat, beganMs }: Call, knowledge: Knowledge): Seat[] {
  const isEarlier = (other: Seat): boolean => other !== seat && other.computer === seat?.computer;
  return knowledge.seatsSince(beganMs).filter((other) => isEarlier(other) && !other.state.startsWith('borrow'));
}

function announcedEndIn({ error }: FailedCall, { nowMs }: Knowledge): number | undefined {
  const [, seconds] = earlierProgramAdvice.exec(error.message) ?? [];
  if (seconds === undefined) return undefined;
  return nowMs + Number(seconds) * 1_000;
}
