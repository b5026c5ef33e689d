import { appendFile, cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import {
  addLicenses,
  describeTimeline,
  ed25519Scheme,
  type License,
  parseLicense,
  seatTimelines,
  splitLicenses,
} from '@lic/core';
import { combineLicenses } from '@lic/core/internal';
import type { Runtime } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect } from 'vitest';
import { copyName, customerJournal, editionsJournal } from '../directory/layout.ts';
import type { Order } from '../input/order.ts';
import type { LicenseRequest } from '../input/request.ts';
import { type IssuedFile, type IssueOptions, Office } from '../office/office.ts';
import type { OfficeStore } from '../store/office-store.ts';
import { withLockCheck } from './lock-check.ts';

/** The same key pair in every run. */
export const keyPairOf = (name: string) => ed25519Scheme.generate(seededRandom(name).bytes(32));

export const vendorKey = await keyPairOf('vendor');

export const compare = { name: 'compare', version: '12.0' };
const borrow = { longestSeconds: 604_800, countMax: 5 };

/** The features of each product. */
export const products = {
  studio: [{ ...compare, borrow }],
  compare: [compare],
  graceful: [{ name: 'merge', version: '1', graceDays: 14, overdraft: 2 }],
  named: [{ name: 'design', version: '1', graceDays: 14, named: { changesMax: 3, per: 'month' } }],
  suite: [{ name: 'suite', version: '1', suite: [{ name: 'view', version: '1' }] }],
  tokens: [{ name: 'tokens', version: '1', count: 10, tokens: [{ name: 'mesh', version: '1', tokens: 3 }] }],
  site: [{ name: 'print', version: '1', count: 'uncounted' }],
  monthly: [{ name: 'render', version: '1', count: 100, metered: 'month' }],
  stock: [{ name: 'export', version: '1', count: 100, metered: 'once' }],
};

/** The request of a new machine. */
export async function machine(number: number, name?: string): Promise<LicenseRequest> {
  return requestOf(number, (await ed25519Scheme.generate()).publicKey, name);
}

function requestOf(number: number, key: string, name?: string): LicenseRequest {
  const hostId = `host:m${String(number).repeat(16)}`;
  return { licRequest: 1, servers: [{ name, address: `tls://lic${number}.example.com:7411`, key, hostId }] };
}

const fixedMachine = async (number: number) => requestOf(number, (await keyPairOf(`lic${number}`)).publicKey);

/** Their keys are fixed, because an entry's hash decides which side of a fork is newer. */
export const machines = await Promise.all([fixedMachine(1), fixedMachine(2), fixedMachine(3)]);

/** Matches an error by its code and a part of its message. */
export const refusal = (code: string, text: string) => ({ code, message: expect.stringContaining(text) as string });

export const licensesIn = ({ text }: Pick<IssuedFile, 'text'>): License[] =>
  splitLicenses(text).map((one) => parseLicense(one));

/** Opens an office whose store checks the customers' locks. */
export function checkedOffice(...args: ConstructorParameters<typeof Office>): Office {
  const office = new Office(...args);
  withLockCheck(office.store);
  return office;
}

export interface SampleOptions {
  readonly isMigrated?: boolean;
  readonly seed?: number | undefined;
  /** Opens an empty store for the office. The directory then has only the secret. */
  readonly openStore?: ((runtime: Runtime) => OfficeStore | Promise<OfficeStore>) | undefined;
}

/** An office with a settable date, and the triad of its customer `acme`. */
export class SampleOffice implements AsyncDisposable {
  today = '2026-01-11';
  /** The time of day in UTC. */
  time = '09:00:00';
  /** The active licenses at the customer's. */
  loaded: readonly License[] = [];
  readonly directory: TemporaryDirectory;
  office: Office;

  private constructor(directory: TemporaryDirectory) {
    this.directory = directory;
    this.office = checkedOffice(directory.path, { runtime: { ...runtime, now: () => this.nowMs } });
  }

  /** A seed determines the office's secret, nonces and ids. Without one, each office has its own. */
  static async make({ isMigrated = true, seed, openStore }: SampleOptions = {}): Promise<SampleOffice> {
    const sample = new SampleOffice(await TemporaryDirectory.make());
    if (openStore !== undefined) {
      const store = withLockCheck(await openStore(sample.office.store.runtime));
      sample.office = await Office.create(store, { vendor: 'vendor', secret: sample.office.secretPath });
    }
    if (seed !== undefined) {
      // The runtime's randomness also names temporary files, whose number depends on the file system's clock.
      const random = seededRandom(seed);
      sample.office.store.randomHex = (bytes) => Buffer.from(random.bytes(bytes)).toString('hex');
    }
    await sample.sell(products);
    if (isMigrated) await sample.office.migrate();
    return sample;
  }

  journalPath(customer = 'acme'): string {
    return this.directory.at(customerJournal(customer));
  }

  get nowMs(): number {
    return Date.parse(`${this.today}T${this.time}Z`);
  }

  /** Writes the catalog. */
  sell(features: Readonly<Record<string, readonly object[]>>, settings: object = {}): Promise<void> {
    const entries = Object.entries(features).map(([name, list]) => [name, { features: list }] as const);
    const catalog = { vendor: 'vendor', ...settings, products: Object.fromEntries(entries) };
    const { store } = this.office;
    if (store.name !== this.directory.path) return store.write('catalog.yaml', JSON.stringify(catalog));
    return writeFile(this.directory.at('catalog.yaml'), JSON.stringify(catalog));
  }

  issue(order: Partial<Order>, options: Partial<IssueOptions> = {}): Promise<IssuedFile> {
    return this.office.issue({ customer: 'acme', ...order }, { signer: vendorKey.privateKeyPem, ...options });
  }

  first(
    quantities: Order['products'],
    order: Partial<Order> = {},
    options: Partial<IssueOptions> = {},
  ): Promise<IssuedFile> {
    return this.issue({ requests: machines, products: quantities, for: '1y', ...order }, options);
  }

  /** The warnings of an order, each on a line that begins with its kind. */
  async concerns(order: Partial<Order>): Promise<string> {
    const { concerns = [] } = await this.office.plan({ customer: 'acme', ...order });
    return concerns.map(({ kind, message }) => `${kind}: ${message}`).join('\n');
  }

  /** Merges another office's orders for `acme` as git does: of two files with one name, ours stays. */
  async pull(other: SampleOffice): Promise<void> {
    await cp(other.directory.at('licenses'), this.directory.at('licenses'), { recursive: true, force: false });
    await mkdir(dirname(this.journalPath()), { recursive: true });
    for (const file of [editionsJournal, customerJournal('acme')])
      await appendFile(this.directory.at(file), await readFile(other.directory.at(file)));
  }

  /** Makes only the working files count, as in an office that the previous release has written. */
  dropAcknowledgedCopy(): Promise<void> {
    return rm(this.directory.at(copyName), { recursive: true, force: true });
  }

  /** Leaves only the fields in the journal that 0.3.0 wrote. */
  async dropNewerFields(): Promise<void> {
    const path = this.journalPath();
    await writeFile(
      path,
      (await readFile(path, 'utf8')).replaceAll(/"(?:follows|signed)":\[.*?],|"order":"\w+",/g, ''),
    );
    await this.dropAcknowledgedCopy();
  }

  /** Adds a file as `lic license add` does, and describes the timeline of each feature. */
  load(file: IssuedFile): Record<string, string> {
    this.loaded = addLicenses(this.loaded, licensesIn(file), this.nowMs).licenses;
    combineLicenses(this.loaded);
    return Object.fromEntries(
      seatTimelines(this.loaded, this.nowMs).map((one) => [one.feature, describeTimeline(one)]),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.office.store.close();
    await this.directory[Symbol.asyncDispose]();
  }
}
