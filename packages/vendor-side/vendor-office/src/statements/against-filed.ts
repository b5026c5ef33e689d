import type { Statement } from '@lic/core';
import { monthSpan } from '@lic/core/internal';
import { type Finding, minuteText } from './finding.ts';

const monthAt = (ms: number): string => new Date(ms).toISOString().slice(0, 7);
const monthAfter = (month: string): string => monthAt(monthSpan(month).toMs);
const monthBefore = (month: string): string => monthAt(monthSpan(month).fromMs - 1);

const isComplete = ({ incomplete }: Statement): boolean => incomplete.length === 0;
const isOver = ({ incomplete }: Statement): boolean => !incomplete.includes('MONTH_NOT_OVER');
const resetsIn = ({ incidents }: Statement): number => incidents.find(({ code }) => code === 'TIME_RESET')?.times ?? 0;

/** Compares a statement with the customer's other statements, which may have arrived in any order. Pure. */
export function findingsAgainstFiled(statement: Statement, others: readonly Statement[]): Finding[] {
  const resets = [statement, ...others].filter((one) => resetsIn(one) > 0);
  const filed = others.filter((other) => !resets.some((reset) => isUndone(other, reset)));
  if (resets.some((reset) => isUndone(statement, reset))) return [];
  const { month, signedAt } = statement;
  const ofMonth = (wanted: string) => filed.filter((other) => other.month === wanted);
  // Only neighbors in time are compared, so that one change of instance is not reported with every later statement.
  const isDated = (one: Statement): boolean => !resets.some((reset) => isMisdated(one, reset));
  const dated = isDated(statement) ? filed.filter(isDated) : [];
  const inOrder = dated.sort((a, b) => Date.parse(a.signedAt) - Date.parse(b.signedAt));
  const earlier = inOrder.findLast((other) => other.signedAt <= signedAt);
  const later = inOrder.find((other) => other.signedAt > signedAt);
  return [
    ...gaps(month, filed),
    ...overlap(statement, ofMonth(month)),
    ...chainBreak(ofMonth(monthBefore(month)), [statement]),
    ...chainBreak([statement], ofMonth(monthAfter(month))),
    ...(earlier === undefined ? [] : secondInstance(earlier, statement)),
    ...(later === undefined ? [] : secondInstance(statement, later)),
  ];
}

/**
 * Whether a statement was made in a license time that was reset before `later`: it claims to reach further than
 * `later`, which has newer records. The numbers of another instance's records say nothing.
 */
function isUndone(statement: Statement, later: Statement): boolean {
  const reachesBeyond =
    statement.month === later.month ? isOver(statement) || isMisdated(statement, later) : statement.month > later.month;
  return reachesBeyond && statement.instance === later.instance && statement.head.record < later.head.record;
}

/**
 * Whether a statement was made before `later`, although its date says otherwise. Servers list a reset in the statements
 * of all earlier months too, so one that lacks it is older.
 */
function isMisdated(statement: Statement, later: Statement): boolean {
  const isOlder = statement.month <= later.month && resetsIn(statement) < resetsIn(later);
  return isOlder && statement.instance === later.instance && statement.signedAt > later.signedAt;
}

/** The months without a complete statement between this one and the nearest complete ones. */
function gaps(month: string, filed: readonly Statement[]): Finding[] {
  const complete = filed.filter(isComplete).map((other) => other.month);
  const [earliest = month] = filed.map((other) => other.month).sort();
  const before = complete.sort().findLast((other) => other < month);
  const after = complete.find((other) => other > month) ?? month;
  const ranges = [
    [before === undefined ? earliest : monthAfter(before), monthBefore(month)],
    [monthAfter(month), monthBefore(after)],
  ] as const;
  return ranges
    .filter(([first, last]) => first <= last)
    .map(([first, last]) => ({
      code: 'GAP',
      message: `There is no complete statement for ${first === last ? first : `${first} to ${last}`}.`,
    }));
}

function overlap(statement: Statement, sameMonth: readonly Statement[]): Finding[] {
  const other = sameMonth.find((one) => contradicts(statement, one) || contradicts(one, statement));
  if (other === undefined) return [];
  const message = `Another statement for ${other.month}, signed at ${minuteText(other.signedAt)}, is based on different records. That statement ends with record ${other.head.record}, and this one ends with record ${statement.head.record}.`;
  return [{ code: 'OVERLAP', message }];
}

/** Whether `other` can't be a continuation of `one`. A month's record only grows, until the month is over. */
function contradicts(one: Statement, other: Statement): boolean {
  if (one.head.hash === other.head.hash || other.head.record < one.head.record) return false;
  return isOver(one) || one.head.record === other.head.record || one.signedAt > other.signedAt;
}

function chainBreak(earlier: readonly Statement[], later: readonly Statement[]): Finding[] {
  const ends = earlier.filter(isOver);
  // Where records are missing, the first one that is left does not follow the month before.
  const starts = later.filter(({ incomplete }) => incomplete.every((reason) => reason === 'MONTH_NOT_OVER'));
  const [end, start] = [ends.at(-1), starts.at(-1)];
  if (end === undefined || start === undefined) return [];
  if (ends.some(({ head }) => starts.some(({ after }) => after.hash === head.hash))) return [];
  const message = `The usage record of ${start.month} does not start where the usage record of ${end.month} ended, at record ${end.head.record}. Records were lost, or the statements come from different servers.`;
  return [{ code: 'CHAIN_BROKEN', message }];
}

/** Reports a change of instance, unless a recovery after the earlier statement explains it. */
function secondInstance(earlier: Statement, later: Statement): Finding[] {
  if (earlier.instance === later.instance || later.recoveryLog.some(({ at }) => at > earlier.signedAt)) return [];
  const message = `Two different server installations signed statements: instance ${earlier.instance} at ${minuteText(earlier.signedAt)}, and instance ${later.instance} at ${minuteText(later.signedAt)}. No recovery was recorded that would explain the change.`;
  return [{ code: 'SECOND_INSTANCE', message }];
}
