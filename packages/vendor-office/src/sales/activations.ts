import { keyIdOf, type LicenseSigner } from '@lic/core';
import { isLicError, LicError, type Logger, silentLogger } from '@lic/interfaces';
import { dayOf } from '../input/calendar.ts';
import type { Order } from '../input/order.ts';
import type { LicenseRequest } from '../input/request.ts';
import { signerOf } from '../issuing/sign-file.ts';
import { headsOf, keyOf } from '../journal/forks.ts';
import type { Journal } from '../journal/journal.ts';
import { forever, type Machine } from '../journal/machines.ts';
import type { IssuedFile, IssueOptions, Office } from '../office/office.ts';
import { Health } from './health.ts';
import { hashOfKey, parseLicenseKey } from './license-key.ts';
import { signMachineFile } from './machine-file.ts';
import type { ActivateRequest, ActivationRecord, DeactivateRequest, RefreshRequest } from './messages.ts';
import { Places } from './places.ts';
import { type Problem, Problems } from './problems.ts';
import { Restores } from './restores.ts';
import { assertRunning, type Sale, type SaleState, saleIn } from './sale.ts';
import { placesOf, readSale, Sales } from './sales.ts';
import { SigningTurns } from './signing-turns.ts';
import { Startup } from './startup.ts';
import { type Claim, claimOf, tokenOf, unknownToken } from './token.ts';

/** Options of {@link Activations.open}. */
export interface ActivationOptions {
  /** The vendor's keys, as in {@link IssueOptions}. The first one that a product knows signs its license. */
  readonly signers: readonly (string | LicenseSigner)[];
  /** Declares a restore that the office can't notice, such as that of a virtual machine's snapshot. */
  readonly isRestored?: boolean | undefined;
  /** The logger for activations and problems. Default: nothing is logged. */
  readonly logger?: Logger | undefined;
  /** A search for damage outside the journals, such as {@link Shop.waiting}, which {@link Activations.check} runs. */
  readonly findDamage?: ((onDamaged: (error: LicError) => void) => Promise<unknown>) | undefined;
}

interface Parts extends Pick<Activations, 'signers' | 'close'>, Pick<ActivationOptions, 'findDamage'> {
  readonly startup: Startup;
  readonly logger: Logger;
}

type Outcome<Result> = { readonly value: Result } | { readonly error: unknown };

/**
 * The activation service without HTTP: it exchanges an office's license keys and machine tokens for licenses.
 *
 * Create it with {@link Activations.open}. Its refusals are worded for customers.
 */
export class Activations implements AsyncDisposable {
  /** The office that is served. */
  readonly office: Office;
  /** The office's sales and license keys. */
  readonly sales: Sales;
  /** The vendor's signing keys, in the order of preference. */
  readonly signers: readonly LicenseSigner[];
  /**
   * When the office noticed that it is a copy or was restored from a backup, as an ISO 8601 time. Undefined if it was
   * not, or if a clerk had approved all sales before this service opened.
   */
  readonly restoredAt: string | undefined;
  /** The problems that this service has noticed. */
  readonly problems: Problems;
  /** Releases the service's lock, so that another process can serve the office. */
  readonly close: () => Promise<void>;
  readonly #startup: Startup;
  readonly #health: Health;
  readonly #signingTurns: SigningTurns;
  readonly #logger: Logger;
  readonly #restores: Restores;

  private constructor(office: Office, parts: Parts) {
    this.office = office;
    this.sales = new Sales(office);
    this.signers = parts.signers;
    this.restoredAt = parts.startup.restoredAt;
    this.close = parts.close;
    this.problems = new Problems(parts.logger);
    this.#startup = parts.startup;
    this.#health = new Health(this, parts.startup, parts.findDamage);
    this.#signingTurns = new SigningTurns(office.store.runtime);
    this.#logger = parts.logger;
    this.#restores = new Restores(office.store);
  }

  /**
   * Opens an office for activations. A directory allows only one service at a time. A full disk, git's merge or a
   * damaged journal does not prevent that: {@link check} lists them.
   *
   * @throws `OFFICE_BUSY` if another service has it open, `OFFICE_SECRET_MISSING` or `CATALOG_INVALID`.
   */
  static async open(office: Office, options: ActivationOptions): Promise<Activations> {
    const { isRestored = false, logger = silentLogger, findDamage } = options;
    const signers = await Promise.all(options.signers.map(signerOf));
    const close = await office.store.serve();
    try {
      const startup = new Startup(office, { isRestored });
      await startup.begin();
      const activations = new Activations(office, { signers, close, startup, logger, findDamage });
      await activations.#health.checkReading();
      return activations;
    } catch (error) {
      await close();
      throw error;
    }
  }

  /**
   * Tests the store and the signers, and lists all {@link problems}. It takes at most 3 s, and however often it is
   * called, it signs and writes at most every 10 s.
   */
  async check(): Promise<Problem[]> {
    await this.#health.check();
    return this.problems.list();
  }

  /** Records a declared restore that the start had to postpone, as on a full disk. Throws while it still can't. */
  async recordRestore(): Promise<void> {
    if (this.#startup.isRestoreUnrecorded) await this.#startup.complete();
  }

  /**
   * Looks up the sale of a license key.
   *
   * @throws `LICENSE_KEY_INVALID` for a typing error, `LICENSE_KEY_UNKNOWN`, or `LICENSE_KEY_WRONG_KIND` if `kind` is
   * given and the sale has the other one.
   */
  async find(key: string, kind?: Sale['kind']): Promise<Sale> {
    return this.sales.sale(await this.#customerOf(key, kind));
  }

  /**
   * Activates a desktop: gives it one of the key's places unless it has one, and signs its license file.
   *
   * @throws `NO_PLACES`, `SALE_ENDED`, `NEEDS_CLERK`, `NO_COMMON_VENDOR_KEY`, and the errors of {@link find}.
   */
  activate(request: ActivateRequest): Promise<ActivationRecord> {
    return this.#activate(request, { isOffline: false });
  }

  /**
   * Activates a desktop that has no network, with a license file for the whole term.
   *
   * @throws `NEEDS_CLERK` unless the catalog sets `activation.offline`, and the errors of {@link activate}.
   */
  async activateOffline(request: ActivateRequest): Promise<Pick<ActivationRecord, 'license' | 'licenseId'>> {
    const { license, licenseId } = await this.#activate(request, { isOffline: true });
    return { license, licenseId };
  }

  /**
   * Signs a machine's next file. It takes no lock and writes nothing, except once after a restore, or after the vendor
   * has changed the places or lengthened the files.
   *
   * @throws `LICENSE_KEY_UNKNOWN`, `MACHINE_RELEASED`, `SALE_ENDED`, `NO_PLACES` or `NO_COMMON_VENDOR_KEY`, or
   * `ACTIVATION_UNAVAILABLE` instead of a shorter file while a restored sale awaits approval.
   */
  async refresh({ token, vendorKeys }: RefreshRequest): Promise<ActivationRecord> {
    const secret = await this.#startup.secret();
    const claim = claimOf(token, secret);
    const record = await this.#refresh(claim, vendorKeys).catch(async (error: unknown) => {
      if (isLicError(error, 'SALE_ENDED') && dayOf(claim.fileUntil) >= dayOf(this.office.store.now()))
        await this.#assertMayShorten(claim);
      return this.problems.rethrow(claim.machine.customer, error);
    });
    if (claimOf(record.token, secret).fileUntil < claim.fileUntil) await this.#assertMayShorten(claim);
    return record;
  }

  /** A restore may have lost the renewal that a machine's file has. The machine keeps that file until a clerk decides. */
  async #assertMayShorten({ machine }: Claim): Promise<void> {
    const sale = await readSale(this.office.store, machine.customer);
    if (this.#startup.isRestoreUnrecorded || (await this.#restores.needsApproval(sale)))
      throw new LicError(
        'ACTIVATION_UNAVAILABLE',
        "The vendor's records were restored from a backup, and are being checked. This machine keeps its license.",
      );
  }

  async #refresh(claim: Claim, vendorKeys: readonly string[]): Promise<ActivationRecord> {
    const resume = (places: Places): Machine => {
      assertRunning(places.sale, places.at);
      const next = places.prolong(places.resume(claim.machine, dayOf(claim.fileUntil)));
      // Clients keep their records by the license's id, so only an activation can bring another one.
      if (next.licenseId === claim.machine.licenseId) return next;
      throw new LicError(
        'MACHINE_RELEASED',
        "This machine's license was revoked. Activate it again with the license key.",
      );
    };
    const signInTurn = (places: Places, machine: Machine): Promise<ActivationRecord> =>
      this.#signingTurns.run(machine, () => this.#sign(places, machine, vendorKeys));
    const places = (await this.#readPlaces(claim)).settle();
    const machine = places.entries.length === 0 ? resume(places) : undefined;
    if (machine !== undefined && places.entries.length === 0) return signInTurn(places, machine);
    return this.#change(
      claim,
      (locked) => this.#sign(locked, resume(locked), vendorKeys),
      async (error) => {
        // The promise holds without a record if the journal has the machine, with files as long as this one. A release
        // that is recorded later is only held for longer.
        const recorded = withRecordedDays(await this.#readPlaces(claim), claim.machine).settle();
        const known = resume(recorded);
        if (recorded.entries.some(({ type }) => type === 'machine')) throw error;
        return signInTurn(recorded, known);
      },
    );
  }

  async #readPlaces(claim: Claim): Promise<Places> {
    // The time is read first, so that the file is no newer than a release that this reading misses.
    const at = this.office.store.now();
    const journal = await this.office.store.journal({ customers: [claim.machine.customer] });
    this.problems.noteForks(journal);
    return placesOf(this.office, saleOfClaim(journal, claim), at);
  }

  /**
   * Releases the place of the machine that has this token. The call may be repeated.
   *
   * @throws `LICENSE_KEY_UNKNOWN` for an unknown token, or `NEEDS_CLERK` if the machine was activated offline.
   */
  async deactivate({ token }: DeactivateRequest): Promise<{ isReleased: true }> {
    const claim = claimOf(token, await this.#startup.secret());
    await this.#change(claim, (places) => releaseOwn(places, places.byId(claim.machine.id) ?? claim.machine));
    return { isReleased: true };
  }

  /**
   * Releases a machine on behalf of the key's owner, and resolves to the updated sale.
   *
   * @throws `REQUEST_INVALID` for an unknown machine, `NEEDS_CLERK` if it was activated offline, and the errors of
   * {@link find}.
   */
  async release(key: string, machineId: string): Promise<Sale> {
    const customer = await this.#change(key, (places) => {
      const machine = places.byId(machineId);
      if (machine === undefined) throw new LicError('REQUEST_INVALID', 'The license key has no such machine.');
      releaseOwn(places, machine);
      return machine.customer;
    });
    return this.sales.sale(customer);
  }

  /**
   * Issues an order as {@link Office.issue} does, with the signer of the customer's last file. If there is none, or the
   * order has `rekey`, the first one signs.
   */
  async order(order: Order, options: Pick<IssueOptions, 'confirmed' | 'by' | 'review'> = {}): Promise<IssuedFile> {
    const { customers } = await this.office.store.journal({ customers: [order.customer] });
    const keyId = order.rekey === true ? undefined : customers.get(order.customer)?.licenses.at(-1)?.keyId;
    const signer = this.signers.find(({ publicKey }) => keyIdOf(publicKey) === keyId) ?? this.#signerFor();
    return this.office.issue(order, { ...options, signer });
  }

  /**
   * Issues the first file of a sale for servers. `isFirstEver` says that no client can hold a seat of this customer.
   *
   * @throws As {@link activate} does, with `NO_PLACES` if the customer has ever had servers; `ORDER_INVALID`.
   */
  async issueToServers(
    key: string,
    {
      requests,
      vendorKeys,
    }: { readonly requests: readonly LicenseRequest[]; readonly vendorKeys?: readonly string[] | undefined },
  ): Promise<IssuedFile & { readonly vendorKey: string; readonly isFirstEver: boolean }> {
    const customer = await this.#customerOf(key, 'servers');
    const signer = this.#signerFor(vendorKeys);
    return this.office.store.exclusively(async (journal) => {
      const sale = saleOfKey(journal, key, 'servers');
      const { licenses } = sale.history;
      if (licenses.some(({ servers }) => servers.length > 0))
        throw new LicError('NO_PLACES', 'The license key has its servers already. Ask the vendor to replace one.');
      assertRunning(sale, this.office.store.now());
      await this.#assertApproved(sale);
      const isFirstEver = (await this.#restores.isComplete(sale)) && licenses.every((one) => one.adopted === undefined);
      const issued = await this.office
        .issue({ customer, requests: [...requests] }, { signer })
        .catch((cause: unknown) => {
          if (!isLicError(cause, 'NOT_CONFIRMED')) throw cause;
          // The warnings may name other customers.
          const message =
            'The vendor has to confirm these servers, for example because one is in another license. Send the vendor the files of lic request.';
          throw new LicError('NEEDS_CLERK', message, { cause });
        });
      await this.#remember(customer);
      this.#logger.info('a key has got its servers', { customer, file: issued.entry.file });
      return { ...issued, vendorKey: signer.publicKey, isFirstEver };
    }, customer);
  }

  /** Calls {@link close}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #activate(request: ActivateRequest, { isOffline }: { readonly isOffline: boolean }): Promise<ActivationRecord> {
    const [record, { customer, id, name }] = await this.#change(request.key, async (places) => {
      const { sale, rules } = places;
      if (sale.head.sale?.vendor !== request.vendor) throw unknownKey();
      assertRunning(sale, places.at);
      if (isOffline && !rules.offline)
        throw new LicError('NEEDS_CLERK', 'The vendor has not allowed activation without a network. Ask the vendor.');
      const known = places.find(request);
      if (known === undefined) await this.#assertApproved(sale);
      const machine = known ?? places.admit(request, this.office.store.randomHex(6));
      const signed = await this.#sign(places, places.prolong(machine, { isWholeTerm: isOffline }), request.vendorKeys);
      return [signed, machine] as const;
    });
    this.#logger.info('a machine is activated', {
      customer,
      machine: id,
      name,
      licenseId: record.licenseId,
      isOffline,
    });
    return record;
  }

  /**
   * Runs `decide` under the lock, for the sale of a key or token. If it throws, as a signer may, only the releases that
   * clerks have ordered are recorded. `unrecorded` gives the result if the store fails.
   */
  async #change<Result>(
    proof: string | Claim,
    decide: (places: Places) => Result | Promise<Result>,
    unrecorded: (error: unknown) => Promise<Result> = async (error) => {
      throw error;
    },
  ): Promise<Result> {
    const customer = typeof proof === 'string' ? await this.#customerOf(proof, 'desktops') : proof.machine.customer;
    const outcome = await this.#record(customer, proof, decide).catch((error: unknown) =>
      unrecorded(error).then(
        (value) => ({ value }),
        (last: unknown) => ({ error: last }),
      ),
    );
    return 'error' in outcome ? this.problems.rethrow(customer, outcome.error) : outcome.value;
  }

  async #record<Result>(
    customer: string,
    proof: string | Claim,
    decide: (places: Places) => Result | Promise<Result>,
  ): Promise<Outcome<Result>> {
    await this.#startup.complete();
    return this.office.store.change<Outcome<Result>>(
      async (journal) => {
        const sale = typeof proof === 'string' ? saleOfKey(journal, proof, 'desktops') : saleOfClaim(journal, proof);
        const places = (await placesOf(this.office, sale)).settle();
        const settled = [...places.entries];
        try {
          return {
            result: { value: await decide(places) },
            entries: places.entries,
            afterwards: () => this.#remember(customer),
          };
        } catch (error) {
          return { result: { error }, entries: settled };
        }
      },
      { customers: [customer] },
    );
  }

  async #remember(customer: string): Promise<void> {
    await this.#restores.remember(await readSale(this.office.store, customer));
  }

  async #sign(places: Places, machine: Machine, vendorKeys: readonly string[]): Promise<ActivationRecord> {
    const failed = this.problems.list('signer').map(({ subject }) => subject);
    const working = this.signers.filter(({ publicKey }) => !failed.includes(keyIdOf(publicKey)));
    const signer = working.find((one) => vendorKeys.includes(keyIdOf(one.publicKey))) ?? this.#signerFor(vendorKeys);
    const { fileUntil, ...file } = await signMachineFile(places, machine, { signer });
    const token = tokenOf({ sale: keyOf(places.sale.start), fileUntil, machine }, await this.#startup.secret());
    return { ...file, token };
  }

  #signerFor(vendorKeys?: readonly string[]): LicenseSigner {
    const signer = this.signers.find(({ publicKey }) => vendorKeys?.includes(keyIdOf(publicKey)) ?? true);
    if (signer !== undefined) return signer;
    throw new LicError(
      'NO_COMMON_VENDOR_KEY',
      'The vendor signs with a key that this product does not know. Update the product, or ask the vendor.',
    );
  }

  async #assertApproved(sale: SaleState): Promise<void> {
    if (headsOf(sale.history.licenses).length > 1)
      throw new LicError('NEEDS_CLERK', 'The vendor has to merge two orders for this license first. Ask the vendor.');
    if (await this.#restores.needsApproval(sale))
      throw new LicError(
        'NEEDS_CLERK',
        "The vendor's records were restored from a backup. Ask the vendor to approve new machines for this license.",
      );
  }

  async #customerOf(key: string, kind: Sale['kind'] | undefined): Promise<string> {
    const mentioning = [hashOfKey(parseLicenseKey(key))];
    await this.#startup.complete();
    const journal = await this.office.store.journal({ customers: [], mentioning });
    this.problems.noteForks(journal);
    if (journal.customers.size === 0) await this.#assertNoLostKeys();
    return saleOfKey(journal, key, kind).customer;
  }

  /** A damaged journal may have lost the line of any key, so meanwhile no key is called unknown. */
  async #assertNoLostKeys(): Promise<void> {
    const damage = (await this.office.store.damage()).find(({ details }) => 'customer' in details);
    if (damage !== undefined) throw damage;
  }
}

/** The same places, under which a machine's files are no longer than the journal says. */
function withRecordedDays(places: Places, { hostId }: Machine): Places {
  const { sale, rules, at } = places;
  const { days = rules.days, wholeUntil = '' } = places.active().find((one) => one.hostId === hostId) ?? {};
  const wholeTerm = rules.wholeTerm === true && wholeUntil >= (sale.head.lastDay ?? forever);
  return new Places(sale, { ...rules, days: Math.min(days, rules.days), wholeTerm }, at);
}

function saleOfKey(journal: Journal, key: string, kind: Sale['kind'] | undefined): SaleState {
  const hash = hashOfKey(parseLicenseKey(key));
  const sale = [...journal.customers.keys()].map((name) => saleIn(journal, name)).find((one) => one.key?.hash === hash);
  if (sale === undefined) throw unknownKey();
  if (kind === undefined || kind === sale.kind) return sale;
  throw new LicError(
    'LICENSE_KEY_WRONG_KIND',
    kind === 'desktops'
      ? 'This license key is for license servers. An administrator uses it with lic setup.'
      : 'This license key is for desktops. Enter it in the product.',
  );
}

function saleOfClaim(journal: Journal, { sale, machine: { customer } }: Claim): SaleState {
  if (journal.customers.get(customer)?.licenses.some((one) => keyOf(one) === sale) !== true) throw unknownToken();
  return saleIn(journal, customer);
}

function releaseOwn(places: Places, machine: Machine): void {
  if (machine.release !== undefined) return;
  if (places.isOffline(machine))
    throw new LicError(
      'NEEDS_CLERK',
      'This machine has a license for the whole term, so only the vendor can release it.',
    );
  places.release(machine);
}

function unknownKey(): LicError {
  return new LicError('LICENSE_KEY_UNKNOWN', 'The vendor does not know this license key. It may have been replaced.');
}
