/**
 * Alphabets whose case mappings no longer change, so servers agree on them whatever Unicode version their Node.js has.
 */
const stableLetters = /[\0-\u058f\u1e00-\u1fff]+/g;
const otherThanAscii = /[^ -~]/;

/** Maps names that differ only in case to the same text. */
export function foldCase(name: string): string {
  if (!otherThanAscii.test(name)) return name.toLowerCase();
  // `toLowerCase` writes a sigma at the end of a word as ς, and elsewhere as σ.
  return name.replaceAll(stableLetters, (part) => part.toLowerCase().replaceAll('ς', 'σ'));
}
