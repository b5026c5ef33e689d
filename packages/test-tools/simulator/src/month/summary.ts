import { budgetWaits, exceptionNames } from './model/findings.ts';
import type { MonthOutcome } from './month.ts';

/** A table of what has happened in these months, and of how often each exception applied. */
export function summaryOf(months: readonly MonthOutcome[]): string {
  const total = (of: (month: MonthOutcome) => number | undefined): number =>
    months.reduce((sum, month) => sum + (of(month) ?? 0), 0);
  const row = (name: string, count: number): string => `${String(count).padStart(8)}  ${name}`;
  const kinds = [...new Set(months.map(({ plan }) => plan.kind))].sort();
  const happenings = [...new Set([budgetWaits, ...months.flatMap(({ counts }) => [...counts.keys()])])].sort();
  return [
    'Months',
    ...kinds.map((kind) => row(kind, months.filter(({ plan }) => plan.kind === kind).length)),
    'What has happened',
    ...happenings.map((name) =>
      row(
        name,
        total(({ counts }) => counts.get(name)),
      ),
    ),
    'Exceptions that applied',
    ...exceptionNames.map((name) =>
      row(
        name,
        total(({ exceptions }) => exceptions.get(name)),
      ),
    ),
    '',
  ].join('\n');
}
