import assert from 'node:assert/strict';
import { splitLicenses } from '@lic/core';
import type { SeededRandom } from '@lic/testkit';
import type { Concern } from '../../../issuing/concern.ts';
import { featureNames, graceDaysMax } from '../model/catalog.ts';
import { changesOf, daysFrom, poolsOf } from '../model/pools.ts';
import type { Sale } from '../model/sale.ts';
import { dateOf } from '../model/sold.ts';
import type { Tally } from '../tally.ts';
import { checkCombination, checkEarlyStarts, checkSeats, type Update } from './seats.ts';
import { isConfirmed, isCorrection, type SentFile, type Signed, signedOf } from './sent-file.ts';
import { checkExcesses, checkTerms, type Excess } from './terms.ts';
import { type Harm, harmedAtLoad, includesHarm, laterHarms, wasAnnounced } from './use.ts';
import { checkCauses, leavesSecondTriad } from './warnings.ts';

/** A file with what it does beyond the sale. The clerk has confirmed all of that, for this file or an earlier one. */
export interface CheckedFile extends SentFile {
  readonly excesses: readonly Excess[];
  readonly harms: readonly Harm[];
}

/** What the office has answered to an order. */
export interface Answer {
  readonly text: string;
  readonly concerns: readonly Concern[];
}

/** All files of one customer. Each new one is checked alone, against the last one, and with older licenses. */
export class IssuedFiles {
  readonly sent: CheckedFile[] = [];
  /** The ids that products refuse. */
  revoked: ReadonlySet<string> = new Set();
  readonly #byText = new Map<string, Signed>();
  /** Without the licenses of wrong files, which can't be recalled. Oldest first. */
  readonly #combinable = new Set<Signed>();
  /** The updates between those licenses. */
  #updates: Update[] = [];
  readonly #versionsPaid = new Set<string>();
  readonly #random: SeededRandom;
  readonly #tally: Tally;
  /** Each pool has an overdraft, and older licenses keep theirs when an update joins pools. */
  #overdraftsMax = 0;
  #unsent: readonly Concern[] = [];

  constructor(random: SeededRandom, tally: Tally) {
    this.#random = random;
    this.#tally = tally;
  }

  /** Notes a file of the other clerk. The merge must supersede it, and need not repeat its warnings. */
  addUnsent({ text, concerns }: Answer): void {
    this.#read(text);
    this.#unsent = concerns;
  }

  add({ text, concerns }: Answer, sale: Sale, today: number): void {
    const licenses = this.#read(text);
    const file: SentFile = {
      ...sale,
      number: this.sent.length,
      issuedOn: today,
      licenses,
      grants: licenses.flatMap(({ grants }) => grants.filter(({ last }) => last >= today)),
      pools: poolsOf(sale.sold),
      confirmed: sale.order.merge === true ? [...concerns, ...this.#unsent] : concerns,
    };
    const running = [...this.#byText.values()].filter(({ last }) => last >= today);
    checkSeats(file);
    checkEarlyStarts(file);
    this.#checkVersions(file);
    const checked = { ...file, excesses: checkTerms(file), harms: laterHarms(file, this.sent.at(-1)?.harms ?? []) };
    this.#checkConfirmations(checked, running);
    // A merge is compared with the file before the fork.
    checkCauses(file, concerns, this.sent.slice(sale.order.merge === true ? -3 : -1));
    checkSize(file, running);
    this.#checkOlder(file, running);
    this.sent.push(checked);
  }

  /** The number of ids whose licenses have not ended. */
  runningIds(today: number): number {
    return new Set([...this.#byText.values()].filter(({ last }) => last >= today).map(({ license }) => license.id))
      .size;
  }

  hasId(id: string): boolean {
    return [...this.#byText.values()].some(({ license }) => license.id === id);
  }

  #read(text: string): Signed[] {
    return splitLicenses(text.trim()).map((one) => {
      const signed = this.#byText.get(one) ?? signedOf(one);
      this.#byText.set(one, signed);
      return signed;
    });
  }

  /** A stock keeps its newest version, also once the line that brought it is gone. */
  #checkVersions({ pools, grants }: SentFile): void {
    for (const { feature, seats } of pools)
      for (const { version } of seats) this.#versionsPaid.add(`${feature} ${version}`);
    for (const { feature, version } of grants)
      assert(this.#versionsPaid.has(`${feature} ${version}`), `${feature} ${version} was never sold`);
  }

  #checkConfirmations(file: CheckedFile, running: readonly Signed[]): void {
    const before = this.sent.at(-1);
    checkExcesses(file, file.excesses, before?.excesses ?? []);
    const atLoad = before === undefined ? [] : harmedAtLoad(before, file);
    const later = file.harms.filter(
      (harm) => !includesHarm(before?.harms ?? [], harm) && !wasAnnounced(harm, this.sent),
    );
    for (const { feature, day } of [...atLoad.map((one) => ({ feature: one, day: file.issuedOn })), ...later])
      assert(
        isConfirmed(file, 'inUse', feature),
        `Nobody has confirmed that use of ${feature} counts twice or ends on ${dateOf(day)}`,
      );
    const isRisk = before !== undefined && file.order.rehost !== undefined && leavesSecondTriad(before, file, running);
    const warns = file.confirmed.some(({ kind, features }) => kind === 'inUse' && features === undefined);
    assert(warns === isRisk, `The warning about a second triad is ${isRisk ? 'missing' : 'needless'}`);
    this.#tally.count(
      file.excesses.some(({ feature }) => isConfirmed(file, 'excess', feature)) && 'confirmed excess',
      atLoad.length > 0 && 'confirmed harm to use at a load',
      later.length > 0 && 'confirmed harm to use on a later day',
      isRisk && 'rehost that leaves a second triad',
    );
  }

  #checkOlder(file: SentFile, running: readonly Signed[]): void {
    const { licenses, grants, pools, issuedOn: today } = file;
    if (isCorrection(file)) {
      this.#combinable.clear();
      this.#updates = [];
    } else if (file.order.update === true) {
      const outdated = [...this.#combinable].filter((one) => !licenses.includes(one));
      this.#updates.push({ before: this.sent.at(-1)?.pools ?? [], after: pools, outdated });
    }
    for (const old of running) {
      const { id } = old.license;
      if (this.revoked.has(id)) assert(!licenses.includes(old), `The file has ${id}, which is revoked`);
      else if (grants.length === 0) assert.fail(`${id} is refunded, but not revoked`);
      else
        assert(
          licenses.some((one) => exclude(one, old)),
          `${id} adds to the newest file`,
        );
    }
    if (grants.length === 0) return;
    for (const one of licenses) this.#combinable.add(one);
    const added = Math.max(0, overdraftsIn(file, today) - overdraftsIn(this.sent.at(-1), today));
    this.#overdraftsMax = isCorrection(file) ? overdraftsIn(file, today) : this.#overdraftsMax + added;
    const days = daysFrom(today, pools.flatMap(changesOf));
    const near = (): number => Math.max(today, this.#random.pick(days) - this.#random.between(0, 1));
    for (const set of this.#combinations(today))
      for (const day of new Set([today, near(), near()]))
        checkCombination(set, { pools, updates: this.#updates, overdraftsMax: this.#overdraftsMax }, day);
  }

  /** Maximal sets that count together: in random order, and an old one with all the newest that allow it. */
  #combinations(today: number): Signed[][] {
    const newestFirst = [...this.#combinable].filter(({ last }) => last >= today).reverse();
    const shuffled = (): Signed[] =>
      newestFirst
        .map((one) => ({ one, key: this.#random.float() }))
        .sort((a, b) => a.key - b.key)
        .map(({ one }) => one);
    const orders = [
      shuffled(),
      [this.#random.pick(newestFirst), ...newestFirst],
      [this.#random.pick(newestFirst.slice(0, 3)), ...shuffled()],
    ];
    return orders.map((order) => {
      const set: Signed[] = [];
      for (const one of order) if (!set.some((other) => exclude(one, other))) set.push(one);
      return set;
    });
  }
}

function overdraftsIn(file: SentFile | undefined, today: number): number {
  return (file?.pools ?? []).filter(({ seats }) =>
    seats.some(({ terms, last }) => terms.overdraft !== undefined && last >= today),
  ).length;
}

function exclude(a: Signed, b: Signed): boolean {
  return a.license.id === b.license.id || a.supersedes.has(b.license.id) || b.supersedes.has(a.license.id);
}

/** A file needs licenses for its features and the changes ahead, and room for the ids that have not ended. */
function checkSize({ licenses, sold, pools, issuedOn: today }: SentFile, running: readonly Signed[]): void {
  const edges = sold.lines.flatMap(({ first, last }) => [first, last + 1]);
  const changes = daysFrom(today - graceDaysMax, edges).length;
  const most = Math.max(featureNames.length, pools.length) + 2 * changes + running.length / 20;
  assert(licenses.length <= most, `The file has ${licenses.length} licenses for ${changes} changes`);
  const ids = new Set(running.map(({ license }) => license.id));
  for (const { license, supersedes } of licenses)
    if (license.issuedAt.startsWith(dateOf(today)))
      for (const id of supersedes) assert(ids.has(id), `${license.id} lists ${id}, which has ended`);
}
