import { Emails } from '../customers/emails.ts';
import { dayOf } from '../input/calendar.ts';
import { neighborsOf } from '../input/key-neighbors.ts';
import { tidyName } from '../input/order.ts';
import { type SaleState, saleIn, whyEnded } from '../issuing/places/sale.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { importPrefix, isImported } from '../journal/imports.ts';
import { termsOf } from '../journal/lines.ts';
import { Secret } from '../lifecycle/secret.ts';
import type { Office } from '../office/office.ts';
import { readTypedKey } from '../sales/typed-key.ts';
import type { CustomerRow, ExcludedRow } from './customer-row.ts';
import { ErasedCustomers } from './erased-customers.ts';
import { rowsOf } from './export-rows.ts';
import type { Findings } from './findings.ts';
import type { ListedSale } from './listed-sales.ts';

/** What an import has to know of a customer that the office has. */
export interface Known extends Pick<SaleState, 'customer' | 'kind'> {
  /** The customer's name in the file that it was imported from. */
  readonly importedAs: string | undefined;
  readonly wasHosted: boolean;
  readonly licensee: string;
  readonly email: string | undefined;
  /** What the customer has today. */
  readonly rows: readonly Pick<CustomerRow, 'product' | 'seats' | 'until' | 'subscription'>[];
  /** The customer has no revocation, and since its import no order but the set-up or replacement of servers. */
  readonly isAsImported: boolean;
  /** A further order signs a license file. */
  readonly needsVendorKey: boolean;
  readonly isRunning: boolean;
  /** The hashes of the active key, and of its old key. */
  readonly keyTerms: readonly string[];
  /** Whether the customer has a key from another system, and whether that works. */
  readonly oldKeyState: 'none' | 'valid' | 'replaced';
  /** The names under which a shop reaches the customer: its own, and those of the subscriptions that continue it. */
  readonly shopNames: readonly string[];
}

/** The customers of an office, by all that can identify them in a file. */
export class KnownCustomers {
  /** By their names in lower case, since names that differ only in case share a journal. */
  readonly #byName = new Map<string, Known>();
  readonly #byImportedName = new Map<string, Known[]>();
  /** By the hashes of their keys. Replaced keys count, so that no import revives one. */
  readonly #byKey = new Map<string, Known>();
  readonly #erased = new ErasedCustomers();
  #secret: Secret | undefined;
  #hasOldKeys = false;

  /** Reads all journals, and writes nothing. Throws `JOURNAL_INVALID` or `OFFICE_SECRET_MISSING`. */
  static async read(office: Office, at: string, onRead?: (done: number) => void): Promise<KnownCustomers> {
    const known = new KnownCustomers();
    const emails = new Map<string, string>();
    for await (const part of new Emails(office.store).parts())
      for (const [customer, email] of part) emails.set(customer, email);
    let done = 0;
    for await (const journal of office.store.journalParts())
      for (const { customer, licenses, erasure } of journal.customers.values()) {
        if (erasure !== undefined) known.#erased.add(erasure);
        if (licenses.length === 0) continue;
        known.#add(saleIn(journal, customer), emails.get(customer), at);
        onRead?.(++done);
      }
    // An office gets its secret with its first key.
    if (known.#byKey.size > 0 || known.#erased.hasKeys) known.#secret = await Secret.read(office);
    return known;
  }

  /** All names in lower case. */
  names(): Iterable<string> {
    return [...this.#byName.keys(), ...this.#erased.names()];
  }

  /** Whether a sale is that of an erased customer, in which case it gets a warning. */
  isErased(sale: ListedSale, findings: Findings): boolean {
    return this.#erased.excludes(sale, this.#secret, findings);
  }

  /** Finds the sales that the office has already, with their customers. Keys decide first, and then names. */
  match(sales: readonly ListedSale[], findings: Findings): Map<ListedSale, Known> {
    const matches = new Map<ListedSale, Known>();
    for (const sale of sales) {
      const owner = this.ownerOf(sale.oldKey);
      if (owner === undefined) continue;
      matches.set(sale, owner);
      checkOwner(sale, owner, findings);
    }

    const claimed = new Set(Array.from(matches.values(), ({ customer }) => customer));
    // A sale without a key has only its name, so it chooses before one whose key is new.
    const keyless = sales.filter(({ oldKey }) => oldKey === undefined);
    const withNewKeys = sales.filter((sale) => sale.oldKey !== undefined && !matches.has(sale));
    for (const sale of [...keyless, ...withNewKeys]) {
      const namesake = this.#namesakeOf(sale, claimed);
      if (namesake === undefined) continue;
      const { customer } = namesake;
      matches.set(sale, namesake);
      claimed.add(customer);
      if (sale.oldKey !== undefined) {
        const message = `The office already has ${customer} with a different key, which the import will not change. The key in this row will not work.`;
        findings.warn(sale, 'CUSTOMER_EXISTS', message);
      }
    }
    return matches;
  }

  /** The customer who has or had a key. */
  ownerOf(key: string | undefined): Known | undefined {
    if (key === undefined || this.#secret === undefined) return undefined;
    return readTypedKey(key, this.#secret).terms.flatMap((term) => this.#byKey.get(term) ?? [])[0];
  }

  /** The customers whose old keys, valid or replaced, differ from this key only by a counter. */
  inSeriesWith(key: string): Known[] {
    const secret = this.#secret;
    if (secret === undefined || !this.#hasOldKeys) return [];
    return Array.from(neighborsOf(key)).flatMap((neighbor) => this.#byKey.get(secret.aliasOf(neighbor)) ?? []);
  }

  /** The customer for whom a key is active, even if the sale has ended. */
  holderOf(key: string): Known | undefined {
    const { terms } = readTypedKey(key, this.#secret);
    return terms
      .flatMap((term) => this.#byKey.get(term) ?? [])
      .find(({ keyTerms }) => keyTerms.some((term) => terms.includes(term)));
  }

  /** The customers that were imported under a row's name. */
  importedFrom({ customer }: ExcludedRow): readonly Known[] {
    return this.#byImportedName.get(tidyName(customer) ?? customer) ?? [];
  }

  #add(sale: SaleState, email: string | undefined, at: string): void {
    const { customer, kind, head, key } = sale;
    const { licenses, revocations, activity = [] } = sale.history;
    const importedAs = licenses.find(isImported)?.reference?.slice(importPrefix.length);
    const continuations = licenses.flatMap(({ period }) => (period?.type === 'paid' && period.subscription) || []);
    const shopNames = [...new Set([customer, ...continuations])];
    const known: Known = {
      customer,
      kind,
      importedAs,
      shopNames,
      wasHosted: licenses.some(({ isHosted }) => isHosted),
      licensee: head.licensee,
      email,
      rows: rowsOf(sale, dayOf(at)),
      isAsImported: licenses.every((one) => isImported(one) || namesOnlyServers(one)) && revocations.length === 0,
      needsVendorKey: head.sale === undefined,
      isRunning: whyEnded(sale, at) === undefined,
      keyTerms: key === undefined ? [] : termsOf(key),
      oldKeyState: oldKeyStateOf(sale),
    };
    this.#hasOldKeys ||= known.oldKeyState !== 'none';
    for (const name of shopNames) this.#byName.set(name.toLowerCase(), known);
    for (const term of activity.filter(({ type }) => type === 'key').flatMap(termsOf)) this.#byKey.set(term, known);
    if (importedAs !== undefined)
      this.#byImportedName.set(importedAs, [...(this.#byImportedName.get(importedAs) ?? []), known]);
  }

  #namesakeOf({ name, kind, subscription }: ListedSale, claimed: ReadonlySet<string>): Known | undefined {
    if (subscription !== undefined) return this.#byName.get(subscription.toLowerCase());
    const hasKind = (one: Known): boolean => one.kind === kind || (kind === 'hosted' && one.wasHosted);
    const imported = this.#byImportedName.get(name)?.find((one) => hasKind(one) && !claimed.has(one.customer));
    if (imported !== undefined) return imported;
    const namesake = this.#byName.get(name.toLowerCase());
    if (namesake?.importedAs === undefined) return namesake;
    // An export has the names that an import has made. Any other imported namesake is another sale.
    return namesake.customer === name && namesake.importedAs !== name ? namesake : undefined;
  }
}

function oldKeyStateOf({ key, history }: SaleState): Known['oldKeyState'] {
  if (key?.alias !== undefined) return 'valid';
  return history.activity?.some((one) => one.type === 'key' && one.alias !== undefined) === true ? 'replaced' : 'none';
}

/** Whether an order only names or replaces servers, which changes no seat. The first use of a key records one. */
function namesOnlyServers({ reasons }: LicenseEntry): boolean {
  return reasons.every((reason) => reason === 'activate' || reason === 'rehost');
}

function checkOwner(sale: ListedSale, { customer, importedAs, shopNames }: Known, findings: Findings): void {
  const { name, subscription } = sale;
  const isConnected = subscription !== undefined && shopNames.includes(subscription);
  const isSame = name === importedAs || isConnected || name.toLowerCase() === customer.toLowerCase();
  if (!isSame) {
    const message = `This key is a current or former key of the existing customer ${customer}. If the row is for that customer, remove the row. Otherwise clear the cell that contains the key.`;
    findings.refuse(sale, 'KEY_SHARED', message);
  } else if (subscription !== undefined && !isConnected) {
    const message = `The office already has this key for ${customer} and will not change that customer's record. The key will not be linked to the subscription in this row.`;
    findings.warn(sale, 'CUSTOMER_EXISTS', message);
  }
}
