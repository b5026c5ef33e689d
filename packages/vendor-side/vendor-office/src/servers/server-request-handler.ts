import { keyIdOf, type LicenseSigner, sha256Hex } from '@lic/core';
import { isLicError, LicError } from '@lic/interfaces';
import { dayOf } from '../input/calendar.ts';
import { detourText } from '../issuing/detours.ts';
import { type Sale, type SaleState, signedMoveOf } from '../issuing/places/sale.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { readIssued } from '../office/order-change.ts';
import type { Activations } from '../sales/activations.ts';
import { needsConfirmation } from '../sales/first-file.ts';
import { formerSales, hasTakenOver, lapsesOf } from '../sales/former-sales.ts';
import { readSale } from '../sales/sales.ts';
import { folders } from '../store/documents.ts';
import type { OfficeStore } from '../store/office-store.ts';
import { checkProof, type ServerAnswer, type ServerBody } from './messages.ts';
import { names, nextFile, type RequestingServer, serverSets } from './next-file.ts';
import { addressOf, type Registration, RegistrationFile, rollCall, withRegistration } from './registrations.ts';
import { departureOf, ReplacedServers } from './replaced-servers.ts';
import { ServerRequests } from './server-requests.ts';

/** How far the time of a pull may be from the service's clock. It limits how long a recorded request works. */
export const pullAgeMsMax = 3_600_000;

/** The document that names a customer's first file ever, whose servers may open without waiting. */
const firstFileMark = (customer: string): string => `${folders.firstFiles}/${customer.toLowerCase()}`;

const saleEnded = () => new LicError('SALE_ENDED', 'This license has expired, or was cancelled. Contact the vendor.');

const notNamed = () =>
  new LicError('NEEDS_CLERK', "The vendor's latest license does not list this server. Contact the vendor.");

const listOf = ({ servers }: LicenseEntry) => servers.map(({ address, key }) => ({ address, key }));

const waitingFor = (missing: readonly string[]): string =>
  `This server is registered. Waiting for ${missing.join(', ')}.`;

const withVendor =
  'The request was sent. Waiting for the vendor to accept it. You can interrupt this command and rerun it later.';

/** Answers the requests of `lic setup` and `lic license pull`. */
export class ServerRequestHandler {
  readonly #activations: Activations;
  readonly #store: OfficeStore;

  constructor(activations: Activations) {
    this.#activations = activations;
    this.#store = activations.office.store;
  }

  /** Tells a machine what it needs for its checks. Throws as `Activations.find` does, or `SALE_ENDED`. */
  async sale({ key }: ServerBody<'sale'>): Promise<ServerAnswer<'sale'>> {
    const { vendor, servers, customer } = await this.#find(key);
    const moveId = signedMoveOf(await readSale(this.#store, customer));
    const identities = servers.map((server) => server.key);
    const isIssued = servers.length > 0;
    const list = isIssued ? servers.map(({ address }) => address) : await this.#registeredList(key);
    const nowMs = this.#store.runtime.now();
    return { vendor, nowMs, isIssued, servers: list ?? [], identities, ...(moveId !== undefined && { moveId }) };
  }

  /**
   * Registers a machine. The last machine of a list issues the license, and from then on only its servers get it. If
   * that license needs a confirmation, the machines wait as a request for a clerk.
   *
   * @throws `REQUEST_INVALID`, `REGISTRATION_REPLACED`, `NEEDS_CLERK`, and as {@link sale} does.
   */
  async register(body: ServerBody<'register'>): Promise<ServerAnswer<'register'>> {
    const sale = await this.#find(body.key);
    await checkProof('register', body);
    const { customer } = sale;
    const message =
      sale.servers.length > 0 ? undefined : await this.#store.exclusively(() => this.#enter(body), customer);
    if (message !== undefined) return { message };
    return this.issued(customer, body.identity);
  }

  /**
   * Keeps a machine's request to replace a server for a clerk, and answers with the license once that names the machine.
   *
   * @throws As {@link register} does. `NEEDS_CLERK` says that a clerk has declined the request.
   */
  async replace(body: ServerBody<'replace'>): Promise<ServerAnswer<'replace'>> {
    const { customer } = await this.#find(body.key);
    await checkProof('replace', body);
    const { sale, message } = await this.#store.exclusively(async (journal) => {
      const current = await this.#activations.context.lockedSaleOf(journal, body.key, 'servers');
      return { sale: current, message: await this.#ask(current, body) };
    }, customer);
    const awaited = await new ServerRequests(this.#activations.office).awaited(sale, body);
    if (message !== undefined) return { message, awaited };
    const history = serverSets(sale.history.licenses).map(listOf);
    return { ...(await this.issued(customer, body.identity)), former: history.at(-2), history, awaited };
  }

  /** Stores a request, and says what it waits for. Undefined if the license has what the machine wants. */
  async #ask(sale: SaleState, body: ServerBody<'replace'>): Promise<string | undefined> {
    const { servers } = sale.head;
    const { office } = this.#activations;
    const wanted = body.servers.length;
    const isGrowth = servers.length === 1 && wanted > 1;
    if (!isGrowth && servers.some(({ key }) => key === body.identity)) {
      await new ServerRequests(office).noteAlive(sale, body.identity);
      return undefined;
    }
    if (isGrowth ? !(await office.catalog()).serverCounts.includes(wanted) : wanted !== servers.length)
      throw new LicError('REQUEST_INVALID', `This license can't change from ${servers.length} to ${wanted} servers.`);
    const missing = await new ServerRequests(office).enter(sale, body);
    return missing.length > 0 ? waitingFor(missing) : withVendor;
  }

  /** The last file, for a machine that has proved this identity key. Throws `NEEDS_CLERK` unless the file names it. */
  async issued(customer: string, identity: string): Promise<ServerAnswer<'register'>> {
    const { text, entry } = await this.#activations.office.lastFile(customer);
    if (!entry.servers.some(({ key }) => key === identity))
      throw new LicError(
        'NEEDS_CLERK',
        "This key's license was issued for other machines, and a key can't be used to move a license. To replace a server, contact the vendor and send this machine's request: lic request --identity DIRECTORY --address tls://HOST:7411",
      );
    await this.#assertNotTakenOver(await readSale(this.#store, customer), identity);
    const signer = this.#signerOf(entry);
    if (signer === undefined)
      throw new LicError(
        'NEEDS_CLERK',
        'The service does not have the vendor key for this license. Ask the vendor for the license file and the license key.',
      );
    // The lock waits for the change that has issued the file, which writes the mark last.
    const mark = await this.#store.exclusively(() => this.#store.read(firstFileMark(customer)), customer);
    const isFirst = mark?.toString() === entry.file;
    const issued = { customer, license: text, vendorKey: signer.publicKey, isFirst };
    return { message: `The license for ${entry.licensee} has been issued.`, issued };
  }

  /**
   * Returns the last file that names a server. If the server says which keys are active, it also gets the file that
   * replaces the next server, and learns whether it was replaced itself.
   *
   * @throws `REQUEST_INVALID`, `NEEDS_CLERK` or `SALE_ENDED`.
   */
  async pull(body: ServerBody<'pull'>): Promise<ServerAnswer<'pull'>> {
    const { office, sales, problems } = this.#activations;
    await checkProof('pull', body);
    if (Math.abs(body.atMs - this.#store.runtime.now()) > pullAgeMsMax)
      throw new LicError('REQUEST_INVALID', "This machine's clock differs from the vendor's by more than an hour.");
    problems.noteForks(await this.#store.journal({ customers: [body.customer] }));
    const sale = await sales.sale(body.customer).catch((error: unknown) => {
      if (!isLicError(error, 'UNKNOWN_CUSTOMER') && !isLicError(error, 'ORDER_INVALID')) throw error;
    });
    // One answer for all cases, so that nobody learns who is a customer.
    if (sale?.vendor !== body.vendor || sale.kind === 'hosted' || sale.servers.length === 0) throw notNamed();
    const { identity, inForce, joining } = body;
    const state = await readSale(this.#store, body.customer);
    const isNamed = sale.servers.some(({ key }) => key === identity);
    const departure = isNamed ? undefined : departureOf(state.history.licenses, identity);
    if (departure?.own.isHosted === true) throw notNamed();
    // A full disk must not keep a server from learning that it was replaced. Its next pull is recorded instead.
    if (departure !== undefined) await new ReplacedServers(this.#store).notePull(departure).catch(() => undefined);
    // Without `inForce`, the answer has no `replaced`, so its file would be taken for the latest.
    if (!isNamed && (departure === undefined || inForce === undefined)) throw notNamed();
    if (sale.hasEnded) throw saleEnded();
    await this.#assertNotTakenOver(state, identity);

    const last = await office.lastFile(body.customer);
    if (inForce === undefined) return { license: last.text };
    const next = await this.#nextText(state, { identity, inForce, joining });
    if (departure === undefined) return { license: last.text, ...(next !== undefined && { next }) };
    const isSecondPool = !inForce.some((key) => names(last.entry, key));
    return {
      license: (await readIssued(this.#store, departure.own)).text,
      ...(next !== undefined && { next }),
      replaced: { at: departure.successor.at, isSecondPool, servers: listOf(last.entry) },
    };
  }

  async #nextText({ history }: SaleState, requester: RequestingServer): Promise<string | undefined> {
    if (history.revocations.some(({ keys }) => keys.includes(requester.identity))) return undefined;
    const next = nextFile(history.licenses, requester);
    if (next === undefined) return undefined;
    if (next.kind === 'issued') return (await readIssued(this.#store, next.entry)).text;
    const signer = this.#signerOf(next.entry);
    return signer && detourText(next, this.#store, signer);
  }

  #signerOf({ keyId }: LicenseEntry): LicenseSigner | undefined {
    return this.#activations.signers.find(({ publicKey }) => keyIdOf(publicKey) === keyId);
  }

  /** A late payment can revive a sale whose server has got a new sale meanwhile. That server must not get both pools. */
  async #assertNotTakenOver({ customer, history }: SaleState, identity: string): Promise<void> {
    const lapses = lapsesOf(history);
    if (lapses.length === 0) return;
    const journal = await this.#store.journal({ customers: [], mentioning: [identity] });
    const today = dayOf(this.#store.now());
    if (formerSales(journal, customer, [identity]).some((other) => hasTakenOver(other, lapses, today)))
      throw new LicError(
        'NEEDS_CLERK',
        'The key you entered is for an expired license, and this server has since been set up with a different key. Use the newer key, or contact the vendor.',
      );
  }

  async #find(key: string): Promise<Sale> {
    const sale = await this.#activations.find(key, 'servers');
    if (sale.hasEnded) throw saleEnded();
    return sale;
  }

  /** Returns a key's registrations. They belong to the key, so replacing a leaked key voids them. */
  async #fileOf(key: string): Promise<RegistrationFile> {
    return new RegistrationFile(this.#store, sha256Hex(await this.#activations.context.ownKeyOf(key)));
  }

  async #registeredList(key: string): Promise<Registration['servers'] | undefined> {
    const file = await this.#fileOf(key);
    return (await file.read()).at(-1)?.servers;
  }

  /** Stores a registration, and says what it waits for. Undefined once the license is issued. */
  async #enter(body: ServerBody<'register'>): Promise<string | undefined> {
    const { customer, servers } = await this.#find(body.key);
    if (servers.length > 0) return undefined;
    const { serverCounts } = await this.#activations.office.catalog();
    if (!serverCounts.includes(body.servers.length))
      throw new LicError(
        'REQUEST_INVALID',
        `This vendor issues licenses for ${serverCounts.join(' or ')} servers, not ${body.servers.length}. Specify the servers with --servers.`,
      );
    const file = await this.#fileOf(body.key);
    const before = await file.read();
    const all = withRegistration(before, body);
    if (all !== before) await file.write(all);
    const { present, missing } = rollCall(all, body);
    if (missing.length > 0) return waitingFor(missing);
    if ((await this.#issue(body.key, present)) === 'issued') {
      await file.remove();
      return undefined;
    }
    // A machine without a network registers only once, so the request takes the other machines along.
    const requests = new ServerRequests(this.#activations.office);
    const declined = await requests.enter(await readSale(this.#store, customer), body, present);
    if (declined.length > 0) return waitingFor(declined);
    return `The vendor must confirm these servers, for example because their earlier license has not expired. ${withVendor}`;
  }

  async #issue(key: string, machines: readonly Registration[]): Promise<'issued' | 'unconfirmed'> {
    const servers = machines.map((one) => ({ address: addressOf(one), key: one.identity, hostId: one.hostId }));
    try {
      const requests = [{ licRequest: 1 as const, servers }];
      const { isFirstEver, entry } = await this.#activations.issueToServers(key, { requests, areProved: true });
      if (isFirstEver) await this.#store.write(firstFileMark(entry.customer), entry.file);
    } catch (error) {
      if (needsConfirmation(error)) return 'unconfirmed';
      if (isLicError(error, 'ORDER_INVALID'))
        throw new LicError('NEEDS_CLERK', `No license can be issued. Tell the vendor: ${error.message}`);
      // The customer has had servers before.
      if (!isLicError(error, 'NO_PLACES')) throw error;
    }
    return 'issued';
  }
}
