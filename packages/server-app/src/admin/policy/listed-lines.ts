/** The characters of one list in the `lines` of an answer. They repeat what its other fields say. */
export const listedCharsMax = 400_000;

/** The first lines of a list, and then a line that says how many more there are. */
export function listedLines(lines: readonly string[]): readonly string[] {
  let chars = 0;
  const count = lines.findIndex(({ length }) => {
    chars += length;
    return chars > listedCharsMax;
  });
  return count === -1 ? lines : [...lines.slice(0, count), `  … and ${lines.length - count} more, which --json shows`];
}
