/** A text, or the texts of several files. */
type Texts = string | readonly string[];

/** A report may need the policy of its start, that of its end, and the active one. */
const resultsMax = 3;

const isSame = (one: Texts, other: Texts): boolean =>
  typeof one === 'string' || typeof other === 'string'
    ? one === other
    : one.length === other.length && one.every((text, at) => text === other[at]);

/** Remembers the last few results, since the files of a record have the same license and policy for months. */
export class RecentResults<Text extends Texts, Result> {
  readonly #read: (text: Text) => Result;
  /** The one that was used last comes first. */
  #entries: readonly { readonly text: Text; readonly result: Result | undefined }[] = [];

  constructor(read: (text: Text) => Result) {
    this.#read = read;
  }

  /** Undefined if the text can't be read. */
  readonly of = (text: Text | undefined): Result | undefined => {
    if (text === undefined) return undefined;
    const known = this.#entries.find((entry) => isSame(entry.text, text));
    const result = known === undefined ? this.#attempt(text) : known.result;
    this.set(text, result);
    return result;
  };

  has(text: Text): boolean {
    return this.#entries.some((entry) => isSame(entry.text, text));
  }

  set(text: Text, result: Result | undefined): void {
    const others = this.#entries.filter((entry) => !isSame(entry.text, text));
    this.#entries = [{ text, result }, ...others].slice(0, resultsMax);
  }

  #attempt(text: Text): Result | undefined {
    try {
      return this.#read(text);
    } catch {
      // A record that a later version wrote, or that was changed, still has its counts of seats.
      return undefined;
    }
  }
}
