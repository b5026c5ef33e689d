import assert from 'node:assert/strict';
import { errorMessage } from '@lic/interfaces';
import type { SeededRandom } from '@lic/testkit';
import { causeOf } from '../../causes/cause.ts';
import { Account } from './account.ts';
import type { CheckedFile } from './checks/issued-files.ts';
import { isCorrection } from './checks/sent-file.ts';
import { type Product, termsOf } from './model/catalog.ts';
import { merging, reduction, swap, undoing } from './model/corrections.ts';
import { maintenanceRenewal } from './model/renewals.ts';
import type { Sale } from './model/sale.ts';
import { dateOf, grantsAnything, held, maintenanceEnds, subscriptionEnd } from './model/sold.ts';
import { Site } from './site.ts';
import { signers, type Vendor } from './vendor.ts';
import { anyAddOn, anyFirstSale, anyRenewal, anyUpdate, type Habits } from './wishes.ts';

const serverNames = ['primary', 'secondary-1', 'secondary-2'];
/** The days from an end until its renewal; negative if that is early. */
const delays = [-200, -60, -30, -10, 0, 60, 200, 450];
/** The most licenses that a new license of an add-on with its own dates may supersede. */
const addOnIdsMax = 95;

interface CustomerOptions {
  readonly vendor: Vendor;
  readonly random: SeededRandom;
  readonly habits: Habits;
  readonly onRefusal?: ((customer: string) => void) | undefined;
}

/** One customer's random orders, month by month. */
export class Customer {
  readonly #vendor: Vendor;
  readonly #random: SeededRandom;
  readonly #habits: Habits;
  readonly #account: Account;
  readonly #onRefusal: CustomerOptions['onRefusal'];
  #isRefused = false;
  #site: Site | undefined;
  #renewalDelay: number;
  #maintenanceDelay: number;

  constructor(name: string, { vendor, random, habits, onRefusal }: CustomerOptions) {
    this.#onRefusal = onRefusal;
    this.#vendor = vendor;
    this.#random = random;
    this.#habits = habits;
    this.#account = new Account(name, vendor, random);
    this.#renewalDelay = random.pick(delays);
    this.#maintenanceDelay = random.pick(delays);
    this.trace.push(JSON.stringify(habits));
  }

  get trace(): string[] {
    return this.#account.trace;
  }

  /** A refused order may be one step of several, such as the merge of a fork, so the history can't go on after it. */
  async playMonth(): Promise<void> {
    if (this.#isRefused) return;
    try {
      await this.#orderAndWork();
    } catch (error) {
      if (this.#onRefusal === undefined || causeOf(error)?.code !== 'tooManyDates') throw error;
      await this.#account.checkRefusal();
      this.#isRefused = true;
      this.#onRefusal(this.#account.name);
    }
  }

  async #orderAndWork(): Promise<void> {
    const [random, account] = [this.#random, this.#account];
    const { today, clerks } = this.#vendor;
    account.clerk = random.pick(clerks);
    if (this.#site === undefined) return this.#begin();
    const site = this.#site;
    site.advance(today);
    await this.#renewWhatIsDue();
    if (grantsAnything(account.sold, today)) {
      if (random.chance(this.#habits.addOnChance)) await this.#sellAddOn();
      if (random.chance(this.#habits.eventChance)) await random.pick(this.#rareEvents(site))();
    } else if (held(account.sold, today).length === 0 && random.chance(0.3)) await this.#comeBack();
    if (random.chance(0.1)) await account.checkListing();
    const { sent } = account.files;
    if (site.newest !== sent.at(-1) && random.chance(0.7)) {
      this.#load(site, random.chance(0.8) ? sent.at(-1)! : random.pick(sent.slice(site.newest.number)));
    } else if (random.chance(0.05)) {
      // Files before a correction are wrong.
      this.#load(site, random.pick(sent.slice(Math.max(0, sent.findLastIndex(isCorrection))).slice(-20)));
    } else if (random.chance(0.1)) site.work();
  }

  #rareEvents(site: Site): (() => Promise<unknown>)[] {
    const [random, account] = [this.#random, this.#account];
    const reduce = () => reduction(account.occasion(), this.#vendor.today + random.pick([0, 20, 100]));
    const update = () => anyUpdate(account.occasion());
    const renew = () => anyRenewal(account.occasion(), this.#habits);
    return [
      () => this.#rehost(site),
      () => random.pick([() => this.#rekey(), () => this.#reuseReference()])(),
      () => account.sell(update()),
      () => account.sell(update()),
      () => account.sell(reduce()),
      () => account.sell(swap(account.occasion())),
      () => this.#fork(),
      () => this.#undoAddOn(),
      () => this.#sellAndUndo(random.pick([renew, renew, update, reduce])()),
      () => (this.#habits.refunds && random.chance(0.5) ? this.#refund() : this.#reissue()),
    ];
  }

  /** A cancellation's file is not sent. */
  #load(site: Site, file: CheckedFile): void {
    if (file.grants.length === 0) return;
    this.trace.push(`${dateOf(this.#vendor.today)} loads file ${file.number}`);
    site.load(file);
    site.work();
  }

  async #begin(): Promise<void> {
    const account = this.#account;
    const { order, sold } = anyFirstSale(account.occasion(), this.#habits);
    const requests = await Promise.all(serverNames.map((name) => this.#vendor.machineAt(name)));
    await account.sell({ order: { ...order, requests }, sold });
    this.#site = new Site(account.files.sent, this.#random.fork('site'));
    this.#site.work();
    if (this.#habits.refunds && this.#random.chance(0.1))
      await account.sell({ ...undoing(account.occasion(), `${order.reference}`), kinds: ['undo of a first order'] });
  }

  async #renewWhatIsDue(): Promise<void> {
    const [random, account, { today }] = [this.#random, this.#account, this.#vendor];
    if (today >= (subscriptionEnd(account.sold) ?? Infinity) + this.#renewalDelay) {
      await account.sell(anyRenewal(account.occasion(), this.#habits));
      this.#renewalDelay = random.pick(delays);
    }
    if (today >= Math.min(...maintenanceEnds(account.sold.lines)) + this.#maintenanceDelay) {
      await account.sell(maintenanceRenewal(account.occasion()));
      this.#maintenanceDelay = random.pick(delays);
    }
  }

  #commonAddOn(products: readonly Product[] = ['studio']): Sale {
    return anyAddOn(this.#account.occasion(), { ...this.#habits, products, terms: ['common'] });
  }

  /** An add-on with its own term may not fit beside many others. Then the common end date must be accepted. */
  async #sellAddOn(): Promise<void> {
    const account = this.#account;
    const products = [this.#random.pick(this.#habits.products)];
    try {
      await account.sell(anyAddOn(account.occasion(), { ...this.#habits, products }));
    } catch (error) {
      if (!errorMessage(error).includes('the common end date') || !this.#isNearLimitsOfFile()) throw error;
      await account.sell(this.#commonAddOn(products));
    }
  }

  /** Whether the customer can have reached one of the "Limits of a file" in docs/reference/vendor-office.md. */
  #isNearLimitsOfFile(): boolean {
    const { files, sold } = this.#account;
    // Named seats are signed anew for each end date, so add-ons that have ended still take up ids.
    const named = files.sent.flatMap((file) => file.sold.lines.filter((line) => termsOf(line)[0]?.named));
    const dated = [...sold.lines, ...named].filter(({ term }) => typeof term === 'number');
    // After a reduction, rented seats may inherit the ids of many permanent licenses, which never expire.
    const rented = files.sent.at(-1)!.licenses.filter(({ last }) => last < Infinity);
    const hasFullList = rented.some(({ supersedes }) => supersedes.size >= addOnIdsMax);
    return hasFullList || new Set(dated.map((one) => one.reference)).size >= 20;
  }

  /** A triad exchanges one server at a time, so the customer loads the file immediately. Another rehost may follow. */
  async #rehost(site: Site): Promise<void> {
    const account = this.#account;
    const replaces = this.#random.pick(serverNames);
    const taken = await this.#vendor.machineAt(serverNames.find((name) => name !== replaces)!.toUpperCase());
    await assert.rejects(account.issue({ rehost: taken, replaces }), /same address/, 'Two servers got one address');
    await account.sell({ order: { rehost: await this.#vendor.machineAt(replaces) }, sold: account.sold });
    this.#load(site, account.files.sent.at(-1)!);
    if (this.#random.chance(0.25)) await this.#rehost(site);
  }

  #rekey(): Promise<void> {
    const account = this.#account;
    account.signer = account.signer === signers[0] ? signers[1] : signers[0];
    return account.sell({ order: { rekey: true }, sold: account.sold });
  }

  async #reuseReference(): Promise<void> {
    const [account, sale] = [this.#account, this.#commonAddOn()];
    await account.sell(sale);
    assert.equal((await account.issue(sale.order)).plan, undefined);
    const other = { renew: '1y', reference: sale.order.reference };
    await assert.rejects(
      account.issue(other),
      { code: 'REFERENCE_USED' },
      'An order with a used reference has vanished',
    );
  }

  /** Each clerk sells something before pulling. Only one of them sends the file. */
  async #fork(): Promise<void> {
    const [random, account, { clerks }] = [this.#random, this.#account, this.#vendor];
    this.#vendor.pull();
    const unsent = this.#commonAddOn();
    const answer = await account.confirm(unsent.order);
    account.clerk = account.clerk === clerks[0] ? clerks[1] : clerks[0];
    if (random.chance(0.5)) await this.#sellAddOn();
    const renewal = random.chance(0.5) ? anyRenewal(account.occasion(), this.#habits) : undefined;
    await (renewal ? account.sell(renewal) : this.#sellAddOn());
    account.files.addUnsent(answer);
    this.#vendor.pull();
    account.clerk = random.pick(clerks);
    assert(
      (await account.listed())?.fork?.includes(`${unsent.order.reference}`),
      "One clerk's order is silently missing",
    );
    await assert.rejects(account.issue({ renew: '1y' }, true), { code: 'OFFICE_FORKED' });
    await account.sell(merging(account.occasion(), unsent, renewal));
  }

  /** Takes back an add-on that other orders may have followed. */
  async #undoAddOn(): Promise<void> {
    const [account, sale] = [this.#account, this.#commonAddOn(['studio', 'viewer', 'farm'])];
    await account.sell(sale);
    if (this.#random.chance(0.5)) await this.#sellAddOn();
    await account.sell(undoing(account.occasion(), `${sale.order.reference}`));
  }

  async #sellAndUndo(sale: Sale | undefined): Promise<void> {
    if (sale === undefined) return;
    const { sold } = this.#account;
    await this.#account.sell(sale);
    await this.#account.sell({ order: { undo: sale.order.reference }, sold });
  }

  /** The clerk may have revoked the license first, or may cancel the wrong customer. */
  async #refund(): Promise<void> {
    const { reference, sold, random } = this.#account.occasion();
    const sale: Sale = { order: { reference, cancel: true }, sold: { ...sold, lines: [] }, kinds: ['cancellation'] };
    if (random.chance(0.3)) await this.#account.revoke();
    await (random.chance(0.3) ? this.#sellAndUndo(sale) : this.#account.sell(sale));
  }

  async #comeBack(): Promise<void> {
    const at = this.#account.occasion();
    const isRefunded = at.sold.lines.length === 0;
    const sale = isRefunded && at.random.chance(0.6) ? anyFirstSale(at, this.#habits) : this.#commonAddOn();
    await this.#account.sell({ ...sale, kinds: [isRefunded && 'purchase after a refund'] });
  }

  /** The office can't know whether a revoked license has leaked or was refunded. */
  async #reissue(): Promise<void> {
    const account = this.#account;
    await account.revoke();
    const sale = this.#random.pick([
      { order: { reissue: true }, sold: account.sold },
      { ...this.#commonAddOn(), isAmbiguous: true },
    ]);
    await account.sell({ ...sale, kinds: ['order after a revocation'] });
  }
}
