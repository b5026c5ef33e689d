/** Who reads a cause: somebody who runs a command and has its options, or a clerk who has the page's fields. */
export type Reader = 'command' | 'page';

/** The same text for both readers, or what each of them reads, after a `text` that they share. */
export type Words = string | { readonly text?: string; readonly command: string; readonly page: string };

/** The words for one code. A function takes the facts that a cause with this code has. */
export type Wording<Facts = never> = Words | ((facts: Facts, reader: Reader) => Words);

/** The wordings of several codes. */
export type Wordings = Readonly<Record<string, Wording>>;

/** The union of the causes that a table of wordings describes: each code, with the facts that its wording takes. */
export type CauseIn<Table extends Wordings> = {
  [Code in keyof Table]: { readonly code: Code } & FactsOf<Table[Code]>;
}[keyof Table];

type FactsOf<One> = One extends (facts: infer Facts, reader: Reader) => Words ? Readonly<Facts> : unknown;

/** Puts a cause into words with the table that has its code. */
export function wordsIn<Table extends Wordings>(table: Table, cause: CauseIn<Table>, reader: Reader): string {
  // The compiler can't see that the wording of a cause's own code takes that cause.
  const wording = table[cause.code] as Wording<CauseIn<Table>>;
  const words = typeof wording === 'function' ? wording(cause, reader) : wording;
  if (typeof words === 'string') return words;
  return [words.text, words[reader]].filter(Boolean).join(' ');
}

/** The quantity of each of some products. */
export type Quantities = readonly (readonly [product: string, quantity: number])[];

/** Quantities as an order names them, `studio=5 viewer=2`, or as the page shows them, `studio × 5, viewer × 2`. */
export function quantitiesText(quantities: Quantities, reader: Reader): string {
  if (reader === 'command') return quantities.map((pair) => pair.join('=')).join(' ');
  return quantities.map((pair) => pair.join(' × ')).join(', ');
}

/** Names in quotes, such as those of features. */
export function quoted(names: readonly string[]): string {
  return names.map((name) => `"${name}"`).join(', ');
}

/** The end of something whose last day is absent if it is permanent. */
export function untilText(lastDay: string | undefined): string {
  return lastDay === undefined ? 'permanently' : `until ${lastDay}`;
}
