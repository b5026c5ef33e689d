import { sha256Hex } from '@lic/core';
import { isLicError, LicError } from '@lic/interfaces';
import * as z from 'zod';
import { type Cause, causeOf, inWords, refusal } from '../causes/cause.ts';
import { dateOf, dayOf } from '../input/calendar.ts';
import { checkOrder, type Order } from '../input/order.ts';
import { distinct } from '../issuing/concern.ts';
import { type SaleState, whyEnded } from '../issuing/places/sale.ts';
import { saleIfReadable } from '../lookup/summaries.ts';
import { type Office, scopeOf } from '../office/office.ts';
import { readCustomerState } from '../office/order-change.ts';
import { planSeries } from '../office/order-series.ts';
import { formerSales } from '../sales/former-sales.ts';
import { readSale } from '../sales/sales.ts';
import { folders, readJson, writeJson } from '../store/documents.ts';
import type { ServerRequest } from './listed-request.ts';
import { addressOf, type Registration, rollCall } from './registrations.ts';
import {
  awaitedBy,
  hasEnded,
  isAccepted,
  type Machine,
  machineSchema,
  type WantedServers,
  type Wish,
  wantedServers,
  withMachine,
  withSignOfLife,
} from './wanted-servers.ts';

/** The most machines that are remembered for one key. Those that are replaced, declined or accepted count too. */
export const askingMachinesMax = 12;

const documentSchema = z.object({ customer: z.string(), basis: z.string(), machines: z.array(machineSchema) });

/** The orders of one decision, each for one file. */
type Orders = readonly [Order, ...Order[]];
type Remarks<Remark> = Readonly<Record<'warnings' | 'notes', readonly Remark[]>>;
type RequestRemarks = Remarks<string> & { readonly causes?: Remarks<Cause> | undefined };

const documentOf = (customer: string): string => `${folders.serverRequests}/${customer.toLowerCase()}.json`;

/** What a request was made for. It has the hash of the license key, and then the identity keys by rank. */
const basisOf = ({ key, head }: SaleState): string => [key?.hash, ...head.servers.map((one) => one.key)].join();

/**
 * The requests of machines that want to replace a server, to form a triad in place of a single server, or to get a
 * first license that needs a confirmation. They grant nothing, so they are not in the journal. Only
 * {@link ServerRequests.accept} turns them into orders. A customer's machines make one request together.
 */
export class ServerRequests {
  readonly #office: Office;

  constructor(office: Office) {
    this.#office = office;
  }

  /**
   * Stores a machine's request, and returns the machines that a new triad still lacks. The caller holds the customer's
   * lock. Throws `REGISTRATION_REPLACED`, or `NEEDS_CLERK` once after a clerk has declined the request.
   *
   * @param group The machines of the same list that have registered, and may not ask again.
   */
  async enter(sale: SaleState, own: Wish, group: readonly Registration[] = []): Promise<readonly string[]> {
    const before = await this.#read(sale);
    const others = before.filter(({ identity }) => identity !== own.identity);
    if (before.some((one) => one.isDeclined === true && !others.includes(one))) {
      await this.#write(sale, others);
      throw new LicError('NEEDS_CLERK', 'The vendor declined this request. Contact the vendor before you try again.');
    }
    const at = this.#office.store.now();
    let all = before;
    for (const one of [...group, own]) all = withMachine(all, { ...one, at }, sale);
    if (all !== before) await this.#write(sale, all.slice(-askingMachinesMax));
    // A replacement needs only its own machine.
    if (own.servers.length === sale.head.servers.length) return [];
    return rollCall(
      all.filter(({ isDeclined }) => isDeclined !== true),
      own,
    ).missing;
  }

  /** Notes that a machine of the last file has asked again. The caller holds the customer's lock. */
  async noteAlive(sale: SaleState, identity: string): Promise<void> {
    const before = await this.#read(sale);
    const all = withSignOfLife(before, identity, sale, dayOf(this.#office.store.now()));
    if (all !== before) await this.#write(sale, all);
  }

  /** The addresses of the other machines that have asked, or are expected to, and are not accepted yet. */
  async awaited(sale: SaleState, requester: Wish): Promise<string[]> {
    return awaitedBy(requester, await this.#read(sale), sale, dayOf(this.#office.store.now()));
  }

  /** The requests of one customer or of all, the oldest first. */
  async list(customer?: string): Promise<ServerRequest[]> {
    const { store } = this.#office;
    const requests: ServerRequest[] = [];
    for (const name of await store.list(folders.serverRequests)) {
      if (customer !== undefined && `${folders.serverRequests}/${name}` !== documentOf(customer)) continue;
      const document = await readJson(store, `${folders.serverRequests}/${name}`, documentSchema);
      const sale = document && (await saleIfReadable(store, document.customer));
      const pending = sale && (await this.#pending(sale));
      if (pending !== undefined) requests.push(pending.request);
    }
    return requests.sort((a, b) => a.at.localeCompare(b.at));
  }

  /**
   * Issues the orders of a request, if that is still as it was listed, and returns their files in order.
   *
   * @param issue Records all orders in one change.
   * @throws `OFFICE_CHANGED`, or `ORDER_INVALID` while a new triad lacks a machine.
   */
  accept(customer: string, reference: string, issue: (orders: Orders) => Promise<unknown>): Promise<string[]> {
    const { store } = this.#office;
    return store.exclusively(async () => {
      const { request, orders } = await this.#find(customer, reference);
      if (request.isBlocked === true) throw refusal({ code: 'machinesMissing', names: request.missing ?? [] });
      await issue(orders);
      // With the new basis, a later undo does not bring the decided requests back.
      const sale = await readSale(store, customer);
      await this.#write(sale, await this.#read(sale));
      return sale.history.licenses.slice(-orders.length).map(({ file }) => file);
    }, customer);
  }

  /** Takes a request off the list. Its machines learn that when they next ask. The caller holds the customer's lock. */
  async decline(customer: string, reference: string): Promise<void> {
    const { sale, request } = await this.#find(customer, reference);
    const isMeant = ({ identity }: Machine): boolean => request.servers.some(({ key }) => key === identity);
    const machines = (await this.#read(sale)).map((one) => (isMeant(one) ? { ...one, isDeclined: true } : one));
    await this.#write(sale, machines);
  }

  async #find(customer: string, reference: string) {
    const sale = await readSale(this.#office.store, customer);
    const found = await this.#pending(sale);
    if (found?.request.reference === reference) return { ...found, sale };
    throw new LicError(
      'OFFICE_CHANGED',
      `The request from ${customer} was modified, accepted or declined after you listed it. Nothing was changed. List the requests again.`,
    );
  }

  async #pending(sale: SaleState): Promise<{ request: ServerRequest; orders: Orders } | undefined> {
    const { customer, head } = sale;
    const now = this.#office.store.now();
    const wanted =
      whyEnded(sale, now) === undefined ? wantedServers(await this.#read(sale), sale, dayOf(now)) : undefined;
    if (wanted === undefined) return undefined;
    const { machines, missing, needsAll } = wanted;
    const servers = machines.map(serverOf);
    const isBlocked = needsAll && missing.length > 0;
    const { orders, summary } = needsAll ? newTriadOf(sale, wanted) : replacementsOf(sale, machines);
    const { warnings, notes, causes } = isBlocked ? waitingFor(missing) : await this.#remarksOn(orders);

    // A single order keeps the reference that 0.6.0 has listed for it.
    const old = machines.map(({ rank }) => head.servers[rank - 1]);
    const comparisonKey = orders.length === 1 ? [orders[0], old[0], warnings] : [orders, old, warnings];
    const reference = `servers-${sha256Hex(JSON.stringify(comparisonKey)).slice(0, 16)}`;

    const hints = head.servers.length === 0 ? await this.#secondPools(customer, servers) : [];
    if (!isBlocked && missing.length > 0) hints.push({ code: 'machinesExpected', names: missing });
    const request = {
      at: machines.map(({ at }) => at).sort()[0] ?? now,
      customer,
      reference,
      summary,
      servers,
      ...(missing.length > 0 && { missing: [...missing] }),
      ...(isBlocked && { isBlocked }),
      reasons: [...warnings, ...hints.map((hint) => inWords(hint, 'command')), ...notes],
      ...(causes && { causes: [...causes.warnings, ...hints, ...causes.notes] }),
    };
    return { request, orders };
  }

  /** The warnings and notes of some orders, or why they can't be issued. A fault of the office has no causes. */
  async #remarksOn(orders: Orders): Promise<RequestRemarks> {
    try {
      const journal = await this.#office.store.journal(scopeOf(...orders));
      const state = await readCustomerState(this.#office, journal, orders[0].customer);
      const plans = planSeries(
        orders.map((order) => checkOrder(order)),
        state,
      );
      const warnings = [...new Set(plans.flatMap((plan) => plan.warnings))];
      const ofWarnings = distinct(plans.flatMap(({ concerns = [] }) => concerns.flatMap(({ cause }) => cause ?? [])));
      // `lic license admit` fetches the files of one decision in order, so the clerk need not mind that order.
      const isObvious = ({ code }: Cause): boolean => code === 'earlierFileNeeded' && orders.length > 1;
      const ofNotes = distinct(plans.flatMap(({ causes }) => causes?.notes ?? [])).filter((one) => !isObvious(one));
      const notes = ofNotes.map((cause) => inWords(cause, 'command'));
      return { warnings, notes, causes: { warnings: ofWarnings, notes: ofNotes } };
    } catch (error) {
      if (!isLicError(error)) throw error;
      const refused: Cause = { code: 'requestRefused' };
      const cause = causeOf(error);
      const warnings = [`${inWords(refused, 'command')} ${error.message}`];
      return { warnings, notes: [], causes: cause && { warnings: [refused, cause], notes: [] } };
    }
  }

  /** Tells the clerk which other files of these machines are still valid. */
  async #secondPools(customer: string, servers: ServerRequest['servers']): Promise<Cause[]> {
    const { store } = this.#office;
    const keys = servers.map(({ key }) => key);
    const journal = await store.journal({ customers: [], mentioning: keys }).catch((error: unknown) => {
      // The plan has read the same journals, so the request's reasons name the damage already.
      if (!isLicError(error, 'JOURNAL_INVALID')) throw error;
    });
    if (journal === undefined) return [];
    const running = formerSales(journal, customer, keys).filter(({ lastDay }) => lastDay >= dayOf(store.now()));
    const causes = running.map(({ history, lastDay }): Cause => {
      const until = lastDay === Infinity ? undefined : dateOf(lastDay);
      return { code: 'formerFileServes', customer: history.customer, until };
    });
    return distinct(causes);
  }

  /** Another license key voids all requests, and another server at a rank voids those for that rank. */
  async #read(sale: SaleState): Promise<readonly Machine[]> {
    const document = await readJson(this.#office.store, documentOf(sale.customer), documentSchema);
    if (document === undefined) return [];
    const before = document.basis.split(',');
    const now = basisOf(sale).split(',');
    if (before[0] !== now[0] || before.length !== now.length) return [];
    // An accepted machine stays, so that it can be told if a later one takes its place before it has joined.
    return document.machines.filter(
      (one) => before[one.rank] === now[one.rank] || hasEnded(one) || isAccepted(one, sale),
    );
  }

  #write(sale: SaleState, machines: readonly Machine[]): Promise<void> {
    if (machines.length === 0) return this.#office.store.write(documentOf(sale.customer), undefined);
    // The schema drops the license key and the proof.
    const document = documentSchema.parse({ customer: sale.customer, basis: basisOf(sale), machines });
    return writeJson(this.#office.store, documentOf(sale.customer), document);
  }
}

function serverOf(machine: Machine): ServerRequest['servers'][number] {
  return { address: addressOf(machine), key: machine.identity, hostId: machine.hostId };
}

function waitingFor(missing: readonly string[]): RequestRemarks {
  const cause: Cause = { code: 'machinesMissing', names: missing };
  return { warnings: [inWords(cause, 'command')], notes: [], causes: { warnings: [cause], notes: [] } };
}

interface Decision {
  readonly orders: Orders;
  readonly summary: string;
}

/** The first license of a sale, or the triad that follows a single server. */
function newTriadOf({ customer, head }: SaleState, { machines, missing }: WantedServers): Decision {
  const orders: Orders = [{ customer, requests: [{ licRequest: 1, servers: machines.map(serverOf) }] }];
  const count = machines.length + missing.length;
  const [single] = head.servers;
  if (single !== undefined)
    return { orders, summary: `${count} servers replace the single server at ${single.address}` };
  return {
    orders,
    summary: `${count === 1 ? 'a server requests' : `${count} servers request`} the first license of this sale`,
  };
}

/** One order for each replaced server, since a running triad exchanges one at a time, or one for a wholly new triad. */
function replacementsOf({ customer, head }: SaleState, machines: readonly Machine[]): Decision {
  const pairs = machines.flatMap((machine) =>
    head.servers
      .filter(({ rank }) => rank === machine.rank)
      .map((old) => ({ old, server: { ...serverOf(machine), name: old.name } })),
  );
  const replaced = pairs.map(({ old }) => `${old.name} at ${old.address}`).join(' and ');
  if (pairs.length > 1 && pairs.length === head.servers.length) {
    const servers = pairs.toSorted((a, b) => a.old.rank - b.old.rank).map(({ server }) => server);
    const summary = `a new triad replaces all ${servers.length} servers`;
    return { orders: [{ customer, requests: [{ licRequest: 1, servers }] }], summary };
  }
  const [first, ...more] = pairs.map(
    ({ server }): Order => ({ customer, rehost: { licRequest: 1, servers: [server] } }),
  );
  if (first === undefined) throw new LicError('INTERNAL', 'The server request lists no machines.');
  const subject = more.length === 0 ? 'a new machine replaces' : `${pairs.length} new machines replace`;
  return { orders: [first, ...more], summary: `${subject} ${replaced}` };
}
