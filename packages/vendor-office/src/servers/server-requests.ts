import { type LicenseServer, sha256Hex } from '@lic/core';
import { isLicError, LicError } from '@lic/interfaces';
import * as z from 'zod';
import { type Cause, causeOf, inWords } from '../causes/cause.ts';
import { dateOf, dayOf } from '../input/calendar.ts';
import type { Order } from '../input/order.ts';
import { distinct } from '../issuing/concern.ts';
import { saleIfReadable } from '../lookup/summaries.ts';
import type { Office } from '../office/office.ts';
import { formerSales } from '../sales/former-sales.ts';
import { type SaleState, whyEnded } from '../sales/sale.ts';
import { readSale } from '../sales/sales.ts';
import { folders, readJson, writeJson } from '../store/documents.ts';
import { addressOf, type Registration, registrationSchema, rollCall, withRegistration } from './registrations.ts';

/** The most machines that are remembered for one key. Each one costs a plan whenever a clerk lists the requests. */
export const askingMachinesMax = 12;

const machineSchema = registrationSchema.extend({ at: z.string(), isDeclined: z.boolean().optional() });
const documentSchema = z.object({ customer: z.string(), basis: z.string(), machines: z.array(machineSchema) });
const serverSchema = z.object({ address: z.string(), key: z.string(), hostId: z.string().optional() });

export const serverRequestSchema = z.object({
  at: z.string(),
  customer: z.string(),
  reference: z.string().describe('It changes with the servers and the warnings.'),
  summary: z.string(),
  servers: z.array(serverSchema).describe('The machines that ask, with their identity keys.'),
  reasons: z.array(z.string()).describe("The order's warnings and notes, or why it can't be issued."),
  causes: z
    .array(z.looseObject({ code: z.string() }))
    .optional()
    .describe('The reasons as values with a code.'),
});

/** A request for other servers, as a clerk sees it. */
export type ServerRequest = Omit<z.infer<typeof serverRequestSchema>, 'causes'> & {
  readonly causes?: readonly Cause[];
};
type Machine = z.infer<typeof machineSchema>;
type Remarks<Remark> = Readonly<Record<'warnings' | 'notes', readonly Remark[]>>;

const documentOf = (customer: string): string => `${folders.serverRequests}/${customer.toLowerCase()}.json`;

/** What a request was made for. Another key or other servers void it, and a machine that still waits asks again. */
const basisOf = ({ key, head }: SaleState): string => [key?.hash, ...head.servers.map((one) => one.key)].join();

/**
 * The requests of machines that want to replace a server, to form a triad in place of a single server, or to get a
 * first license that needs a confirmation. They grant nothing, so they are not in the journal. Only
 * {@link ServerRequests.accept} turns one into an order.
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
  async enter(sale: SaleState, own: Registration, group: readonly Registration[] = []): Promise<readonly string[]> {
    const before = await this.#read(sale);
    const others = before.filter(({ identity }) => identity !== own.identity);
    if (before.some((one) => one.isDeclined === true && !others.includes(one))) {
      await this.#write(sale, others);
      throw new LicError('NEEDS_CLERK', 'The vendor has declined this request. Ask the vendor before you repeat it.');
    }
    const at = this.#office.store.now();
    let all = before;
    for (const one of [...group, own]) all = withRegistration(all, { ...one, at });
    if (all !== before) await this.#write(sale, all.slice(-askingMachinesMax));
    return groupOf(own, all, sale).missing;
  }

  /** The complete requests of one customer or of all, the oldest first. */
  async list(customer?: string): Promise<ServerRequest[]> {
    const { store } = this.#office;
    const requests: ServerRequest[] = [];
    for (const name of await store.list(folders.serverRequests)) {
      if (customer !== undefined && `${folders.serverRequests}/${name}` !== documentOf(customer)) continue;
      const document = await readJson(store, `${folders.serverRequests}/${name}`, documentSchema);
      const sale = document && (await saleIfReadable(store, document.customer));
      if (sale !== undefined) requests.push(...(await this.#pending(sale)).map(({ request }) => request));
    }
    return requests.sort((a, b) => a.at.localeCompare(b.at));
  }

  /** Issues the order of a request, if that is still as it was listed. Throws `OFFICE_CHANGED` otherwise. */
  accept<Result>(customer: string, reference: string, issue: (order: Order) => Promise<Result>): Promise<Result> {
    return this.#office.store.exclusively(async () => {
      const result = await issue((await this.#find(customer, reference)).order);
      await this.#office.store.write(documentOf(customer), undefined);
      return result;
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
    const found = (await this.#pending(sale)).find(({ request }) => request.reference === reference);
    if (found !== undefined) return { ...found, sale };
    throw new LicError(
      'OFFICE_CHANGED',
      `This request of ${customer} has changed since it was listed, or was decided. Nothing was done. List the requests again.`,
    );
  }

  async #pending(sale: SaleState): Promise<{ request: ServerRequest; order: Order }[]> {
    const { customer, head } = sale;
    const machines = whyEnded(sale, this.#office.store.now()) === undefined ? await this.#read(sale) : [];
    const pending = [];
    for (const one of machines.filter(({ replacedBy, isDeclined }) => (replacedBy ?? isDeclined) === undefined)) {
      const { present, missing } = groupOf(one, machines, sale);
      // A sale that has no servers yet replaces none.
      const old = head.servers[one.rank - 1];
      const isUnknownRank = old === undefined && head.servers.length > 0;
      // The first machine of a new triad stands for all three.
      if (missing.length > 0 || present[0] !== one || isUnknownRank) continue;
      const servers = present.map((each) => ({ address: addressOf(each), key: each.identity, hostId: each.hostId }));
      const { order, summary } = orderFor(customer, servers, old);
      const { warnings, notes, causes } = await this.#remarksOn(order);
      const reference = `servers-${sha256Hex(JSON.stringify([order, old, warnings])).slice(0, 16)}`;
      const pools = old === undefined ? await this.#secondPools(customer, servers) : [];
      const reasons = [...warnings, ...pools.map((pool) => inWords(pool, 'command')), ...notes];
      const allCauses = causes && { causes: [...causes.warnings, ...pools, ...causes.notes] };
      const request = { at: one.at, customer, reference, summary, servers, reasons, ...allCauses };
      pending.push({ request, order });
    }
    return pending;
  }

  /** An order's warnings and notes, or why it can't be issued. A fault of the office has no causes. */
  async #remarksOn(order: Order): Promise<Remarks<string> & { readonly causes?: Remarks<Cause> | undefined }> {
    try {
      const { warnings, notes, concerns = [], causes } = await this.#office.plan(order);
      const ofWarnings = concerns.flatMap(({ cause }) => cause ?? []);
      return { warnings, notes, causes: { warnings: ofWarnings, notes: causes?.notes ?? [] } };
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

  async #read(sale: SaleState): Promise<readonly Machine[]> {
    const document = await readJson(this.#office.store, documentOf(sale.customer), documentSchema);
    return document?.basis === basisOf(sale) ? document.machines : [];
  }

  #write(sale: SaleState, machines: readonly Machine[]): Promise<void> {
    // The schema drops the license key and the proof.
    const document = documentSchema.parse({ customer: sale.customer, basis: basisOf(sale), machines });
    return writeJson(this.#office.store, documentOf(sale.customer), document);
  }
}

/** A replacement needs only its own machine, and a new triad all of its list. */
function groupOf(own: Registration, all: readonly Machine[], { head }: SaleState) {
  if (own.servers.length === head.servers.length) return { present: [own], missing: [] };
  const standing = all.filter(({ isDeclined }) => isDeclined !== true);
  return rollCall(standing, own);
}

function orderFor(customer: string, servers: ServerRequest['servers'], old: LicenseServer | undefined) {
  if (old === undefined) {
    const order: Order = { customer, requests: [{ licRequest: 1, servers }] };
    const machines = servers.length === 1 ? 'a server asks' : `${servers.length} servers ask`;
    return { order, summary: `${machines} for the first license of this sale` };
  }
  const { name, address } = old;
  if (servers.length > 1) {
    const order: Order = { customer, requests: [{ licRequest: 1, servers }] };
    return { order, summary: `${servers.length} servers replace the single server at ${address}` };
  }
  const order: Order = { customer, rehost: { licRequest: 1, servers: servers.map((one) => ({ ...one, name })) } };
  return { order, summary: `a new machine replaces ${name} at ${address}` };
}
