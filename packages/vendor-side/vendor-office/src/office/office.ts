import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { errorCode, LicError, type Runtime } from '@lic/interfaces';
import { plain } from '@lic/runtime/internal/text';
import { refusal } from '../causes/cause.ts';
import { type Customer, type CustomerFilter, listCustomers } from '../customers/customer-list.ts';
import { type CustomerRecord, customerRecord } from '../customers/customer-record.ts';
import {
  checkRevocation,
  planRevocation,
  type Revocation,
  type RevokedList,
  RevokedListBuilder,
} from '../customers/revocations.ts';
import { fileModeIn, modeOf, prepareOfficeDirectory } from '../directory/access.ts';
import { ignoreNewOfficeSecrets } from '../directory/ignore-rules.ts';
import { rootJournal, workName } from '../directory/layout.ts';
import { OfficeDirectory } from '../directory/office-directory.ts';
import { checkedSecretPath } from '../directory/secret-file.ts';
import { dayOf } from '../input/calendar.ts';
import { type Catalog, catalogIn, exampleCatalog } from '../input/catalog.ts';
import { checkOrder, type Order, orderInvalid, tidyName } from '../input/order.ts';
import { type IssuePlan, planIssue } from '../issuing/plan-issue.ts';
import { repeatedEntry } from '../issuing/references.ts';
import { signerOf } from '../issuing/sign-file.ts';
import { assertNoFork } from '../issuing/starting-point.ts';
import { type Author, type LicenseEntry, type RevocationEntry, withAuthor } from '../journal/entries.ts';
import { hasTwin } from '../journal/forks.ts';
import { type Journal, unknownCustomer } from '../journal/journal.ts';
import { type CheckedStatement, fileStatement } from '../statements/file-statement.ts';
import { readStatement } from '../statements/read-statement.ts';
import { reachedNow } from '../store/clocks.ts';
import { catalogName } from '../store/documents.ts';
import type { JournalScope, OfficeStore } from '../store/office-store.ts';
import type { IssuedFile, IssueOptions } from './issue-options.ts';
import { type CustomerState, notConfirmed, readCustomerState, readIssued } from './order-change.ts';
import { changeForSeries } from './order-series.ts';

/** Options of {@link Office}. */
export interface OfficeOptions {
  /** The clocks, timers and randomness to use, for tests on virtual time. Default: the platform's. A store has its own. */
  readonly runtime?: Runtime;
  /** The path of the file with the office's secret, which license keys need. Default: `office.secret` in a directory. */
  readonly secret?: string | undefined;
}

export type { IssuedFile, IssueOptions };

/**
 * A vendor's office: the catalog of products, the journal of orders, and the issued license files.
 *
 * Several processes may share an office. docs/reference/vendor-office.md describes its files.
 *
 * @example
 * ```js
 * import { Office, parseRequest } from '@lic/vendor';
 *
 * const office = new Office('/srv/office');
 * const order = {
 *   customer: 'acme',
 *   requests: [parseRequest(upload)], // the file that the customer wrote with `lic request`
 *   products: { studio: 25 },
 *   for: '1y',
 *   reference: 'order-1042',
 * };
 * const { text } = await office.issue(order, { signer: privateKeyPem });
 * ```
 */
export class Office {
  /** Low-level access to the office's journals and documents. */
  readonly store: OfficeStore;
  /** The path of the file with the office's secret. Undefined if the store has no default, and none was named. */
  readonly secretPath: string | undefined;
  /** The cached catalog. Parsing it takes longer than the rest of an order. */
  #parsed: { readonly bytes: Buffer; readonly catalog: Catalog } | undefined;

  /**
   * Opens the office in a directory, or in another store. Its methods throw `OFFICE_MISSING` if there is none.
   *
   * @throws `USAGE` if `path` or `secret` is not a path, but looks like a secret's value, a URL or `host:path`.
   */
  constructor(path: string | OfficeStore, { runtime, secret }: OfficeOptions = {}) {
    this.store = typeof path === 'string' ? new OfficeDirectory(path, runtime) : path;
    this.secretPath = checkedSecretPath(secret) ?? this.store.secretPath;
  }

  /** The {@link store} of an office in a directory. Throws `USAGE` for any other office. */
  get directory(): OfficeDirectory {
    if (this.store instanceof OfficeDirectory) return this.store;
    throw new LicError('USAGE', `The office ${this.store.name} is not stored in a directory.`);
  }

  /**
   * Creates an office with an example catalog, in an empty store, or in a directory that only its owner can read.
   *
   * @throws `CATALOG_INVALID` if `options.vendor` is not a valid name, or `USAGE` if there is a catalog already.
   */
  static async create(
    path: string | OfficeStore,
    options: OfficeOptions & { readonly vendor: string },
  ): Promise<Office> {
    const text = exampleCatalog(options.vendor);
    // The constructor refuses mistaken paths, and so must run before anything is created.
    const office = new Office(path, options);
    if (typeof path !== 'string') {
      if (await path.read(catalogName).catch(() => undefined))
        throw new LicError('USAGE', `${path.locate(catalogName)} already exists.`);
      await path.import(Readable.from([{ document: catalogName, contents: Buffer.from(text) }]));
      return office;
    }
    const catalog = join(path, catalogName);
    if (![catalog, join(path, rootJournal)].some((file) => existsSync(file))) await prepareOfficeDirectory(path);
    await writeFile(catalog, text, { flag: 'wx', mode: fileModeIn(modeOf(join(path, workName))) }).catch(
      (error: unknown) => {
        throw errorCode(error) === 'EEXIST' ? new LicError('USAGE', `${catalog} already exists.`) : error;
      },
    );
    await ignoreNewOfficeSecrets(path);
    // An office that has only lost its catalog keeps its format.
    if (existsSync(join(path, rootJournal))) await office.directory.addMergeRules();
    else await office.migrate();
    return office;
  }

  /**
   * Gives each customer of an office with a single journal its own, so that an order no longer reads the whole office.
   * It may be interrupted and repeated, and returns whether anything was left to do.
   *
   * @throws `JOURNAL_INVALID` or `OFFICE_BUSY`.
   */
  migrate(): Promise<boolean> {
    return this.store instanceof OfficeDirectory ? this.store.migrate() : Promise.resolve(false);
  }

  /**
   * Previews an order: the customer's seats before and after it, with warnings and notes. The call changes nothing and
   * needs no key. It refuses an invalid order as {@link Office.issue} does.
   */
  async plan(order: Order, options: Pick<IssueOptions, 'review'> = {}): Promise<IssuePlan> {
    const checked = checkOrder(order);
    const journal = await this.store.journal(scopeOf(checked));
    await this.#find(checked, journal);
    const { plan, entry } = planIssue(checked, await this.#stateFor(checked, journal));
    await options.review?.({ order: checked, plan, entry, journal });
    return plan;
  }

  /**
   * Finds the file that was issued for the order's `customer` and `reference`. Resolves to undefined if there is none.
   *
   * @throws `REFERENCE_USED` if the order has further fields and differs from the recorded one, or `OFFICE_FORKED`.
   */
  async find(order: Order): Promise<IssuedFile | undefined> {
    if (order.reference === undefined) return undefined;
    return this.#find({ ...order, licensee: tidyName(order.licensee) }, await this.#journalOf(order.customer));
  }

  /**
   * Signs and records a customer's next license file, which contains everything that the customer owns. Give each order
   * a `reference`, so that a retry returns the first file instead of selling the seats twice. An order for a sale
   * without a file is only recorded, and needs no signer.
   *
   * @throws An error of the signer, or one with these codes:
   * - `ORDER_INVALID`: the order contradicts itself, the catalog or the journal.
   * - `UNKNOWN_CUSTOMER`: the order changes the license of a customer who has none.
   * - `REFERENCE_USED`: the reference belongs to a different order.
   * - `NOT_CONFIRMED`: the plan has warnings, which `details.warnings` lists. See {@link IssueOptions.confirmed}.
   * - `OFFICE_CHANGED`: the confirmed plan is out of date.
   * - `OFFICE_FORKED`: copies of the office have issued to the customer independently. Order a `merge` first.
   * - `OFFICE_BUSY`: another process has kept the office locked for a minute.
   * - `CATALOG_INVALID`, `JOURNAL_INVALID`: a file of the office is invalid.
   */
  async issue(order: Order, options: Partial<IssueOptions> = {}): Promise<IssuedFile> {
    const checked = checkOrder(order);
    const following = (options.followedBy ?? []).map((one) => checkOrder(one));
    if (following.some(({ customer, reference }) => customer !== checked.customer || reference !== undefined))
      throw orderInvalid(
        'The orders in followedBy must be for the same customer as the first order, and must not have a reference.',
      );
    const signer = options.signer === undefined ? undefined : await signerOf(options.signer);
    return this.store.change(
      async (journal) => {
        options.check?.(journal);
        const repeated = await this.#find(checked, journal);
        if (repeated !== undefined) return { entries: [], result: repeated };
        const state = await this.#stateFor(checked, journal);
        return changeForSeries([checked, ...following], state, { ...options, store: this.store, signer });
      },
      scopeOf(checked, ...following),
    );
  }

  /**
   * Lists the customers with their products and expiry dates, sorted by name. With a filter, the earliest expiry comes
   * first.
   *
   * @param onDamaged Gets the error of each damaged journal, whose customer is left out. Without it, the first is thrown.
   * @throws `INVALID_ARGUMENT` if `filter.endingBy` is not a date.
   */
  async customers(filter: CustomerFilter = {}, onDamaged?: (error: LicError) => void): Promise<Customer[]> {
    return listCustomers(this.store.journalParts(onDamaged), dayOf(this.store.now()), { ...filter, onDamaged });
  }

  /** Reads one customer's products, servers and history. Throws `UNKNOWN_CUSTOMER` if there is no such customer. */
  async customer(customer: string): Promise<CustomerRecord> {
    return customerRecord(customer, await this.#journalOf(customer), dayOf(this.store.now()));
  }

  /**
   * Reads a customer's last license file, for example to send it again.
   *
   * @throws `UNKNOWN_CUSTOMER`, `OFFICE_FORKED`, or `ORDER_INVALID` if the customer has a license key and no file.
   */
  async lastFile(customer: string): Promise<IssuedFile> {
    const files = (await this.#journalOf(customer)).customers.get(customer)?.licenses ?? [];
    assertNoFork(files);
    const last = files.at(-1);
    if (last === undefined) throw unknownCustomer(customer);
    if (last.sale !== undefined) throw refusal({ code: 'noFile', customer });
    return this.#fileOf(last);
  }

  /**
   * Lists the licenses and server keys that a product's next release should refuse, for the client's option `revoked`.
   * Besides explicit revocations, the list has the servers and single seats that were replaced long enough ago.
   */
  async revoked(): Promise<RevokedList> {
    const list = new RevokedListBuilder(dayOf(await reachedNow(this.store)));
    for await (const part of this.store.journalParts()) list.add(part);
    return list.build();
  }

  /**
   * Records that licenses or server keys are revoked. This can't be undone. It takes effect in products that are built
   * with the new result of {@link Office.revoked}.
   *
   * @throws `NOT_CONFIRMED` if the customer may still use them (`details.warnings`); `ORDER_INVALID`;
   * `UNKNOWN_CUSTOMER`.
   */
  async revoke(revocation: Revocation, options: Author & { readonly confirmed?: boolean | undefined } = {}) {
    const checked = checkRevocation(revocation);
    const scope = { customers: [checked.customer], mentioning: checked.serverKeys };
    return this.store.change<RevocationEntry>(async (journal) => {
      const { entry, warnings } = planRevocation(checked, journal, await reachedNow(this.store));
      if (warnings.length > 0 && !options.confirmed) throw notConfirmed(warnings);
      const result = withAuthor(entry, options);
      return { entries: [result], result };
    }, scope);
  }

  /**
   * Verifies a customer's usage statement against the issued licenses and the customer's other statements, and files it
   * even if there are findings. A statement that is checked again is not filed twice.
   *
   * @param text The content of the statement's file.
   * @param source The statement's name in error messages, such as its file name.
   * @throws `STATEMENT_INVALID`, `STATEMENT_SIGNATURE`, `UNKNOWN_CUSTOMER` or `OFFICE_BUSY`. Nothing is filed then.
   */
  async checkStatement(text: string | Uint8Array, source?: string, { by }: Author = {}): Promise<CheckedStatement> {
    const statement = await readStatement(
      text,
      source === undefined ? 'The statement' : `The statement ${plain(source)}`,
    );
    const licensesOf = async (entry: LicenseEntry) => [...(await readIssued(this.store, entry)).licenses.keys()];
    return fileStatement(statement, this.store, { licensesOf, by });
  }

  #journalOf(customer: string): Promise<Journal> {
    return this.store.journal({ customers: [customer] });
  }

  #stateFor({ customer, sale }: Order, journal: Journal): Promise<CustomerState> {
    if (sale === true) this.store.assertMigrated();
    return readCustomerState(this, journal, customer);
  }

  /** Reads today's catalog. Throws `CATALOG_INVALID`. */
  async catalog(): Promise<Catalog> {
    const path = this.store.locate(catalogName);
    const bytes = (await this.store.read(catalogName)) ?? Buffer.alloc(0);
    if (!this.#parsed?.bytes.equals(bytes)) this.#parsed = { bytes, catalog: catalogIn(bytes, path) };
    return this.#parsed.catalog;
  }

  async #fileOf(entry: LicenseEntry): Promise<IssuedFile> {
    const path = entry.sale === undefined ? this.store.locate(entry.file) : '';
    return { text: (await readIssued(this.store, entry)).text, path, entry };
  }

  async #find(order: Order, journal: Journal): Promise<IssuedFile | undefined> {
    const files = journal.customers.get(order.customer)?.licenses ?? [];
    const entry = repeatedEntry(order, journal);
    if (entry === undefined) return undefined;
    assertNoFork(files);
    // The file of that name may be the other clerk's. The last one has both orders.
    return this.#fileOf(hasTwin(entry, files) ? (files.at(-1) ?? entry) : entry);
  }
}

/** The customer, and all who have had a server that the order may bring in. An undo or a merge may bring one back. */
export function scopeOf(...orders: readonly [Order, ...Order[]]): JournalScope {
  const requests = orders.flatMap((order) => [...(order.requests ?? []), order.rehost]);
  const keys = requests.flatMap((request) => request?.servers ?? []).map(({ key }) => key);
  const withSharers = orders.some(({ undo, merge }) => undo !== undefined || merge === true);
  return { customers: [orders[0].customer], mentioning: keys, withSharers };
}
