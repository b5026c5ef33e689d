import { groupBy } from './group-by.ts';

/** A part of an imported line that has no counterpart, and why. Lines count from 1. */
export interface ImportNote {
  /** The name of the line's file. It is absent if a single text was imported. */
  readonly file?: string;
  readonly line: number;
  readonly keyword: string;
  readonly why: string;
}

/** A note that applies to several lines. */
export interface NoteGroup extends Omit<ImportNote, 'line'> {
  readonly lines: readonly number[];
}

/** Merges the notes that differ only in their line number, in the order of their first occurrence. */
export function groupNotes(notes: readonly ImportNote[]): readonly NoteGroup[] {
  return [...groupBy(notes, ({ file, keyword, why }) => `${file} ${keyword} ${why}`).values()].map((same) => {
    const { line: _, ...note } = same[0]!;
    return { ...note, lines: same.map(({ line }) => line) };
  });
}
