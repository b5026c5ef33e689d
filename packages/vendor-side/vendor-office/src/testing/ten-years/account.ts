import assert from 'node:assert/strict';
import { errorCode } from '@lic/interfaces';
import type { SeededRandom } from '@lic/testkit';
import type { IssuedFile } from '../../office/office.ts';
import { type Answer, IssuedFiles } from './checks/issued-files.ts';
import type { Clerk } from './clerk.ts';
import { graceDaysMax, productNames } from './model/catalog.ts';
import { refunded } from './model/corrections.ts';
import type { Occasion, Sale } from './model/sale.ts';
import { dateOf, grantsAnything, held, type Line, nothingSold, quantityOn, type Sold } from './model/sold.ts';
import { signers, type Vendor } from './vendor.ts';

/** A license may supersede 100 others, so with no more licenses than that every order fits. */
const runningIdsMax = 100;

/** One customer at the vendor's. Each sale goes to the office and to the model. */
export class Account {
  readonly name: string;
  /** What happened, for the message of a failure. */
  readonly trace: string[] = [];
  readonly files: IssuedFiles;
  sold: Sold = nothingSold;
  clerk: Clerk;
  signer = signers[0];
  readonly #vendor: Vendor;
  readonly #random: SeededRandom;
  #references = 0;

  constructor(name: string, vendor: Vendor, random: SeededRandom) {
    this.name = name;
    this.files = new IssuedFiles(random.fork('files'), vendor.tally);
    this.clerk = vendor.clerks[0];
    this.#vendor = vendor;
    this.#random = random;
  }

  occasion(): Occasion {
    const { today, release } = this.#vendor;
    return { sold: this.sold, today, release, reference: `PO-${++this.#references}`, random: this.#random };
  }

  issue(order: Sale['order'], confirmed = false): Promise<IssuedFile> {
    return this.clerk.issue({ ...order, customer: this.name }, { signer: this.signer, confirmed });
  }

  /** Confirms all warnings. Some orders are first tried without that, which must fail exactly if there are any. */
  async confirm(order: Sale['order']): Promise<Answer> {
    const { today, release, tally } = this.#vendor;
    this.trace.push(`${dateOf(today)} catalog ${release}, file ${this.files.sent.length}: ${JSON.stringify(order)}`);
    const triesFirst = this.#random.chance(0.1);
    const first = await this.issue(order, !triesFirst).catch((error: unknown) => {
      if (errorCode(error) !== 'NOT_CONFIRMED') throw error;
      tally.count('refusal for lack of confirmation');
    });
    const { text, plan } = first ?? (await this.issue(order, true));
    assert(plan, 'An order was recorded without confirmation');
    const { concerns = [] } = plan;
    for (const { kind, features = [] } of concerns) this.trace.push(`  confirmed: ${[kind, ...features].join(' ')}`);
    if (triesFirst) assert.equal(first === undefined, concerns.length > 0, 'Warnings and refusal disagree');
    tally.count(concerns.length === 0 && 'order without a warning');
    return { text, concerns };
  }

  async sell(sale: Sale | undefined): Promise<void> {
    if (sale === undefined) return;
    const { today, tally } = this.#vendor;
    const answer = await this.confirm(sale.order);
    const lines = sale.sold.lines.filter(({ renews, last }) => renews || last + graceDaysMax >= today);
    this.sold = held(sale.sold, today).length === 0 ? refunded(sale.sold) : { ...sale.sold, lines };
    if (!grantsAnything(this.sold, today)) await this.#readRevoked();
    this.files.add(answer, { ...sale, sold: this.sold }, today);
    tally.count(
      ...(sale.kinds ?? []),
      sale.isAmbiguous === true && 'ambiguous order',
      sale.order.undo !== undefined && 'undo',
    );
  }

  /** A refusal for too many ids is safe if the customer has that many, and the office has recorded nothing. */
  async checkRefusal(): Promise<void> {
    const ids = this.files.runningIds(this.#vendor.today);
    assert(ids > runningIdsMax, `An order is refused, although only ${ids} licenses have not ended`);
    const recorded = (await this.clerk.directory.journal()).customers.get(this.name)?.licenses ?? [];
    const unknown = recorded.flatMap((entry) => entry.ids).filter((id) => !this.files.hasId(id));
    assert.deepEqual(unknown, [], 'A refused order has left licenses in the journal');
  }

  /** Revokes the current license by hand. */
  async revoke(): Promise<void> {
    const { id } = this.files.sent.at(-1)!.licenses[0]!.license;
    this.trace.push(`${dateOf(this.#vendor.today)} revokes ${id}`);
    await this.clerk.revoke({ customer: this.name, licenses: [id] }, { confirmed: true });
    await this.#readRevoked();
  }

  async #readRevoked(): Promise<void> {
    this.files.revoked = new Set((await this.clerk.revoked()).licenses);
  }

  async listed(filter: { endingDays?: number } = {}) {
    return (await this.clerk.customers(filter)).find(({ customer }) => customer === this.name);
  }

  /** `lic customers` shows what was paid for, and `--ending` shows add-ons that no other one continues. */
  async checkListing(): Promise<void> {
    const { today, tally } = this.#vendor;
    const { lines } = this.sold;
    const isContinued = ({ product, last }: Line): boolean =>
      lines.some((next) => next.product === product && next.first === last + 1);
    const isEnding = lines.some(
      (line) => line.term === line.last && today <= line.last && line.last <= today + 90 && !isContinued(line),
    );
    const listed = await this.listed(isEnding ? { endingDays: 90 } : {});
    assert(listed, 'The list lacks the customer, or an add-on that ends soon');
    tally.count(isEnding && 'add-on listed as ending');
    assert.equal(listed.state === 'cancelled', lines.length === 0, `The customer is listed as ${listed.state}`);
    const current = listed.products.filter(
      ({ from, until }) => from === null && (until === null || until >= dateOf(today)),
    );
    for (const name of productNames) {
      const shown = current.reduce((sum, { product, quantity }) => (product === name ? sum + quantity : sum), 0);
      assert.equal(
        shown,
        quantityOn(
          lines.filter(({ product }) => product === name),
          today,
        ),
        `The list has ${name}=${shown}`,
      );
    }
  }
}
