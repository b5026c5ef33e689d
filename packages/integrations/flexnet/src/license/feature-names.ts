import { licenseLimits } from '@lic/core/internal';
import { plainName } from '../conversion/valid-name.ts';
import type { Notes } from './notes.ts';
import type { Seats } from './seats.ts';

/** Maps FlexNet's names to valid feature names with one spelling each. */
export class FeatureNames {
  readonly #names = new Map<string, string>();
  readonly #taken = new Set<string>();
  /** The last number that was added to keep different names apart. */
  readonly #numbers = new Map<string, number>();
  readonly #notes: Notes;

  constructor(notes: Notes) {
    this.#notes = notes;
  }

  /** FlexNet's name in lower case → feature name. */
  get all(): ReadonlyMap<string, string> {
    return this.#names;
  }

  of({ name, entry }: Pick<Seats, 'name' | 'entry'>): string {
    const known = this.#names.get(name.toLowerCase());
    if (known !== undefined) return known;
    const plain = plainName(name, 'f');
    let free = plain;
    let number = this.#numbers.get(plain) ?? 1;
    while (this.#taken.has(free.toLowerCase())) {
      number += 1;
      free = `${plain.slice(0, licenseLimits.nameCharsMax - 8)}-${number}`;
    }
    this.#numbers.set(plain, number);
    if (free !== name)
      this.#notes.add(
        entry.line,
        entry.keyword,
        `${name} is not a valid feature name in lic. It was renamed to ${free}, and the product must request that name.`,
      );
    this.#names.set(name.toLowerCase(), free);
    this.#taken.add(free.toLowerCase());
    return free;
  }
}
