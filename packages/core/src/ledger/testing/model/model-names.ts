import { periodEndMs, periodStartMs } from '../../../license/period.ts';
import type { NameCommand } from '../../commands/commands.ts';
import { foldedNamesVersion } from '../../contract/ledger-versions.ts';
import type { NamedSeatView } from '../../contract/views.ts';
import type { Ask } from './model-policy.ts';
import { denial, ModelReasons } from './model-reasons.ts';
import type { Name, Share } from './model-records.ts';
import { type ModelDenial, type ModelReply, rejected } from './model-replies.ts';
import {
  activeParts,
  countOf,
  isNamed,
  type ModelPool,
  type ModelSource,
  poolsOf,
  sharingOf,
  sum,
} from './model-terms.ts';

const refusals = { taken: 'SEATS_TAKEN', leaving: 'SEAT_IN_USE', changesUsed: 'CHANGES_USED' } as const;

/** The model's named users. */
export class ModelNames extends ModelReasons {
  /** In the order of first assignment. */
  names: Name[] = [];

  /** The first of the pools in which the user has a seat of their own and can use it once more. */
  protected ownSeat(pools: readonly ModelSource[], ask: Ask) {
    const user = this.userOf(ask);
    const pool = pools.filter(isNamed).find((one) => {
      const name = this.nameOf(one, user);
      if (name !== undefined) return this.#isReady(one, user, name);
      return this.useOf(one, user) !== undefined && this.#canBeNamed(one, user);
    });
    return pool === undefined || (ask.countMin ?? ask.count) > 1 ? undefined : { pool, count: 1 };
  }

  /** The first pool that would assign the user a seat on request. */
  protected seatToName(pools: readonly ModelSource[], ask: Ask) {
    const user = this.userOf(ask);
    const pool = pools
      .filter(isNamed)
      .find((one) => this.nameOf(one, user) === undefined && this.#canBeNamed(one, user));
    return pool === undefined || (ask.countMin ?? ask.count) > 1 ? undefined : { pool, count: 1 };
  }

  #canBeNamed(pool: ModelPool, user: string): boolean {
    const choice = this.#choose(pool, user);
    return !isRefusal(choice) && this.#isReady(pool, user, choice);
  }

  /** Assigns an available seat on a user's first use of the pool. */
  protected assignSeatOnFirstUse(pool: ModelPool, user: string): void {
    if (!isNamed(pool) || this.nameOf(pool, user) !== undefined) return;
    const choice = this.#choose(pool, user);
    if (!isRefusal(choice)) this.#give(pool, choice, user);
  }

  /** The denial for a user without a seat. Null if waiting may help. */
  protected unnamed(pools: readonly ModelSource[], ask: Ask): ModelDenial | null {
    const user = this.userOf(ask);
    if (pools.some((pool) => !isNamed(pool) || this.nameOf(pool, user) !== undefined)) return null;
    const choices = pools.map((pool) => ({ pool, choice: this.#choose(pool, user) }));
    const { pool, choice } = choices.find((one) => one.choice !== 'taken') ?? choices[0]!;
    const count = countOf(activeParts(pool, this.timeMs));
    const { per } = pool.parts[0]!.named!;
    const named = this.names.filter((name) => name.pool === pool.key && !name.isFree);
    const holders = named.map((name) => ({ user: name.user, host: '', count: 1, sinceMs: name.sinceMs }));
    if (choice === 'taken') return denial('NOT_NAMED', ask, { count, holders: holders.slice(0, 10) });
    if (choice === 'changesUsed')
      return denial('CHANGES_USED', ask, { count, earliestMs: periodEndMs(per, this.timeMs) });
    return denial('NO_SEATS', ask, this.seats(ask, pools));
  }

  protected name(command: NameCommand): ModelReply {
    const { feature, version, free, user } = command;
    const pools = poolsOf(this.features).filter((one) => one.name === feature && isNamed(one));
    const [pool, other] = pools.filter((one) => version === undefined || one.version === version);
    if (pool === undefined) return rejected('UNKNOWN_FEATURE');
    if (other !== undefined) return rejected('VERSION_NEEDED');
    const has = user !== undefined && this.nameOf(pool, user) !== undefined;
    const given =
      free === undefined || (user !== undefined && this.isSameUser(free, user)) ? undefined : this.nameOf(pool, free);
    if (free !== undefined && given === undefined && !has) return rejected('NOT_NAMED');
    if (
      given !== undefined &&
      this.borrowed.some((one) => one.pool === pool.key && this.isSameUser(one.user, given.user))
    )
      return rejected('SEAT_BORROWED');
    if (given !== undefined) given.isFree = true;
    const choice = user === undefined || has ? null : this.#choose(pool, user, given);
    if (choice !== null && isRefusal(choice)) {
      if (given !== undefined) given.isFree = false;
      return rejected(refusals[choice]);
    }
    for (const grant of this.held)
      if (given !== undefined && grant.pool === pool.key && this.isSameUser(this.userOf(grant), given.user))
        grant.ending ??= { reason: 'revoked', note: 'the seat is for another user' };
    if (choice !== null) this.#give(pool, choice, user!);
    return { kind: 'ok' };
  }

  /** The named seats in the form of the ledger's view. */
  viewNames(): readonly NamedSeatView[] {
    const withUser = this.names.filter(({ user }) => user !== '');
    return withUser.map(({ pool, user, sinceMs, isFree }) => {
      const [feature = '', version = ''] = pool.split(' ');
      return { feature, version, user, sinceMs, ...(isFree ? { isFree } : {}) };
    });
  }

  protected override isServable(ask: Ask): boolean {
    const pools = this.admitted(ask).filter((pool) => !isNamed(pool) || this.ownsSeat(pool, ask));
    return this.isEnough(pools, ask);
  }

  protected override ownsSeat(pool: ModelPool, ask: Ask): boolean {
    return this.nameOf(pool, this.userOf(ask)) !== undefined;
  }

  protected nameOf({ key }: ModelPool, user: string): Name | undefined {
    return this.names.find((name) => name.pool === key && this.isSameUser(name.user, user) && !name.isFree);
  }

  protected userOf(ask: Pick<Ask, 'session' | 'named'>): string {
    return this.whoIs(ask).user;
  }

  /** The user's share of the pool. Checkouts and borrows use the same seat. */
  protected useOf({ key }: ModelPool, user: string): Share | undefined {
    const taken = [...this.held, ...this.borrowed].filter(({ pool }) => pool === key);
    const shares = taken.flatMap(({ share }) => share ?? []).sort((a, b) => a.serial - b.serial);
    return shares.find(({ terms }) => terms === sharingOf(['user'], [this.seatUser(user)]));
  }

  #isReady(pool: ModelPool, user: string, name: Name | 'new'): boolean {
    const use = this.useOf(pool, user);
    const uses = [...this.held, ...this.borrowed].filter(({ share }) => share === use).length;
    if (use !== undefined) return uses < (pool.parts[0]!.sharersMax ?? Number.POSITIVE_INFINITY);
    return (
      (name === 'new' || !this.#isLeaving(pool, name)) && this.inUse(pool.key) < countOf(activeParts(pool, this.timeMs))
    );
  }

  /** Whether the previous user still uses the seat. A use that runs on its user's own seat does not count. */
  #isLeaving(pool: ModelPool, { leaving }: Name): boolean {
    if (leaving === null || ![...this.held, ...this.borrowed].some(({ share }) => share === leaving)) return false;
    const owners = this.names.filter((name) => name.pool === pool.key && !name.isFree);
    return this.ledgerVersion < foldedNamesVersion || !owners.some(({ user }) => this.useOf(pool, user) === leaving);
  }

  /** Chooses a seat for a user who has none: their former seat, a new one, or another user's former seat. */
  #choose(pool: ModelPool, user: string, given?: Name): Name | 'new' | keyof typeof refusals {
    const names = this.names.filter((name) => name.pool === pool.key);
    const parts = activeParts(pool, this.timeMs);
    if (names.filter(({ isFree }) => !isFree).length >= countOf(parts)) return 'taken';
    const own = names.find((name) => this.isSameUser(name.user, user));
    if (own !== undefined) return own;
    const use = this.useOf(pool, user);
    if (names.some(({ leaving }) => leaving !== null && leaving === use)) return 'leaving';
    if (names.length < countOf(parts)) return 'new';
    const spares = names.filter((name) => name.user === '');
    const spare = spares.find((name) => !this.#isLeaving(pool, name));
    if (spare !== undefined) return spare;
    if (this.#changes(pool) >= sum(parts.map(({ named }) => named!.changesMax))) return spares[0] ?? 'changesUsed';
    const left = names.find(
      (name) => name.isFree && this.useOf(pool, name.user) === undefined && !this.#isLeaving(pool, name),
    );
    return given ?? left ?? spares[0] ?? 'leaving';
  }

  #changes({ key, parts }: ModelPool): number {
    const fromMs = periodStartMs(parts[0]!.named!.per, this.timeMs);
    const recent = this.names.filter(({ pool, sinceMs }) => pool === key && sinceMs >= fromMs);
    const { calendar } = this;
    const moved = calendar.state.steps.resets === 0 ? 0 : calendar.counted(key, 'changes', parts[0]!.named!.per);
    return Math.max(moved, ...recent.map(({ change }) => change));
  }

  #give(pool: ModelPool, choice: Name | 'new', user: string): void {
    if (choice === 'new') {
      this.names.push({
        pool: pool.key,
        origin: pool.key,
        change: 0,
        user,
        sinceMs: this.timeMs,
        isFree: false,
        leaving: null,
      });
      return;
    }
    choice.isFree = false;
    if (this.isSameUser(choice.user, user)) return;
    if (choice.user === '') {
      choice.user = user;
      choice.change = this.#changes(pool);
      choice.sinceMs = this.timeMs;
      return;
    }
    choice.leaving = this.useOf(pool, choice.user) ?? choice.leaving;
    choice.user = user;
    choice.change = this.#changes(pool) + 1;
    this.calendar.count(pool.key, 'changes', pool.parts[0]!.named!.per, 1);
    choice.sinceMs = this.timeMs;
  }
}

function isRefusal(choice: Name | string): choice is keyof typeof refusals {
  return typeof choice === 'string' && choice !== 'new';
}
