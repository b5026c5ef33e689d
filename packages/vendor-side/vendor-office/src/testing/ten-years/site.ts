import assert from 'node:assert/strict';
import { type GrantView, sha256Hex } from '@lic/core';
import { dayMs } from '@lic/runtime/internal/durations';
import type { SeededRandom } from '@lic/testkit';
import type { CheckedFile } from './checks/issued-files.ts';
import { isConfirmed } from './checks/sent-file.ts';
import { changesPerYear, type Feature, isStock, poolKey } from './model/catalog.ts';
import { changesOf, covers, daysFrom, newestReleaseOf, type Pool, usableOn } from './model/pools.ts';
import { dateOf } from './model/sold.ts';
import { SiteLedger } from './site-ledger.ts';

const holdersMax = 8;

const keyOf = ({ feature, version, takes }: GrantView): string =>
  poolKey(takes?.feature ?? feature, takes?.version ?? version);
const seatsIn = (grants: readonly GrantView[], { key }: Pool): number =>
  grants.reduce((sum, one) => (keyOf(one) === key ? sum + one.count : sum), 0);

/** The users of one customer. What the ledger gives them is checked against the newest file that was loaded. */
export class Site {
  newest: CheckedFile;
  readonly #sent: readonly CheckedFile[];
  readonly #servers: SiteLedger;
  readonly #random: SeededRandom;
  /** Running, booked and borrowed seats. */
  #holders: GrantView[] = [];
  /** The version of each used unit and change of a named user, by feature and period. */
  readonly #used = new Map<string, number[]>();

  /** @param sent The growing list of the customer's files. */
  constructor(sent: readonly CheckedFile[], random: SeededRandom) {
    this.newest = sent[0]!;
    this.#sent = sent;
    this.#random = random;
    this.#servers = new SiteLedger(this.newest.issuedOn);
    this.#servers.add(this.newest);
  }

  /** Lets time pass. A seat may end with its borrow, on a day that is not paid for, or on one that was confirmed. */
  advance(today: number): void {
    const since = this.#servers.today;
    this.#servers.advance(today);
    this.#checkHolders((grant) => {
      const { pools, harms } = this.newest;
      if (grant.untilMs !== undefined && grant.untilMs <= this.#servers.nowMs) return true;
      if (harms.some(({ feature, day }) => feature === grant.feature && since < day && day <= today)) return true;
      return daysFrom(since, pools.flatMap(changesOf)).some((day) => day <= today && !covers(pools, grant, day));
    });
  }

  /** A seat may end only if this file or a skipped one doesn't cover it, or was confirmed to harm its feature. */
  load(file: CheckedFile): void {
    const { today } = this.#servers;
    const owners = this.#owners().filter((seat) => this.#paid(poolKey(seat.feature, seat.version)).least > 0);
    if (!this.#servers.add(file, { isOutdated: file.number < this.newest.number })) return;
    const steps = this.#sent.slice(this.newest.number + 1, file.number + 1);
    this.newest = steps.at(-1) ?? this.newest;
    const mayEnd = (use: { feature: string; version: string }): boolean =>
      steps.some((step) => !covers(step.pools, use, today) || isConfirmed(step, 'inUse', use.feature));
    this.#checkHolders(mayEnd);
    const kept = this.#owners().filter((seat) => this.#paid(poolKey(seat.feature, seat.version)).most > 0);
    for (const seat of owners)
      assert(kept.some(({ user }) => user === seat.user) || mayEnd(seat), `${seat.user} has lost a named seat`);
  }

  work(): void {
    const random = this.#random;
    const feature = random.pick(['compare', 'compare', 'merge', 'mesh'] as const);
    this.#takeAll(feature);
    if (this.#holders.length >= holdersMax) this.#release(random.pick(this.#holders));
    this.#hold(feature);
    this.#consume(random.pick(['render', 'render', 'export', 'scan'] as const));
    if (this.#pools('design').length > 0) this.#useNamedSeats();
  }

  #pools(feature: Feature): Pool[] {
    return this.newest.pools.filter((pool) => pool.feature === feature);
  }

  #paid(key: string) {
    return usableOn(
      this.newest.pools.find((pool) => pool.key === key),
      this.#servers.today,
    );
  }

  #anyVersion(feature: Feature): number {
    return this.#random.pick([1, ...this.#pools(feature).map(({ version }) => version)]);
  }

  #checkHolders(mayEnd: (grant: GrantView) => boolean): void {
    const { ledger } = this.#servers;
    this.#holders = this.#holders.flatMap((grant) => {
      const { id, state, feature, version, session } = grant;
      const now = state === 'borrowed' ? ledger.borrow(id) : ledger.grant(id);
      if (now?.state === state) return { ...now, session };
      assert(mayEnd(grant), `A holder has lost the ${state} seat of ${feature} ${version}`);
      this.#release(grant);
      return [];
    });
  }

  #release(grant: GrantView): void {
    if (grant.state === 'borrowed') this.#servers.run({ kind: 'return', borrow: grant.id });
    else this.#servers.close(grant.session);
    this.#holders = this.#holders.filter((one) => one !== grant);
  }

  #hold(feature: Feature): void {
    const request = { ...this.#servers.request(feature), version: String(this.#anyVersion(feature)) };
    const untilMs = this.#servers.nowMs + 89.25 * dayMs;
    const reply = this.#servers.run(
      this.#random.pick([
        { kind: 'checkout', ...request },
        { kind: 'checkout', ...request, book: true, booking: sha256Hex(request.session) },
        { kind: 'borrow', ...request, borrow: request.session.replace('s', 'b'), untilMs },
      ] as const),
    );
    if (reply.kind === 'granted') this.#holders.push(reply.grant);
    else if (reply.kind === 'borrowed') this.#holders.push(reply.borrow);
    else assert.equal(reply.kind, 'denied');
  }

  /** One release takes every free seat, and gives it back. Holders above a smaller count stay (I2). */
  #takeAll(feature: Feature): void {
    const { today } = this.#servers;
    const pools = this.#pools(feature);
    const ends = pools.flatMap(({ seats }) => seats.flatMap(({ maintainedUntil }) => maintainedUntil ?? []));
    const [version, release] = [
      this.#anyVersion(feature),
      this.#random.pick([today, ...ends]) + this.#random.pick([0, 0, 1]),
    ];
    const grants = this.#servers.takeAll(feature, { version: String(version), releasedAt: dateOf(release) });
    for (const grant of grants)
      assert(this.#paid(keyOf(grant)).most > 0, `${keyOf(grant)} is granted, but not paid for`);
    for (const pool of pools) {
      const { least, most } = usableOn(pool.version >= version ? pool : undefined, today);
      const isPaid = pool.seats.some((seats) => seats.graceEnd >= today && newestReleaseOf(seats) >= release);
      const isBarred = pool.seats.every(({ maintainedUntil = Infinity }) => maintainedUntil < release);
      const [free, held] = [seatsIn(grants, pool), seatsIn(this.#holders, pool)];
      assert(
        free >= (isPaid ? least - held : 0) && free <= (isBarred ? 0 : Math.max(0, most - held)),
        `${pool.key} has ${free} free and ${held} held seats for a release of ${dateOf(release)}, but ${least} to ${most} were sold`,
      );
    }
    for (const { session } of grants) this.#servers.close(session);
  }

  #versionsLoaded(feature: Feature): number[] {
    const features = this.#servers.ledger.license()?.features ?? [];
    return [...new Set(features.flatMap(({ name, version }) => (name === feature ? Number(version) : [])))];
  }

  /** Use counts against the lowest of `versions` that serves it. */
  #counter(feature: Feature, period: string | number, versions = this.#versionsLoaded(feature)) {
    const used = this.#used.get(`${feature} ${period}`) ?? [];
    this.#used.set(`${feature} ${period}`, used);
    const successorOf = (version: number): string =>
      poolKey(feature, Math.min(...versions.filter((one) => one >= version)));
    return { used, usedIn: (key: string): number => used.filter((version) => successorOf(version) === key).length };
  }

  #consume(feature: Feature): void {
    const period = isStock(feature) ? this.newest.sold.refunds : dateOf(this.#servers.today).slice(0, 7);
    const { used, usedIn } = this.#counter(feature, period);
    const version = isStock(feature) ? 1 : this.#anyVersion(feature);
    const unit = this.#servers.consume(feature, { version: String(version) });
    const keys = unit
      ? [poolKey(feature, unit.version)]
      : this.#pools(feature).flatMap((pool) => (pool.version >= version ? pool.key : []));
    const left = unit ? unit.left + 1 : 0;
    for (const key of keys) {
      const { least, most } = this.#paid(key);
      assert(
        left >= least - usedIn(key) && left <= Math.max(0, most - usedIn(key)),
        `${key} has ${left} units left after ${usedIn(key)}, but ${least} to ${most} were sold`,
      );
    }
    if (unit) used.push(Number(unit.version));
  }

  #owners() {
    return [...this.#servers.ledger.namedSeats()].filter(({ isFree }) => !isFree);
  }

  /** A new user gets a seat that nobody owns. Otherwise an administrator tries to reassign one. */
  #useNamedSeats(): void {
    const all = this.#owners();
    const request = this.#servers.request('design');
    const reply = this.#servers.run({ kind: 'checkout', ...request });
    const isGranted = reply.kind === 'granted';
    if (isGranted) this.#servers.close(request.session);
    for (const key of isGranted ? [keyOf(reply.grant)] : this.#pools('design').map((pool) => pool.key)) {
      const owners = all.filter(({ feature, version }) => poolKey(feature, version) === key);
      const { least, most } = this.#paid(key);
      assert(
        isGranted ? owners.length < most : owners.length >= least,
        `A seat of ${key} was ${reply.kind} with ${owners.length} owners, but ${least} to ${most} were sold`,
      );
      if (!isGranted && least > 0 && owners.length === least && this.#versionsLoaded('design').length === 1)
        this.#reassign(this.#random.pick(owners), request.opening.user);
    }
  }

  #reassign(seat: { user: string; version: string }, user: string): void {
    // After a time without the feature, only one version's owners move on. The others keep their changes.
    const versions = this.#owners().map(({ version }) => Number(version));
    const { used, usedIn } = this.#counter('design', dateOf(this.#servers.today).slice(0, 4), versions);
    const changes = usedIn(poolKey('design', seat.version));
    const reply = this.#servers.run({ kind: 'name', feature: 'design', free: seat.user, user });
    // A seat that returns to a lower version brings its change along.
    assert(
      reply.kind === 'ok' ? changes < changesPerYear : used.length >= changesPerYear,
      `A named seat's change ${changes + 1} of the year was ${reply.kind}`,
    );
    if (reply.kind === 'ok') used.push(Number(seat.version));
  }
}
