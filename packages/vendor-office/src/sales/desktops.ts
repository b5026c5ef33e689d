import { keyIdOf } from '@lic/core';
import { isLicError, LicError } from '@lic/interfaces';
import { dayOf } from '../input/calendar.ts';
import { keyOf } from '../journal/forks.ts';
import type { Journal } from '../journal/journal.ts';
import { forever, type Machine } from '../journal/machines.ts';
import { signMachineFile } from './machine-file.ts';
import type { ActivateRequest, ActivationRecord, RefreshRequest } from './messages.ts';
import { Places } from './places.ts';
import { assertRunning, type SaleState, saleIn } from './sale.ts';
import { placesOf, readSale } from './sales.ts';
import { HostRecorder } from './seen-hosts.ts';
import { type ServiceContext, saleOfKey, unknownKey } from './service-context.ts';
import { SigningTurns } from './signing-turns.ts';
import { type Claim, claimOf, tokenOf, unknownToken } from './token.ts';

type Outcome<Result> = { readonly value: Result } | { readonly error: unknown };

/** Gives desktops their places and files. `Activations` documents the calls. */
export class Desktops {
  readonly #context: ServiceContext;
  readonly #signingTurns: SigningTurns;
  readonly #hosts: HostRecorder;

  constructor(context: ServiceContext) {
    this.#context = context;
    this.#signingTurns = new SigningTurns(context.office.store.runtime);
    this.#hosts = new HostRecorder(context.office.store, context.logger);
  }

  close(): Promise<void> {
    return this.#hosts.close();
  }

  async activate(request: ActivateRequest, { isOffline }: { readonly isOffline: boolean }): Promise<ActivationRecord> {
    const [record, { customer, id, name }] = await this.#change(request.key, async (places) => {
      const { sale, rules } = places;
      if (sale.head.sale?.vendor !== request.vendor) throw unknownKey();
      assertRunning(sale, places.at);
      if (isOffline && !rules.offline)
        throw new LicError('NEEDS_CLERK', 'The vendor has not allowed activation without a network. Ask the vendor.');
      const known = places.find(request);
      if (known === undefined) await this.#context.assertApproved(sale);
      const machine = known ?? places.admit(request, this.#context.office.store.randomHex(6));
      const signed = await this.#sign(places, places.prolong(machine, { isWholeTerm: isOffline }), request.vendorKeys);
      return [signed, machine] as const;
    });
    this.#context.logger.info('a machine is activated', {
      customer,
      machine: id,
      name,
      licenseId: record.licenseId,
      isOffline,
    });
    return record;
  }

  async refresh(request: RefreshRequest): Promise<ActivationRecord> {
    const { token, vendorKeys } = request;
    const secret = await this.#context.startup.secret();
    const claim = claimOf(token, secret);
    const record = await this.#refresh(claim, vendorKeys).catch(async (error: unknown) => {
      if (isLicError(error, 'SALE_ENDED') && dayOf(claim.fileUntil) >= dayOf(this.#context.office.store.now()))
        await this.#assertMayShorten(claim);
      return this.#context.problems.rethrow(claim.machine.customer, error);
    });
    const next = claimOf(record.token, secret);
    if (next.fileUntil < claim.fileUntil) await this.#assertMayShorten(claim);
    this.#hosts.report(next.machine, request);
    return record;
  }

  async deactivate(token: string): Promise<void> {
    const claim = claimOf(token, await this.#context.startup.secret());
    await this.#change(claim, (places) => releaseOwn(places, places.byId(claim.machine.id) ?? claim.machine));
  }

  /** Resolves to the key's customer. */
  release(key: string, machineId: string): Promise<string> {
    return this.#change(key, (places) => {
      const machine = places.byId(machineId);
      if (machine === undefined) throw new LicError('REQUEST_INVALID', 'The license key has no such machine.');
      releaseOwn(places, machine);
      return machine.customer;
    });
  }

  /** A restore may have lost the renewal that a machine's file has. The machine keeps that file until a clerk decides. */
  async #assertMayShorten({ machine }: Claim): Promise<void> {
    const sale = await readSale(this.#context.office.store, machine.customer);
    if (this.#context.startup.isRestoreUnrecorded || (await this.#context.restores.needsApproval(sale)))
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
    const at = this.#context.office.store.now();
    const journal = await this.#context.office.store.journal({ customers: [claim.machine.customer] });
    this.#context.problems.noteForks(journal);
    return placesOf(this.#context.office, saleOfClaim(journal, claim), at);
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
    const customer =
      typeof proof === 'string' ? await this.#context.customerOf(proof, 'desktops') : proof.machine.customer;
    const outcome = await this.#record(customer, proof, decide).catch((error: unknown) =>
      unrecorded(error).then(
        (value) => ({ value }),
        (last: unknown) => ({ error: last }),
      ),
    );
    return 'error' in outcome ? this.#context.problems.rethrow(customer, outcome.error) : outcome.value;
  }

  async #record<Result>(
    customer: string,
    proof: string | Claim,
    decide: (places: Places) => Result | Promise<Result>,
  ): Promise<Outcome<Result>> {
    await this.#context.startup.complete();
    return this.#context.office.store.change<Outcome<Result>>(
      async (journal) => {
        const sale = typeof proof === 'string' ? saleOfKey(journal, proof, 'desktops') : saleOfClaim(journal, proof);
        const places = (await placesOf(this.#context.office, sale)).settle();
        const settled = [...places.entries];
        try {
          return {
            result: { value: await decide(places) },
            entries: places.entries,
            afterwards: () => this.#context.remember(customer),
          };
        } catch (error) {
          return { result: { error }, entries: settled };
        }
      },
      { customers: [customer] },
    );
  }

  async #sign(places: Places, machine: Machine, vendorKeys: readonly string[]): Promise<ActivationRecord> {
    const failed = this.#context.problems.list('signer').map(({ subject }) => subject);
    const working = this.#context.signers.filter(({ publicKey }) => !failed.includes(keyIdOf(publicKey)));
    const signer =
      working.find((one) => vendorKeys.includes(keyIdOf(one.publicKey))) ?? this.#context.signerFor(vendorKeys);
    const { fileUntil, ...file } = await signMachineFile(places, machine, { signer });
    const token = tokenOf({ sale: keyOf(places.sale.start), fileUntil, machine }, await this.#context.startup.secret());
    return { ...file, token };
  }
}

/** The same places, under which a machine's files are no longer than the journal says. */
function withRecordedDays(places: Places, { hostId }: Machine): Places {
  const { sale, rules, at } = places;
  const { days = rules.days, wholeUntil = '' } = places.active().find((one) => one.hostId === hostId) ?? {};
  const wholeTerm = rules.wholeTerm === true && wholeUntil >= (sale.head.lastDay ?? forever);
  return new Places(sale, { ...rules, days: Math.min(days, rules.days), wholeTerm }, at);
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
