import type { MarkedColumn } from '@lic/http-api/internal';
import { quoted } from './shell-words.ts';

/** Describes a marked column of a CSV file, with the two options that settle it. */
export function markedColumnText({ summary, only, heading }: MarkedColumn): string {
  return `${summary} Add --only ${quoted(only)} to exclude the marked rows, or --ignore ${quoted(heading)} to use them.`;
}
