/** The parts of docs/benchmarks.md that are generated here. Writing one leaves the rest unchanged. */
export type PagePart = 'soak' | 'curves';

/** Replaces the text of a part. Throws if its markers are missing. */
export function withPart(page: string, part: PagePart, text: string): string {
  const marks = { begin: `<!-- ${part}: begin -->`, end: `<!-- ${part}: end -->` };
  const [begin, end] = [page.indexOf(marks.begin), page.indexOf(marks.end)];
  if (begin < 0 || end < begin) throw new Error(`the page lacks the markers ${marks.begin} and ${marks.end}`);
  return `${page.slice(0, begin)}${marks.begin}\n\n${text}\n\n${page.slice(end)}`;
}

/** A Markdown table. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}
