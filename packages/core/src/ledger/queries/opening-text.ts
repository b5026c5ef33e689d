import type { OpeningTimes } from './opening-times.ts';

/** A license may have thousands of features, and as many different leases. */
const linesMax = 8;
const namesPerLineMax = 10;

/** One line for each time at which features open, such as `in 73 s: compare, merge`. */
export function describeOpeningTimes({ earlier, othersInMs }: OpeningTimes): readonly string[] {
  if (earlier.length === 0) return [`${whenText(othersInMs)}: all features`];
  const lines = earlier.slice(0, linesMax).map(({ inMs, features }) => `${whenText(inMs)}: ${namesText(features)}`);
  const bound = earlier.length > linesMax ? ' at the latest' : '';
  return [...lines, `${whenText(othersInMs)}${bound}: all other features`];
}

function whenText(inMs: number): string {
  return inMs <= 0 ? 'now' : `in ${durationText(inMs)}`;
}

/** The length of a wait, such as `73 s` or `29 h 5 min`. It rounds up, so that the wait is over by the time shown. */
export function durationText(ms: number): string {
  const seconds = Math.ceil(ms / 1000);
  if (seconds <= 120) return `${seconds} s`;
  const minutes = Math.ceil(seconds / 60);
  if (minutes <= 120) return `${minutes} min`;
  const hours = `${Math.floor(minutes / 60)} h`;
  return minutes % 60 === 0 ? hours : `${hours} ${minutes % 60} min`;
}

function namesText(names: readonly string[]): string {
  const shown = names.slice(0, namesPerLineMax).join(', ');
  return names.length > namesPerLineMax ? `${shown} and ${names.length - namesPerLineMax} more` : shown;
}
