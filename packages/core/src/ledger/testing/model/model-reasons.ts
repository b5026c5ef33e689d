import type { DenialCode } from '../../contract/denial-codes.ts';
import type { Ask } from './model-policy.ts';
import type { ModelDenial } from './model-replies.ts';
import { ModelSeats } from './model-seats.ts';
import { versionOf } from './model-sources.ts';
import { activeParts, countOf, isMetered, type ModelSource, startMsOf, sum, supportEndMs } from './model-terms.ts';

/** Why a checkout is denied by the license, and the numbers that the denial names. */
export class ModelReasons extends ModelSeats {
  /** Why a checkout could not be served however many seats were free. */
  protected unfit(ask: Ask): ModelDenial | null {
    return this.unfitTerms(ask, false);
  }

  /** Why the license's terms deny the units or seats, however many are free. */
  protected unfitTerms(ask: Ask, isForUnits: boolean): ModelDenial | null {
    const all = this.sources(ask.feature);
    if (all.length === 0) return denial('UNKNOWN_FEATURE', ask);
    if (isMetered(all[0]!) !== isForUnits) return denial(isForUnits ? 'NOT_METERED' : 'METERED', ask);
    const versions = [...new Set(all.map(versionOf))];
    const sufficient = this.sufficient(ask);
    if (sufficient.length === 0) return denial('VERSION_NOT_LICENSED', ask, { versions });
    const pools = this.fitting(ask);
    const supportedUntilMs = Math.max(...sufficient.map(supportEndMs));
    if (pools.length === 0) return denial('RELEASE_NOT_COVERED', ask, { supportedUntilMs });
    const usable = pools.filter((pool) => activeParts(pool, this.timeMs).length > 0);
    if (usable.length === 0) {
      const isEarly = pools.some(({ parts }) => parts.some((part) => startMsOf(part) > this.timeMs));
      return isEarly ? denial('NOT_STARTED', ask, this.#earliest(ask)) : denial('EXPIRED', ask);
    }
    return this.#tooMany(ask, usable);
  }

  #tooMany(ask: Ask, usable: readonly ModelSource[]): ModelDenial | null {
    const most = Math.max(...usable.map((pool) => this.seatsAtMost(pool)));
    return (ask.countMin ?? ask.count) > most ? denial('COUNT_TOO_HIGH', ask, { count: most }) : null;
  }

  /** Denies a client for whom too few seats remain after the policy bars it from suites and tokens. */
  protected narrowed(ask: Ask, all = this.fitting(ask)): ModelDenial | null {
    const isUsable = (pool: ModelSource) => activeParts(pool, this.timeMs).length > 0;
    const open = all.filter((pool) => this.barredFrom(pool, ask) === null);
    if (open.length === all.length) return null;
    const barring = all.filter(isUsable).flatMap((pool) => this.barredFrom(pool, ask) ?? []);
    if (open.some(isUsable) || barring.length === 0) return this.#tooMany(ask, open.filter(isUsable));
    return denial(barring[0]!.code, ask, { rule: `policy line ${barring[0]!.line}` });
  }

  /** The denial of a checkout that could not be granted even with every seat free. */
  protected denyHopeless(asks: readonly Ask[]): ModelDenial | undefined {
    const found = this.hopeless(asks);
    if (found?.cause === undefined) return undefined;
    const { ask, seats, cause } = found;
    const { earliestMs: _earliestMs, ...facts } = this.seats(ask);
    const ofCode = { MAX_REACHED: {}, COUNT_TOO_HIGH: { count: seats }, RESERVED: facts };
    return denial(cause.code, ask, { rule: cause.rule, ...ofCode[cause.code] });
  }

  /** The counts and the holders of the pools that could serve the request. */
  protected seats(ask: Ask, pools = this.usable(ask)): Partial<ModelDenial> {
    // Converts a pool's seats to seats of the requested feature.
    const good = (pool: ModelSource, seats: number) => Math.floor(seats / pool.price);
    const count = sum(pools.map((pool) => good(pool, countOf(activeParts(pool, this.timeMs)))));
    const all = pools.map((pool) => this.capacity(pool, activeParts(pool, this.timeMs)));
    const capacity = sum(pools.map((pool, at) => good(pool, all[at]!)));
    const overdraft = count === Number.POSITIVE_INFINITY ? 0 : capacity - count;
    return {
      ...(count === Number.POSITIVE_INFINITY ? {} : { count }),
      ...(overdraft === 0 ? {} : { overdraft }),
      inUse: sum(
        pools.map((pool, at) => {
          const inUse = this.inUse(pool.key);
          return pool.price === 1 ? inUse : good(pool, all[at]!) - good(pool, all[at]! - inUse);
        }),
      ),
      queued: this.queueFor(ask.feature).length,
      holders: [...this.held, ...this.borrowed]
        .filter((taken) => pools.some(({ key }) => key === taken.pool))
        .slice(0, 10)
        .map((taken) => {
          const { user, host } = 'requester' in taken ? taken : this.whoIs(taken);
          return { user, host, count: Math.floor(taken.count / taken.price), sinceMs: taken.sinceMs };
        }),
      ...this.#earliest(ask),
    };
  }

  /** The next known time at which more seats become available. */
  #earliest(ask: Ask): Pick<ModelDenial, 'earliestMs'> {
    const pools = this.fitting(ask);
    const borrows = this.borrowed.map(({ pool, untilMs, marginMs }) => ({ pool, untilMs: untilMs + marginMs }));
    const ends = [...this.lingering, ...borrows].filter((one) => pools.some(({ key }) => key === one.pool));
    const starts = pools.flatMap(({ parts }) => parts.map(startMsOf)).filter((at) => at > this.timeMs);
    const earliestMs = Math.min(...starts, ...ends.map(({ untilMs }) => untilMs));
    return Number.isFinite(earliestMs) ? { earliestMs } : {};
  }

  /**
   * Adds the field of the license that causes the denial. For a feature without its own seats, that is the suite or the
   * tokens that cover it.
   */
  protected placed(why: ModelDenial): ModelDenial {
    const feature = /features\[(\w+)\]/.exec(why.rule)?.[1] ?? '';
    const [first] = this.sources(feature);
    if (first === undefined || first.as === null) return why;
    const list = first.parts[0]!.suite === undefined ? 'tokens' : 'suite';
    const rule = why.rule
      .replace(`features[${feature}].version`, `features[${feature}].${list}`)
      .replace(`features[${feature}]`, `features[${first.name}]`);
    return { ...why, rule };
  }
}

/** The location of the rule for each denial code. */
const wheres: Partial<Record<DenialCode, (feature: string) => string>> = {
  UNKNOWN_FEATURE: () => 'license features[].name',
  METERED: (name) => `license features[${name}].metered`,
  NOT_METERED: (name) => `license features[${name}].metered`,
  BORROW_NOT_LICENSED: (name) => `license features[${name}].borrow`,
  BORROW_TOO_LONG: (name) => `license features[${name}].borrow.longestSeconds`,
  BORROW_LIMIT: (name) => `license features[${name}].borrow.countMax`,
  VERSION_NOT_LICENSED: (name) => `license features[${name}].version`,
  RELEASE_NOT_COVERED: (name) => `license features[${name}].supportedUntil`,
  NOT_STARTED: (name) => `license features[${name}].startsAt`,
  EXPIRED: (name) => `license features[${name}].expiresAt`,
  NOT_NAMED: (name) => `license features[${name}].named`,
  CHANGES_USED: (name) => `license features[${name}].named.changesMax`,
  NOT_OPEN_YET: () => 'server opening',
  OTHER_INSTANCE: () => 'server instance',
  KEY_REMOVED: () => 'server personalKey',
  KEY_EXPIRED: () => 'server personalKey',
  KEY_REPLACED: () => 'server personalKey',
  KEY_REQUIRED: () => 'server personalKey',
  KEY_OTHER_USER: () => 'server personalKey',
  INVALID_REQUEST: () => 'server request',
};

/** Builds a denial of the model. The defaults are those for a lack of seats. */
export function denial(code: DenialCode, { feature, count }: Ask, facts: Partial<ModelDenial> = {}): ModelDenial {
  return {
    code,
    requested: count,
    rule: wheres[code]?.(feature) ?? `license features[${feature}].count`,
    ...facts,
  };
}
