import { LicError } from '@lic/interfaces';
import { refusal } from '../causes/cause.ts';
import { type Catalog, editionOf, type Product, productSchema } from '../input/catalog.ts';
import { checkInput } from '../input/check-input.ts';
import type { Journal } from '../journal/journal.ts';

/** The definitions of products: today's from the catalog, and those that were sold from the journal. */
export class Editions {
  readonly #catalog: ReadonlyMap<string, Product>;
  readonly #journal: Journal;
  readonly #known = new Map<string, Product>();

  constructor(catalog: Pick<Catalog, 'products'>, journal: Journal) {
    this.#catalog = new Map(
      // Who follows a product is no part of its editions.
      Object.entries(catalog.products).map(([name, { subscribersFollow: _, ...product }]) => [name, product]),
    );
    this.#journal = journal;
  }

  /** Today's edition of a product. Undefined if the catalog lacks it. */
  current(name: string): string | undefined {
    const product = this.#catalog.get(name);
    if (product === undefined) return undefined;
    const edition = editionOf(product);
    this.#known.set(edition, product);
    return edition;
  }

  /** As {@link current}, but throws `ORDER_INVALID` if the catalog lacks the product. */
  forSale(name: string): string {
    const edition = this.current(name);
    if (edition !== undefined) return edition;
    throw refusal({ code: 'unknownProduct', product: name, names: [...this.#catalog.keys()] });
  }

  /** Returns an edition's product definition. Throws `JOURNAL_INVALID` if the journal has lost it. */
  definition(edition: string): Product {
    const known = this.#known.get(edition);
    if (known !== undefined) return known;
    const subject = `The journal's edition ${edition}`;
    if (!this.#journal.editions.has(edition))
      throw new LicError('JOURNAL_INVALID', `${subject} is missing. Restore its line from version control.`);
    const product = checkInput(productSchema, this.#journal.editions.get(edition), {
      code: 'JOURNAL_INVALID',
      subject,
    });
    this.#known.set(edition, product);
    return product;
  }

  /** The longest grace period among an edition's features. */
  graceDays(edition: string): number {
    return this.definition(edition).features.reduce((most, { graceDays = 0 }) => Math.max(most, graceDays), 0);
  }
}
