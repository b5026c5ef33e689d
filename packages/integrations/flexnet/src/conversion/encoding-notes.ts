import { withLineFeeds } from '@lic/runtime/internal/text';
import type { ImportNote } from './note.ts';

/** A note if the encoding was guessed, since FlexNet's files don't define one. Comments are ignored. */
export function encodingNotes({
  text,
  encoding,
}: {
  readonly text: string;
  readonly encoding: string;
}): readonly ImportNote[] {
  if (encoding !== 'Windows-1252') return [];
  const lines = withLineFeeds(text).split('\n');
  const at = lines.findIndex((line) => /^[^#]*[^\0-\x7f]/.test(line));
  if (at === -1) return [];
  const [keyword = ''] = lines[at]!.trim().split(/\s/);
  const why = 'the file is not in UTF-8 and was read as Windows-1252. If names look wrong, save it as UTF-8.';
  return [{ line: at + 1, keyword, why }];
}
