// "The time" of clients/README.md, for a license with one pool. It shares no code with a client.
import { day, type Edition } from './history.ts';

/** What a store or a program remembers. */
export interface Times {
  readonly firstUse: number;
  readonly mark: number;
  readonly floor: number;
  readonly used: number;
  readonly ended: number;
  readonly jump: number;
}

/** What a transaction knows. */
interface Known {
  readonly wall: number;
  readonly stored: Times | undefined;
  readonly own: Times | undefined;
  /** The real seconds of a case, which decide between two times of the same minute. */
  readonly drift: number;
}

const hour = 60;

/** When an edition expires. */
export const expiryOf = ({ expiresOnDay = Infinity, days = Infinity }: Edition, firstUse: number): number =>
  Math.min(expiresOnDay * day, firstUse + days * day);

/** When its grace period ends. */
export const endOf = (edition: Edition, firstUse: number): number =>
  expiryOf(edition, firstUse) + (edition.graceDays ?? 0) * day;

/** The time of a transaction, whether the license is over then, and what the transaction records. */
export function readTime(edition: Edition, known: Known): { now: number; isOver: boolean; times: Times } {
  const { wall } = known;
  const before = recordOf(edition, known);
  const oldEnd = endOf(edition, before.firstUse);
  const isBack = wall < oldEnd && oldEnd <= Math.max(before.mark, before.ended);
  const forgiven = { ...before, mark: before.used, floor: Math.min(before.floor, before.used), jump: 0, ended: 0 };
  const after =
    isBack && wall < before.used - hour
      ? { ...before, mark: Math.max(before.mark, oldEnd) }
      : follow(edition, isBack ? forgiven : before, known);
  const [now, end] = [after.mark, endOf(edition, after.firstUse)];
  if (now >= end)
    return {
      now,
      isOver: true,
      times: { ...(known.stored ?? before), used: before.used, jump: 0, ended: Math.max(after.ended, end) },
    };
  return { now, isOver: false, times: { ...after, used: now, ...(edition.days !== undefined && { floor: now }) } };
}

function recordOf(edition: Edition, { wall, stored, own, drift }: Known): Times {
  const first = Math.max(wall, 0);
  if (stored === undefined) return own ?? { firstUse: first, mark: first, floor: 0, used: 0, ended: 0, jump: 0 };
  if (own?.firstUse === stored.firstUse && own.mark + drift > stored.mark)
    return { ...own, ended: Math.max(own.ended, stored.ended) };
  return stored.mark < endOf(edition, stored.firstUse) ? { ...stored, used: stored.mark } : stored;
}

function follow(edition: Edition, times: Times, { wall, drift }: Known): Times {
  const { firstUse, mark, floor, jump } = times;
  const step = wall - mark;
  if (Math.abs(step) <= day) return advanced(times, Math.max(step, 0));
  if (edition.days === undefined)
    return { ...times, mark: Math.max(wall, floor), firstUse: Math.min(firstUse, Math.max(wall, floor)) };
  if (wall < -day) return times;
  if (step + jump >= -hour && step + jump + drift < Math.abs(jump) / 2)
    return { ...times, firstUse: firstUse - Math.min(jump, 0), mark: wall, jump: 0 };
  return { ...times, firstUse: firstUse + Math.min(step, 0), mark: wall, jump: step };
}

/** The record after so many minutes have certainly passed. */
export function advanced(times: Times, by: number): Times {
  return { ...times, mark: times.mark + by, floor: times.floor + by };
}
