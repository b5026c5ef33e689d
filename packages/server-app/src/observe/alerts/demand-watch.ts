import type { LedgerEvent } from '@lic/core';
import { type Notice, notice } from '@lic/protocol';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { AlertOptions } from '../../options/alert-options.ts';
import { alertLimits } from './alert-registry.ts';

type Parts = Pick<ServerContext, 'runtime' | 'options' | 'ledger' | 'clock'>;

/** The time window of denials is divided into this many buckets. */
const steps = 60;

/**
 * Detects pools that stay full, and large numbers of denials. Every server watches its own ledger, so a leader change
 * does not restart the timers.
 */
export class DemandWatch {
  readonly #parts: Parts;
  readonly #startedMs: number;
  /** Keyed by feature and version, the oldest first. `sinceMs` is monotonic. */
  #full: readonly { readonly feature: string; readonly name: string; readonly sinceMs: number }[] = [];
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
    const alerts = this.#parts.options.alerts?.();
    return alerts?.channels.length === 0 ? undefined : alerts;
  }

  denied({ code, times }: Extract<LedgerEvent, { kind: 'denied' }>): void {
    const limits = this.#limits;
    if (limits === undefined) return;
    const stepMs = limits.denials.withinMs / steps;
    const atMs = Math.ceil(this.#parts.ledger.summary().licenseTimeMs / stepMs) * stepMs;
    const counts = this.#denials.get(atMs) ?? new Map<string, number>();
    this.#denials.set(atMs, counts.set(code, (counts.get(code) ?? 0) + times));
  }

  /** Samples the pools, and forgets old denials. */
  sample(): void {
    const { runtime, ledger, clock } = this.#parts;
    const limits = this.#limits;
    if (limits === undefined) return;
    const since = new Map(this.#full.map(({ name, sinceMs }) => [name, sinceMs]));
    this.#full = ledger
      .pools()
      .filter(({ free, count }) => free === 0 && count !== 0)
      .map(({ feature, version }) => {
        const name = `${feature} ${version}`;
        return { feature, name, sinceMs: since.get(name) ?? runtime.monotonic() };
      })
      .sort((a, b) => a.sinceMs - b.sinceMs);
    const nowMs = clock.stampMs();
    // A bucket is in the future if license time was set back.
    for (const atMs of this.#denials.keys())
      if (Math.abs(atMs - nowMs) > limits.denials.withinMs) this.#denials.delete(atMs);
  }

  notices(): readonly Notice[] {
    const limits = this.#limits;
    if (limits === undefined) return [];
    return [...this.#fullPools(limits), ...this.#manyDenials(limits)].filter(
      ({ code }) => !limits.ignore.includes(code),
    );
  }

  /**
   * Whether the cause of another server's notice may persist, although this server has not watched for long enough to
   * report it.
   */
  mayLast({ code, id }: Pick<Notice, 'code' | 'id'>): boolean {
    if (code === 'POOL_FULL') return this.#full.some(({ name }) => id === `${code}/${name}`);
    const watchedMs = this.#parts.runtime.monotonic() - this.#startedMs;
    return code === 'MANY_DENIALS' && watchedMs < (this.#limits?.denials.withinMs ?? 0);
  }

  #fullPools({ poolFullMs }: AlertOptions): readonly Notice[] {
    const nowMs = this.#parts.runtime.monotonic();
    return this.#full
      .slice(0, alertLimits.firingPerCodeMax)
      .filter(({ sinceMs }) => nowMs - sinceMs >= poolFullMs)
      .map(({ feature, name }) =>
        notice('POOL_FULL', `${name} has been fully in use for more than ${span(poolFullMs)}.`, {
          about: name,
          feature,
          values: { FEATURE: feature },
        }),
      );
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
