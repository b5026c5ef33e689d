import { sha256Hex } from '@lic/core';
import { LicError } from '@lic/interfaces';
import { plain } from '@lic/runtime/internal/text';
import { type Day, dateOf, dayAt, dayOf } from '../../input/calendar.ts';
import type { Catalog } from '../../input/catalog.ts';
import { orderInvalid } from '../../input/order.ts';
import type { ActivateRequest } from '../../input/sale-messages.ts';
import type { Author, MachineEntry, ReleaseEntry } from '../../journal/entries.ts';
import { forever, laterDate, type Machine, MachineTable } from '../../journal/machines.ts';
import { lockAbandonedMs } from '../../store/office-store.ts';
import { isGrantedAgain } from '../reissues.ts';
import { hostsMax, type Occupancy } from './occupancy.ts';
import { placesAt, type Sale, type SaleState } from './sale.ts';
import { type ClockReadings, SaleClocks } from './sale-clocks.ts';
import { isSameHost, reducedHostId } from './same-host.ts';

/** How often one machine may take a place in a day. Each time lengthens the journal. */
export const activationsPerDayMax = 20;
/** The most characters of a machine's name that are kept. A token has the name. */
const nameCharsMax = 40;

/** The catalog's rules for desktops, and the URL of the page on which customers release them. */
type Rules = Catalog['activation'] & { readonly pageUrl?: string | undefined };

/**
 * Decides who has the places of a sale for desktops at one moment, and collects the journal's new lines. Pure.
 *
 * It keeps the promise: a machine is active, or else held until its last file must have ended, and a further host is
 * admitted only while fewer hosts are active or held than the machines sold plus the early moves.
 *
 * Wherever the day decides about a line, the store's clock gives that day, because a line can't be taken back.
 */
export class Places {
  readonly sale: SaleState;
  readonly clocks: SaleClocks;
  /** The time of a file that is signed now. */
  readonly at: string;
  readonly rules: Rules;
  /** The new journal entries, which must be recorded before a decision is revealed. */
  readonly entries: (MachineEntry | ReleaseEntry)[] = [];
  readonly #table: MachineTable;

  constructor(sale: SaleState, rules: Rules, readings: ClockReadings) {
    this.sale = sale;
    this.rules = rules;
    this.clocks = new SaleClocks(sale.head, readings);
    this.at = this.clocks.at;
    this.#table = new MachineTable(sale.history);
  }

  /**
   * Applies what clerks have ordered: releases, and fewer machines. They may have done so in another clone, while the
   * service went on signing. So those places are held from the moment at which the service sees the order.
   */
  settle({ isSeenByService = true } = {}): this {
    const unseen = this.#table.all().filter(({ release }) => release !== undefined && release.heldUntil === undefined);
    for (const machine of [...(isSeenByService ? unseen : []), ...this.#surplus()])
      this.release(machine, { isSeenByService });
    return this;
  }

  /**
   * The active machines for which neither clock finds a place: the newest ones, and offline machines last. They are
   * ranked as on the day of the reduction, so that it does not matter when the service gets its next request.
   */
  #surplus(): Machine[] {
    const active = this.active();
    const ownCount = placesAt(this.sale, this.at);
    if (active.length <= ownCount) return [];
    const { at: orderedAt, sale } = this.sale.head;
    const period = sale?.later?.findLast(({ from }) => from <= this.at);
    const reducedOn = dateOf(Math.min(dayOf(period?.from ?? orderedAt), this.#today()));
    const claimOf = ({ wholeUntil = '' }: Machine): number => Number(wholeUntil >= reducedOn);
    return active.sort((a, b) => claimOf(b) - claimOf(a)).slice(Math.max(ownCount, this.count()));
  }

  /** The number of machines that are sold for today. */
  count(): number {
    const { sale } = this.sale.head;
    return placesAt(this.sale, sale?.later === undefined ? this.at : this.clocks.sharedAt());
  }

  /** The lowest number of machines in any period. What fits into it needs no clock. */
  #countMin(): number {
    const { machines = 0, later = [] } = this.sale.head.sale ?? {};
    return Math.min(machines, ...later.map((period) => period.machines));
  }

  #today(): Day {
    return dayOf(this.clocks.sharedAt());
  }

  active(): Machine[] {
    return this.#table.all().filter(({ release }) => release === undefined);
  }

  byId(id: string): Machine | undefined {
    return this.#table.byId(id);
  }

  /** The machines, the oldest first, also the released ones. */
  all(): readonly Machine[] {
    return this.#table.all();
  }

  /** The active machine with this id or name, or else that among `others`. Throws `ORDER_INVALID` unless there is one. */
  named(text: string, others: readonly Machine[] = []): Machine {
    const { customer } = this.sale;
    const isNamed = ({ id, name }: Machine): boolean => id === text || name === text;
    const [found, other] = (this.active().some(isNamed) ? this.active() : others).filter(isNamed);
    if (found !== undefined && other === undefined) return found;
    throw orderInvalid(
      `${customer} has ${found ? 'more than one' : 'no'} active machine "${plain(text)}". lic customers ${customer} lists the machines with their ids.`,
    );
  }

  /** Whether a machine has a file for the whole term that has not ended. */
  isOffline({ wholeUntil }: Machine): boolean {
    return wholeUntil !== undefined && dayOf(wholeUntil) >= this.#today();
  }

  /** The active machine on which the requester's license would run. */
  find(request: ActivateRequest): Machine | undefined {
    return matching(this.active(), request);
  }

  /** Gives a place to a machine that has none. A machine that returns keeps its first host id. Throws `NO_PLACES`. */
  admit(request: ActivateRequest, id: string): Machine {
    const { customer } = this.sale;
    const machines = this.#table.all();
    const known = matching(machines, request);
    const hostId = known?.hostId ?? reducedHostId(request.hostId);
    const today = machines.filter(
      (one) => one.hostId === hostId && dayAt(this.#table.activatedAtMs(one)) === dayOf(this.at),
    );
    if (today.length >= activationsPerDayMax)
      throw new LicError(
        'NO_PLACES',
        `This machine has been activated ${today.length} times today, which is the daily limit. Try again tomorrow.`,
      );
    const place = this.#freePlace();
    this.#assertMove(hostId);
    return this.#add({
      type: 'machine',
      at: this.at,
      customer,
      id,
      place,
      sinceMs: Math.max(Date.parse(this.at), (machines.at(-1)?.sinceMs ?? 0) + 1),
      name:
        Array.from(request.name.replace(/(?:(?!\p{Join_C})[\p{C}\s])+/gu, ' ').trim())
          .slice(0, nameCharsMax)
          .join('') || 'unnamed',
      hostId,
      licenseId: known?.licenseId ?? licenseIdOf(customer, hostId),
      days: this.rules.days,
    });
  }

  /**
   * The active machine of a token. One that a restore has forgotten is recorded again.
   *
   * @param fileLastDay The last day of the file that came with the token.
   * @throws `MACHINE_RELEASED` or `NO_PLACES`.
   */
  resume(claim: MachineEntry, fileLastDay: Day): Machine {
    const same = this.active().find(({ hostId }) => hostId === claim.hostId);
    if (same?.id === claim.id) return this.extend(same, claim);
    const isSucceeded = this.#table
      .all()
      .some(
        (one) =>
          one.sinceMs > claim.sinceMs &&
          (one.hostId === claim.hostId || (one.place === claim.place && one.isRecovered)),
      );
    if (this.byId(claim.id) === undefined && !isSucceeded) return this.#recover(claim, fileLastDay);
    // Another user of the machine may have activated it again.
    if (same !== undefined) return same;
    throw new LicError('MACHINE_RELEASED', 'This machine was released. Activate it again with the license key.');
  }

  /** Records that a machine gets longer files than the journal says. */
  extend(machine: Machine, to: Pick<Machine, 'days' | 'wholeUntil'>): Machine {
    const [days, wholeUntil] = [Math.max(machine.days, to.days), laterDate(machine.wholeUntil, to.wholeUntil)];
    return days === machine.days && wholeUntil === machine.wholeUntil
      ? machine
      : this.#add({ ...machine, days, wholeUntil });
  }

  /** Records the length of the file that a machine gets now. */
  prolong(machine: Machine, { isWholeTerm = false } = {}): Machine {
    const { days, wholeTerm = false } = this.rules;
    const wholeUntil = isWholeTerm || wholeTerm ? this.#termOf(machine) : undefined;
    return this.unrevoked(this.extend(machine, { days: days + this.clocks.storeLagDays, wholeUntil }));
  }

  /** The last day of a file for the whole term. It ends before a smaller period whose places have such files already. */
  #termOf({ id }: Machine): string {
    const { sale, lastDay = forever } = this.sale.head;
    const others = this.active().filter((one) => one.id !== id);
    const fullPeriods = (sale?.later ?? []).filter(
      ({ from, machines }) => others.filter(({ wholeUntil = '' }) => wholeUntil >= from).length >= machines,
    );
    // Until both clocks have reached a period, the machines that don't fit into it are still active.
    const full = fullPeriods.find(({ from }) => from > this.at || from > this.clocks.sharedAt());
    return full === undefined ? lastDay : dateOf(dayOf(full.from) - 1);
  }

  /** Gives a revoked machine a new license id if a clerk has ordered its seats again. Otherwise throws `SALE_ENDED`. */
  unrevoked(machine: Machine): Machine {
    const { customer, revocations } = this.sale.history;
    const revocation = revocations.find((one) => one.licenses.includes(machine.licenseId));
    if (revocation === undefined) return machine;
    if (!isGrantedAgain(revocation, this.sale.history))
      throw new LicError('SALE_ENDED', "This machine's license was revoked. Contact the vendor.");
    return this.unrevoked(this.#add({ ...machine, licenseId: licenseIdOf(customer, machine.licenseId) }));
  }

  /** Releases a machine, even if a restore has lost it. Only the service can say how long it is held. */
  release(
    machine: Machine,
    { isSeenByService = true, by }: Author & { readonly isSeenByService?: boolean } = {},
  ): void {
    const { customer, id } = machine;
    if (this.byId(id) === undefined) this.#add({ ...machine, isRecovered: true });
    const hold = isSeenByService && { heldUntil: this.#heldUntil(machine) };
    this.#record({
      type: 'release',
      at: this.clocks.sharedAt(),
      ...(by !== undefined && { by }),
      customer,
      id,
      ...hold,
    });
  }

  /** The last day on which a host's files can be valid once it is released. An earlier activation's may last longest. */
  heldUntilOfHost(hostId: string): string {
    const activations = this.#table.all().filter((one) => one.hostId === hostId);
    return dateOf(Math.max(...activations.map((one) => dayOf(this.#heldUntil(one)))));
  }

  /** What keeps new machines out today. */
  occupancy(): Occupancy {
    return {
      rules: this.rules,
      count: this.count(),
      later: (this.sale.head.sale?.later ?? []).filter(({ from }) => dayOf(from) > this.#today()),
      active: this.active().length,
      holds: this.#held().map((one) => this.#heldUntil(one)),
    };
  }

  /** The active machines, and the released ones whose files may still be valid. `shared` is from `sharedPlaces`. */
  list(shared?: ReadonlyMap<string, number>): Sale['machines'] {
    return [...this.active(), ...this.#held()].map((one) => {
      const { id, name, hostId, licenseId, release } = one;
      const hold = release && { heldUntil: this.#heldUntil(one) === forever ? null : this.#heldUntil(one) };
      const state = { isOffline: this.isOffline(one), isReleased: release !== undefined, ...hold };
      const usedBy = release === undefined ? shared?.get(id) : undefined;
      const activatedAt = new Date(this.#table.activatedAtMs(one)).toISOString();
      return { id, name, hostId, licenseId, activatedAt, ...state, ...(usedBy !== undefined && { usedBy }) };
    });
  }

  /**
   * Records a machine again that a restore has lost. An older holder of its place is released, because the restore must
   * have lost that release too.
   */
  #recover(claim: MachineEntry, fileLastDay: Day): Machine {
    const older = (): Machine[] => this.active().filter(({ sinceMs }) => sinceMs <= claim.sinceMs);
    for (const one of older()) if (one.place === claim.place || one.hostId === claim.hostId) this.release(one);
    // After the machines were lowered, a place with a high number is not given again.
    const outside = older().find(({ place }) => place > this.count());
    if (outside !== undefined && this.active().length >= this.count()) this.release(outside);
    const free = this.#freePlace();
    // A host whose file is still valid does not add to those that have one.
    if (fileLastDay < this.#today()) this.#assertMove(claim.hostId);
    const isTaken = this.active().some(({ place }) => place === claim.place);
    return this.#add(isTaken ? { ...claim, place: free } : { ...claim, isRecovered: true });
  }

  /**
   * The last day on which a released machine's file can be valid. Refreshes take no lock, so they go on until the
   * release is on disk, which may be after midnight.
   */
  #heldUntil({ release, days, wholeUntil }: Machine): string {
    const lastDay = dateOf(dayAt(Date.parse(this.clocks.sharedAt()) + lockAbandonedMs) + days - 1);
    // An admin may have written a file for the whole term in a clone that had not seen the release.
    return laterDate(wholeUntil, release?.heldUntil ?? lastDay) ?? lastDay;
  }

  /** The released machines whose files may still be valid, one per host, sorted by the end of their files. */
  #held(): Machine[] {
    const active = new Set(this.active().map(({ hostId }) => hostId));
    const end = (one: Machine): Day => dayOf(this.#heldUntil(one));
    const byEnd = (a: Machine, b: Machine): number => end(a) - end(b);
    const held = this.#table
      .all()
      .filter((one) => !active.has(one.hostId) && end(one) >= this.#today())
      .sort(byEnd);
    return [...new Map(held.map((one) => [one.hostId, one])).values()].sort(byEnd);
  }

  #freePlace(): number {
    const active = this.active();
    if (active.length >= this.#countMin() && active.length >= this.count()) {
      const names = `${active
        .slice(0, 5)
        .map(({ name }) => name)
        .join(', ')}${active.length > 5 ? ', and others' : ''}`;
      const page = this.rules.pageUrl ?? "the vendor's license page (ask the vendor's support for its address).";
      const advice = active.every((one) => this.isOffline(one))
        ? 'Ask the vendor to release a machine.'
        : `Deactivate a machine from within the product, or release one with your key at ${page}`;
      throw new LicError(
        'NO_PLACES',
        `The license key is already in use on the maximum number of machines: ${names}. ${advice}`,
      );
    }
    const taken = new Set(active.map(({ place }) => place));
    let place = 1;
    while (taken.has(place)) place++;
    return this.#placeAfterReduction(taken) ?? place;
  }

  /**
   * The place that was released last, while a reduction has left a machine in a place above the count. After a restore,
   * a token with a place that has long been free would release that machine, instead of the one that has left.
   */
  #placeAfterReduction(taken: ReadonlySet<number>): number | undefined {
    const countMin = this.#countMin();
    if (![...taken].some((place) => place > countMin && place > this.count())) return undefined;
    return this.#table.releasedPlaces().findLast((place) => !taken.has(place) && place <= this.count());
  }

  /** The last day on which the files of other, released hosts keep this host out. */
  #blockedUntil(hostId: string): string | undefined {
    const room = hostsMax(this.rules, this.count()) - this.active().length;
    const blocking = this.#held()
      .filter((one) => one.hostId !== hostId)
      .at(-room);
    return blocking && this.#heldUntil(blocking);
  }

  #assertMove(hostId: string): void {
    // If there is room for all hosts that the sale has ever had, it does not matter whose hold has ended.
    const hosts = new Set(this.#table.all().map((one) => one.hostId)).add(hostId);
    if (hosts.size <= hostsMax(this.rules, this.#countMin())) return;
    const until = this.#blockedUntil(hostId);
    if (until === undefined) return;
    const advice =
      until === forever
        ? 'Ask the vendor for an additional activation.'
        : `An activation slot will become available on ${dateOf(dayOf(until) + 1)} (UTC).`;
    throw new LicError(
      'NO_PLACES',
      `The license can't be moved again while the license files on released machines are still valid. ${advice}`,
    );
  }

  #add({ release: _, ...machine }: Machine): Machine {
    this.#record({ ...machine, at: this.at });
    return machine;
  }

  #record(entry: MachineEntry | ReleaseEntry): void {
    this.entries.push(entry);
    this.#table.apply(entry);
  }
}

function matching(machines: readonly Machine[], request: ActivateRequest): Machine | undefined {
  return machines.findLast(({ hostId }) => isSameHost(hostId, request));
}

/** Derives a machine's license id. It is stable, because a product's store counts seats and used units by it. */
function licenseIdOf(customer: string, seed: string): string {
  return `${customer}-m${sha256Hex(seed).slice(0, 12)}`;
}
