import type { LedgerEvent, LedgerSummary, PoolView } from '@lic/core';
import { type Notice, notice } from '@lic/protocol';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { AlertOptions } from '../../options/alert-options.ts';
import { type BusyPool, nextBusyPool } from './busy-pools.ts';
import { type NamedPool, poolNotices } from './pool-notices.ts';

interface Parts {
  readonly runtime: Pick<ServerContext['runtime'], 'monotonic'>;
  readonly options: Pick<ServerContext['options'], 'alerts'>;
  readonly clock: Pick<ServerContext['clock'], 'stampMs'>;
  readonly ledger: { walkPools(): Iterable<PoolView>; summary(): Pick<LedgerSummary, 'licenseTimeMs'> };
}

/** The time window of denials is divided into this many buckets. */
const steps = 60;
const defaultNearlyFullPercent = 90;

/**
 * Detects pools that stay full or nearly full, and large numbers of denials. Every server watches its own ledger, so a
 * leader change does not restart the timers.
 */
export class DemandWatch {
  readonly #parts: Parts;
  readonly #startedMs: number;
  /** Keyed by feature and version, the oldest first. `sinceMs` is monotonic. */
  #full: readonly (NamedPool & { readonly sinceMs: number })[] = [];
  /** Keyed by feature and version. */
  readonly #busy = new Map<string, BusyPool>();
  /**
   * Denial counts by code, keyed by the license time at which a bucket ends. So denials that a restart replays from the
   * log don't count as new.
   */
  readonly #denials = new Map<number, Map<string, number>>();

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#startedMs = parts.runtime.monotonic();
  }

  get #limits(): AlertOptions | undefined {
    return this.#parts.options.alerts?.();
  }

  denied({ code, times }: Extract<LedgerEvent, { kind: 'denied' }>): void {
    const limits = this.#limits;
    if (limits === undefined || limits.channels.length === 0) return;
    const stepMs = limits.denials.withinMs / steps;
    const atMs = Math.ceil(this.#parts.ledger.summary().licenseTimeMs / stepMs) * stepMs;
    const counts = this.#denials.get(atMs) ?? new Map<string, number>();
    this.#denials.set(atMs, counts.set(code, (counts.get(code) ?? 0) + times));
  }

  /** Samples the pools in steps, and forgets old denials. `firing` has the notice ids of the alerts that are firing. */
  *sample(firing: ReadonlySet<string>): Generator<void, void> {
    const { runtime, ledger, clock } = this.#parts;
    const limits = this.#limits;
    if (limits === undefined) {
      this.#full = [];
      this.#busy.clear();
      return;
    }
    const pools: PoolView[] = [];
    for (const pool of ledger.walkPools()) {
      pools.push(pool);
      yield;
    }
    const since = new Map(this.#full.map(({ name, sinceMs }) => [name, sinceMs]));
    this.#full = pools
      .filter(({ free, count }) => free === 0 && count !== 0)
      .map(({ feature, version }) => {
        const name = `${feature} ${version}`;
        return { feature, name, sinceMs: since.get(name) ?? runtime.monotonic() };
      })
      .sort((a, b) => a.sinceMs - b.sinceMs);
    this.#sampleBusy(pools, limits, firing);
    const nowMs = clock.stampMs();
    // A bucket is in the future if license time was set back.
    for (const atMs of this.#denials.keys())
      if (Math.abs(atMs - nowMs) > limits.denials.withinMs) this.#denials.delete(atMs);
  }

  notices(): readonly Notice[] {
    const limits = this.#limits;
    if (limits === undefined) return [];
    const isWanted = ({ code }: Notice): boolean => !limits.ignore.includes(code);
    return [...this.#fullPools(limits), ...this.#nearlyFullPools(limits), ...this.#manyDenials(limits)].filter(
      isWanted,
    );
  }

  /**
   * Whether the cause of another server's notice may persist, although this server has not watched for long enough to
   * report it.
   */
  mayLast({ code, id }: Pick<Notice, 'code' | 'id'>): boolean {
    if (code === 'POOL_FULL') return this.#full.some(({ name }) => id === `${code}/${name}`);
    const watchedMs = this.#parts.runtime.monotonic() - this.#startedMs;
    if (code === 'POOL_NEARLY_FULL')
      return this.#busy.has(id.slice(`${code}/`.length)) || watchedMs < (this.#limits?.poolFullMs ?? 0);
    return code === 'MANY_DENIALS' && watchedMs < (this.#limits?.denials.withinMs ?? 0);
  }

  #sampleBusy(pools: readonly PoolView[], limits: AlertOptions, firing: ReadonlySet<string>): void {
    const { poolFullMs: periodMs, poolNearlyFullPercent: percent = defaultNearlyFullPercent } = limits;
    const nowMs = this.#parts.runtime.monotonic();
    const longFull = new Set(this.#longFull(limits).map(({ name }) => name));
    const ended = new Set(this.#busy.keys());
    for (const pool of pools) {
      const name = `${pool.feature} ${pool.version}`;
      const isFiring = firing.has(`POOL_NEARLY_FULL/${name}`);
      const sample = { nowMs, percent, periodMs, isLongFull: longFull.has(name), isFiring };
      const before = this.#busy.get(name);
      const busy = nextBusyPool(before, pool, sample);
      if (busy === undefined) continue;
      // A new warning goes to the end of the map, so that it never displaces one that is shown.
      if (busy.isNearlyFull && before?.isNearlyFull === false) this.#busy.delete(name);
      this.#busy.set(name, busy);
      ended.delete(name);
    }
    for (const name of ended) this.#busy.delete(name);
  }

  /** A pool's `POOL_FULL` hides its early warning, whose alert stays open in the meantime. */
  #nearlyFullPools(limits: AlertOptions): readonly Notice[] {
    const { poolFullMs, poolNearlyFullPercent: percent = defaultNearlyFullPercent } = limits;
    const full = limits.ignore.includes('POOL_FULL') ? [] : this.#longFull(limits);
    const fullNames = new Set(full.map(({ name }) => name));
    const pools = [...this.#busy]
      .filter(([name, { isNearlyFull }]) => isNearlyFull && !fullNames.has(name))
      .map(([name, { feature }]) => ({ name, feature }));
    // The current usage is left out, because a changed text withdraws an acknowledgement.
    const textOf = (name: string): string =>
      `${name} is nearly full: more than ${percent}% of its available seats were in use for ${span(poolFullMs)}.`;
    return poolNotices('POOL_NEARLY_FULL', pools, textOf);
  }

  #longFull({ poolFullMs }: AlertOptions): readonly NamedPool[] {
    const nowMs = this.#parts.runtime.monotonic();
    return this.#full.filter(({ sinceMs }) => nowMs - sinceMs >= poolFullMs);
  }

  #fullPools(limits: AlertOptions): readonly Notice[] {
    const textOf = (name: string): string => `${name} has been fully in use for more than ${span(limits.poolFullMs)}.`;
    return poolNotices('POOL_FULL', this.#longFull(limits), textOf);
  }

  #manyDenials({ denials: { count, withinMs } }: AlertOptions): readonly Notice[] {
    const oldestMs = this.#parts.clock.stampMs() - withinMs;
    const byCode = new Map<string, number>();
    for (const [atMs, counts] of this.#denials)
      if (atMs >= oldestMs) for (const [code, times] of counts) byCode.set(code, (byCode.get(code) ?? 0) + times);
    const total = [...byCode.values()].reduce((sum, times) => sum + times, 0);
    if (total <= count) return [];
    const sorted = [...byCode].sort(([, a], [, b]) => b - a);
    const codes = sorted.map(([code, times]) => `${times} ${code}`);
    const text = `${total} requests were denied within ${span(withinMs)}: ${codes.join(', ')}.`;
    return [notice('MANY_DENIALS', text, { values: { CODE: sorted[0]![0] } })];
  }
}

function span(ms: number): string {
  return ms % 60_000 === 0 ? `${ms / 60_000} min` : `${ms / 1_000} s`;
}
