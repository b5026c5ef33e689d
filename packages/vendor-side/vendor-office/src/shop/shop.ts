import { LicError } from '@lic/interfaces';
import { type Cause, inWords, refusal } from '../causes/cause.ts';
import { Emails } from '../customers/emails.ts';
import { checkInput } from '../input/check-input.ts';
import { erasureIn } from '../journal/journal.ts';
import { ShopToken } from '../lifecycle/shop-token.ts';
import type { Office } from '../office/office.ts';
import { type PlannedOrder, readCustomerState } from '../office/order-change.ts';
import type { OfficeChange } from '../store/office-store.ts';
import { type Arrival, admitOrder } from './arrival.ts';
import { type Decision, decideOrder, waitAfter } from './decide-order.ts';
import { answerForErased } from './erased-customers.ts';
import { reductionOfImport } from './import-reports.ts';
import type { ShopCustomer } from './proposal.ts';
import { type Decider, type IssueOrder, type Lines, Recorder, type ShopSigners } from './recorder.ts';
import { forwarded, Returns } from './returns/returns.ts';
import { SubscriptionNotes } from './returns/subscription-notes.ts';
import { digestOfWaiting, isListed, ShopFiles, type WaitingOrder } from './shop-files.ts';
import { postedSchema, type ShopAnswer, type ShopDeletion, type ShopOrder, shopAuthor } from './shop-order.ts';
import { undecidedReductions } from './shop-periods.ts';
import { UnusableInvoices } from './unusable-invoices.ts';

/** An order that is to be decided. */
interface Task extends Arrival {
  /** The clerk who accepts the stored order. */
  readonly clerk?: Decider | undefined;
  readonly email?: string | undefined;
  /** Whether the clerk has said that the order continues no other customer. */
  readonly isSeparate?: boolean;
}

/** Whom an order comes from. */
interface Sender {
  readonly email?: string | undefined;
  readonly buyer?: string | undefined;
  /** The clerk who has passed the order on to a returning customer. */
  readonly clerk?: Decider | undefined;
}

/** Says that an order belongs to another customer than it names. */
interface Detour {
  readonly continues: string;
}

/** What has become of an order. */
interface Outcome {
  readonly answer: ShopAnswer;
  /** Why the order waits. Only clerks may learn that, since it may describe a customer whom the shop does not know. */
  readonly causes: readonly Cause[];
  /** Whether the journal has got the order with this decision. */
  readonly isNew: boolean;
  /** Whether other orders of the customer wait, or other periods have become reductions. */
  readonly hasOthers: boolean;
}

/** The causes for which one key can't hold a period's items beside the subscription's others. */
const itemConflicts: readonly Cause['code'][] = ['desktopsDiffer', 'periodNeedsMachines', 'periodTakesNoMachines'];

/**
 * Takes a web shop's orders, which may arrive twice or out of order.
 *
 * An order that can't be recorded waits for the order that it builds on, or for a clerk.
 */
export class Shop {
  readonly #office: Office;
  readonly #recorder: Recorder;
  readonly #files: ShopFiles;
  readonly #token: ShopToken;
  readonly #emails: Emails;
  readonly #notes: SubscriptionNotes;
  readonly #returns: Returns;

  /**
   * Gives access to an office's shop orders. Orders for customers who have servers must be signed, so pass the vendor's
   * keys as `{ signers }`, or your own function that issues an order. Without either, those orders wait.
   */
  constructor(office: Office, issue: IssueOrder | ShopSigners = { signers: [] }) {
    this.#office = office;
    this.#recorder = new Recorder(office, issue);
    this.#files = new ShopFiles(office.store);
    this.#token = new ShopToken(office.store);
    this.#emails = new Emails(office.store);
    this.#notes = new SubscriptionNotes(office.store);
    this.#returns = new Returns(office.store);
  }

  /**
   * Generates the shop's token, which replaces the last one immediately. The office keeps only its hash. With
   * `mayReduce`, reductions, ends and refunds of a subscription's periods need no clerk.
   */
  newToken({ mayReduce = false }: { readonly mayReduce?: boolean | undefined } = {}): Promise<string> {
    return this.#token.replace({ mayReduce });
  }

  /**
   * Tests whether this is the shop's token. Only hashes are compared, so timing reveals nothing about it.
   *
   * @throws `ACTIVATION_UNAVAILABLE` after a restore, until there is a new token. Have the shop retry its order.
   */
  isToken(token: string): Promise<boolean> {
    return this.#token.accepts(token);
  }

  /**
   * Records an order, ignores it, or stores it for a clerk. The outcome is durable when the promise resolves.
   *
   * @throws `REQUEST_INVALID`, `REFERENCE_USED`, or `BUSY` if too many orders wait.
   */
  async post(posted: ShopOrder | ShopDeletion): Promise<ShopAnswer> {
    const checked = checkInput(postedSchema, posted, { code: 'REQUEST_INVALID', subject: 'The order' });
    if (checked.type === 'deletion') return this.#noteDeletion(checked);
    // Git has the waiting orders, so the address and the buyer are kept apart from the start.
    const { email, buyer, ...order }: ShopOrder & Sender = checked;
    const answer = await this.#take(order, { email, buyer });
    await new UnusableInvoices(this.#office.store).withdraw(checked);
    return answer;
  }

  /** Lists the waiting orders of one customer or of all, oldest first. With `onDamaged`, it skips damaged ones. */
  waiting(customer?: string, onDamaged?: (error: LicError) => void): Promise<WaitingOrder[]> {
    return this.#files.waiting(customer, onDamaged);
  }

  /** Counts the waiting orders without reading them. */
  countWaiting(): Promise<number> {
    return this.#files.count();
  }

  /**
   * Records a waiting order despite the warnings that {@link waiting} lists for it.
   *
   * A subscription that may be a return needs `as`: the customer whom it continues, or its own name for a new customer.
   *
   * @throws `ORDER_INVALID` if no such order waits, if it has other warnings now, or if it can't be recorded.
   * `OFFICE_CHANGED` if `shown` is given, and is not the digest that the staff's call `orders` has for it now.
   */
  async accept(
    customer: string,
    reference: string,
    {
      shown,
      as: chosen,
      ...clerk
    }: Decider & { readonly shown?: string | undefined; readonly as?: string | undefined } = {},
  ): Promise<ShopAnswer> {
    const result = await this.#change<(Outcome | Detour) & { stored: WaitingOrder }>(customer, async (state) => {
      const named = waitingNamed(state.waiting, customer, reference);
      if (shown !== undefined && shown !== digestOfWaiting(named))
        throw new LicError(
          'OFFICE_CHANGED',
          'The reasons for holding this order have changed since you viewed them. The order is still waiting for review.',
        );
      const isSeparate = chosen === customer;
      if (chosen !== undefined) {
        await this.#returns.choose(named.order, state, chosen);
        if (!isSeparate) return { entries: [], result: { continues: chosen, stored: named } };
      }
      const change = await this.#settle({ order: named.order, stored: named, clerk, isSeparate }, state);
      return { ...change, result: { ...change.result, stored: named } };
    });
    if ('continues' in result) return this.#forward(result.stored.order, result, clerk);
    const { answer, causes, hasOthers, stored } = result;
    if (hasOthers) await this.#retryWaiting(customer);
    if (answer.state !== 'waiting') return answer;
    // The error comes after the change, which would otherwise lose the order's new reasons.
    const isChanged = !causes.every((cause) => isListed(cause, stored));
    throw refusal({ code: 'orderStillWaits', isChanged, sentences: causes.map((cause) => inWords(cause, 'command')) });
  }

  /** Ignores a waiting order, also if the shop repeats it. Throws `ORDER_INVALID` if no such order waits. */
  async dismiss(customer: string, reference: string): Promise<ShopAnswer> {
    await this.#office.store.exclusively(async () => {
      const waiting = waitingNamed(await this.#files.waiting(customer), customer, reference);
      await this.#emails.settle(waiting.order, { isRecorded: false });
      await this.#files.dismiss(waiting);
    }, customer);
    return { state: 'ignored' };
  }

  async #take(order: ShopOrder, sender: Sender): Promise<ShopAnswer> {
    const { email, clerk } = sender;
    const result = await this.#change<Outcome | Detour>(order.customer, async (customer) => {
      const erasure = erasureIn(customer.journal, order.customer);
      if (erasure !== undefined) {
        const answer = answerForErased(order, erasure);
        return { entries: [], result: { answer, causes: [], isNew: false, hasOthers: false } };
      }
      const continues = await this.#continuedBy(order, sender, customer);
      if (continues !== undefined) return { entries: [], result: { continues } };
      return this.#settle({ ...admitOrder(order, customer), email, clerk }, customer);
    });
    if ('continues' in result) return this.#forward(order, result);
    // An order that waits can help others too: an end or a refund may find its reversal waiting.
    if (result.hasOthers) await this.#retryWaiting(order.customer);
    return result.answer;
  }

  /** Notes an order's buyer, and returns the customer whom its subscription continues, if there is one. */
  async #continuedBy(order: ShopOrder, { buyer, email }: Sender, customer: ShopCustomer): Promise<string | undefined> {
    if (buyer !== undefined) await this.#notes.offerBuyer(order.customer, buyer);
    if (customer.files.length > 0) return undefined;
    const note = await this.#notes.get(order.customer);
    if (note === undefined || (await this.#files.isDismissed(order))) return undefined;
    if (note.continues !== undefined || order.type !== 'subscription') return note.continues;
    // An order that is refused must link nothing.
    admitOrder(order, customer);
    return this.#returns.linkIfCertain(customer, { ...order, email });
  }

  /** Passes an order on to the customer whom its subscription continues, and then the subscription's waiting orders. */
  async #forward(order: ShopOrder, { continues }: Detour, clerk?: Decider): Promise<ShopAnswer> {
    const answer = await this.#take(forwarded(order, continues), { clerk });
    await this.#forwardWaiting(order.customer, continues);
    return { ...answer, continues };
  }

  /** An order is removed only once the other customer has it, so an interruption causes a repeat and no loss. */
  async #forwardWaiting(subscription: string, continues: string): Promise<void> {
    for (const { order } of await this.#files.waiting(subscription)) {
      await this.#take(forwarded(order, continues), {});
      await this.#office.store.exclusively(async () => {
        await this.#emails.settle(order, { isRecorded: false });
        await this.#files.remove(order);
      }, subscription);
    }
  }

  /** Notes a deletion. It may end the doubt about a return whose first period has overtaken it. */
  async #noteDeletion({ customer: deleted, buyer, at }: ShopDeletion): Promise<ShopAnswer> {
    const ofBuyer = await this.#office.store.exclusively(async (journal) => {
      if (erasureIn(journal, deleted) !== undefined) return undefined;
      const note = await this.#notes.offerBuyer(deleted, buyer);
      if (note.deletedAt !== at) await this.#notes.set(deleted, { ...note, deletedAt: at });
      return this.#notes.ofBuyer(note);
    }, deleted);
    if (ofBuyer === undefined) return { state: 'ignored' };
    for (const name of ofBuyer.keys()) {
      // The lock waits for a first period that was decided before the deletion, and is not stored yet.
      const continues = await this.#change(name, async (customer) => ({
        entries: [],
        result: (await this.#notes.get(name))?.continues ?? (await this.#returns.linkIfCertain(customer)),
      }));
      if (continues !== undefined) await this.#forwardWaiting(name, continues);
    }
    return { state: 'recorded' };
  }

  /** Reads a customer under the lock, and writes what `work` returns. */
  #change<Result>(name: string, work: (customer: ShopCustomer) => Promise<OfficeChange<Result>>): Promise<Result> {
    return this.#office.store.change(
      async (journal) => {
        const state = await readCustomerState(this.#office, journal, name);
        return work({ ...state, waiting: await this.#files.waiting(name), mayReduce: await this.#token.mayReduce() });
      },
      { customers: [name] },
    );
  }

  /** Decides an order, and returns the change that carries the decision out. */
  async #settle(task: Task, customer: ShopCustomer): Promise<OfficeChange<Outcome>> {
    const { order, stored, clerk } = task;
    const candidates = task.isSeparate === true ? [] : await this.#returns.candidatesFor(order, customer);
    const verdicts = { isDismissed: await this.#files.isDismissed(order), accepted: clerk && stored, candidates };
    const decision = decideOrder(order, customer, verdicts);
    try {
      return await this.#carryOut(decision, task, customer);
    } catch (error) {
      // Only signing shows that the vendor's key is missing, or is the wrong one.
      if (decision.kind !== 'record') throw error;
      return this.#carryOut(waitAfter(error, customer, verdicts), task, customer);
    }
  }

  /** Signs what a decision records. The store then writes the journal's lines, and afterwards the order's documents. */
  async #carryOut(decision: Decision, task: Task, customer: ShopCustomer): Promise<OfficeChange<Outcome>> {
    const { order, clerk: decider = { by: shopAuthor } } = task;
    const lines: Lines =
      decision.kind === 'record' ? await this.#recorder.linesOf(decision.planned, customer, decider) : { entries: [] };
    const hasKey = decision.kind !== 'ignore' && decision.hasKey;
    const key = hasKey
      ? await this.#recorder.keyAfter(lines, { ...decider, name: order.customer, customer })
      : undefined;
    if (decision.kind === 'record') await this.#reportReduction(decision.planned, customer);
    const outcome = outcomeOf(decision, order, customer);
    return {
      ...lines,
      entries: [...lines.entries, ...(key?.entries ?? [])],
      result: { ...outcome, answer: { ...outcome.answer, ...key?.result } },
      afterwards: async () => {
        await lines.afterwards?.();
        await this.#updateDocuments(task, outcome, customer);
      },
    };
  }

  /** The report comes before the journal's lines, because the repeat of a recorded order would not make up for it. */
  async #reportReduction({ order, entry }: PlannedOrder, customer: ShopCustomer): Promise<void> {
    const reason = reductionOfImport(order, customer);
    if (reason === undefined) return;
    const report = { customer: entry.customer, licensee: entry.licensee, reason };
    await new UnusableInvoices(this.#office.store).reportReduction(report);
  }

  /** Brings an order's file and its e-mail address up to date. */
  async #updateDocuments(
    { order, stored, email }: Task,
    { answer: { state }, causes, isNew }: Outcome,
    { files }: ShopCustomer,
  ): Promise<void> {
    // The key of a sale that resumes a cancelled customer must not be mailed to the former buyer.
    const resumes = order.type === 'sale' && files.at(-1)?.holdings.length === 0;
    if (state === 'waiting') {
      await (stored === undefined ? this.#files.add(order, causes) : this.#files.update(stored, causes));
      await (resumes
        ? this.#emails.offerReplacement(order, email)
        : this.#emails.offer(order.customer, email, order.reference));
      return;
    }
    if (stored !== undefined) {
      await this.#emails.settle(order, { isRecorded: state === 'recorded', replaces: resumes && isNew });
      await this.#files.remove(order);
    }
    if (state === 'recorded') await this.#emails.offer(order.customer, email);
  }

  /** Retries a customer's waiting orders, since one may have arrived before the order that it builds on. */
  async #retryWaiting(name: string): Promise<void> {
    let hasRecorded = true;
    while (hasRecorded) hasRecorded = await this.#change(name, (customer) => this.#retryUntilRecorded(customer));
  }

  /** Decides the waiting orders again, and stops at the first that changes the journal. Returns whether one did. */
  async #retryUntilRecorded(customer: ShopCustomer): Promise<OfficeChange<boolean>> {
    const waiting = customer.waiting.map((stored): Task => ({ order: stored.order, stored }));
    // A later arrival may have turned a recorded period into a reduction, which has no file yet.
    const reductions = undecidedReductions(customer)
      .filter(({ reference }) => !waiting.some(({ order }) => order.reference === reference))
      .map((order): Task => ({ order }));
    for (const task of [...waiting, ...reductions]) {
      const change = await this.#settle(task, customer);
      if (change.result.isNew || change.entries.length > 0) return { ...change, result: true };
      await change.afterwards?.();
    }
    return { entries: [], result: false };
  }
}

function waitingNamed(waiting: readonly WaitingOrder[], customer: string, reference: string): WaitingOrder {
  const named = waiting.find(({ order }) => order.reference === reference);
  if (named !== undefined) return named;
  throw refusal({ code: 'noSuchWaitingOrder', customer, reference });
}

function outcomeOf(decision: Decision, order: ShopOrder, customer: ShopCustomer): Outcome {
  const isNew = decision.kind === 'record';
  const reductions = isNew ? decision.reductions : undecidedReductions(customer).map(({ reference }) => reference);
  const undecided = [...customer.waiting.map((one) => one.order.reference), ...reductions];
  const hasOthers = undecided.some((reference) => reference !== order.reference);
  if (decision.kind === 'wait') {
    const { causes } = decision;
    const hasItems = order.type === 'subscription' && order.items !== undefined;
    const itemsDiffer = hasItems && causes.some(({ code }) => itemConflicts.includes(code));
    return { answer: { state: 'waiting', ...(itemsDiffer && { problem: 'itemsDiffer' }) }, causes, isNew, hasOthers };
  }
  // A period is recorded although its reduction waits.
  if (isNew && reductions.includes(order.reference))
    return { answer: { state: 'waiting' }, causes: [{ code: 'periodReduces' }], isNew, hasOthers };
  return { answer: { state: decision.kind === 'ignore' ? 'ignored' : 'recorded' }, causes: [], isNew, hasOthers };
}
