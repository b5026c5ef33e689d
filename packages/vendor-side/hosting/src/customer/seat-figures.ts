import type { Ledger, LedgerResult } from '@lic/core';
import { SerialQueue } from '@lic/runtime/internal/async';
import type { HostedFigures } from '@lic/vendor/internal/hosting';
import * as z from 'zod';
import type { CustomerStorage } from '../storage/hosting-storage.ts';
import { readDocument, writeDocument } from './json-document.ts';
import type { Surplus } from './surplus-watch.ts';

/** What a pull may carry. The size leaves room for its other fields within the office's limit for a request. */
export const figureLimits = { days: 30, features: 500, bytes: 900_000 } as const;

const dayMs = 86_400_000;
const figuresDocument = 'figures';

const dayCountSchema = z.object({ day: z.int(), peak: z.int(), denials: z.int() });
const storedSchema = z.object({
  /** The counts include the log up to this index. */
  index: z.int(),
  features: z.array(z.object({ feature: z.string(), days: z.array(dayCountSchema) })),
});

/** One feature's use on a day, which is numbered from 1970 in UTC. */
type DayCount = z.infer<typeof dayCountSchema>;
type FeatureFigures = HostedFigures['features'][number];
type Seats = Pick<FeatureFigures, 'licensed' | 'inUse'>;

interface SeatFiguresParts {
  readonly storage: Pick<CustomerStorage, 'read' | 'write'>;
  readonly ledger: () => Pick<Ledger, 'summary' | 'pools'>;
}

/**
 * Counts the daily peak and the denials of each feature from the commands that a server applies. The counts are stored
 * only before a snapshot replaces those commands. Each start counts the rest of the log again, so a crash loses nothing.
 */
export class SeatFigures {
  readonly #parts: SeatFiguresParts;
  readonly #writes = new SerialQueue();
  readonly #counts = new Map<string, Map<number, DayCount>>();
  /** The seats of each feature after the last command, and that command's day. */
  #seats = new Map<string, Seats>();
  #day = 0;
  #storedIndex = 0;
  #index = 0;
  /** How often license time was set back. */
  #resets = 0;
  #hasChanged = false;

  constructor(parts: SeatFiguresParts) {
    this.#parts = parts;
  }

  /** Reads the stored counts. It is called before the server applies its log. */
  async load(): Promise<void> {
    const { index = 0, features = [] } = (await readDocument(this.#parts.storage, figuresDocument, storedSchema)) ?? {};
    this.#storedIndex = index;
    for (const { feature, days } of features) this.#counts.set(feature, new Map(days.map((one) => [one.day, one])));
  }

  /** Takes the state of a snapshot. */
  restored(): void {
    this.#observe();
  }

  /** Counts a command. `isReplayed`: it was in the log when the server started. */
  applied({ events, reply }: LedgerResult, index: number, isReplayed: boolean): void {
    this.#index = index;
    this.#observe();
    if (isReplayed && index <= this.#storedIndex) return;
    // The event `denied` is of no use here: it reports repeated denials late, perhaps only after a sleep.
    if (reply.kind === 'denied') this.#countDenial(reply.denial.feature);
    for (const event of events)
      if (event.kind === 'unqueued' && event.denial !== undefined) this.#countDenial(event.entry.feature);
  }

  /** Tells where the log ended at the start. If it has lost entries, their indexes will be used again. */
  async opened(loadedIndex: number): Promise<void> {
    this.#index = Math.max(this.#index, loadedIndex);
    if (this.#storedIndex <= loadedIndex) return;
    this.#hasChanged = true;
    await this.keep();
  }

  /** Stores the counts, if they have changed. */
  keep(): Promise<void> {
    return this.#writes.run(async () => {
      if (!this.#hasChanged) return;
      this.#hasChanged = false;
      const features = [...this.#counts.keys()]
        .map((feature) => ({ feature, days: this.#recentDays(feature) }))
        .filter(({ days }) => days.length > 0);
      try {
        await writeDocument(this.#parts.storage, figuresDocument, { index: this.#index, features });
      } catch (error) {
        this.#hasChanged = true;
        throw error;
      }
    });
  }

  /** Resolves once no write is in flight. */
  settled(): Promise<void> {
    return this.#writes.run(async () => {});
  }

  /** The figures of the licensed features. If they exceed the limits, those without a surplus and with the fewest denials are left out. */
  report(nowMs: number, surpluses: readonly Surplus[] = []): HostedFigures {
    this.#passTo(Math.floor(nowMs / dayMs));
    const all = [...this.#seats].map(([feature, seats]): FeatureFigures => {
      const days = this.#recentDays(feature).map((count) => ({ ...count, day: dateOf(count.day) }));
      return { feature, ...seats, ...surplusOf(feature, surpluses), days };
    });
    const kept = withinLimits(all);
    return { atMs: Math.floor(nowMs), features: all.filter((one) => kept.has(one)) };
  }

  #observe(): void {
    const ledger = this.#parts.ledger();
    const { licenseTimeMs, timeSteps } = ledger.summary();
    const today = Math.floor(licenseTimeMs / dayMs);
    if (timeSteps.resets !== this.#resets) this.#day = Math.min(this.#day, today);
    this.#resets = timeSteps.resets;
    this.#passTo(today);
    this.#seats = new Map();
    for (const { feature, count, inUse } of ledger.pools()) {
      const others = this.#seats.get(feature) ?? { licensed: 0, inUse: 0 };
      const licensed = others.licensed + (count === 'uncounted' ? 0 : count);
      this.#seats.set(feature, { licensed, inUse: others.inUse + inUse });
    }
    this.#raisePeaks(this.#day);
  }

  /** Seats that stay taken, such as borrowed ones, count on the days without a command too. */
  #passTo(today: number): void {
    for (let day = Math.max(this.#day + 1, today - figureLimits.days + 1); day <= today; day++) this.#raisePeaks(day);
    this.#day = Math.max(this.#day, today);
  }

  #raisePeaks(day: number): void {
    for (const [feature, { inUse }] of this.#seats)
      if (inUse > (this.#counts.get(feature)?.get(day)?.peak ?? 0)) this.#change(feature, day).peak = inUse;
  }

  /** A client can invent any number of names, so only those of the license count. */
  #countDenial(feature: string): void {
    if (this.#seats.has(feature)) this.#change(feature, this.#day).denials++;
  }

  #change(feature: string, day: number): DayCount {
    const days = this.#counts.get(feature) ?? new Map<number, DayCount>();
    const count = days.get(day) ?? { day, peak: 0, denials: 0 };
    this.#counts.set(feature, days.set(day, count));
    this.#hasChanged = true;
    return count;
  }

  /** Forgets the other days. Later ones exist after a wrong clock was set back. */
  #recentDays(feature: string): DayCount[] {
    const days = this.#counts.get(feature) ?? new Map<number, DayCount>();
    for (const day of days.keys()) if (day <= this.#day - figureLimits.days || day > this.#day) days.delete(day);
    return [...days.values()].sort((a, b) => a.day - b.day);
  }
}

const dateOf = (day: number): string => new Date(day * dayMs).toISOString().slice(0, 10);

/** Sums up the surplus of a feature's versions. */
function surplusOf(feature: string, surpluses: readonly Surplus[]): Pick<FeatureFigures, 'surplus'> {
  const pools = surpluses.filter((pool) => pool.feature === feature);
  if (pools.length === 0) return {};
  const seats = pools.reduce((sum, { inUse, allowed }) => sum + inUse - allowed, 0);
  return { surplus: { seats, sinceMs: Math.min(...pools.map(({ sinceMs }) => sinceMs)) } };
}

function withinLimits(features: readonly FeatureFigures[]): ReadonlySet<FeatureFigures> {
  const denialsOf = ({ days }: FeatureFigures): number => days.reduce((sum, { denials }) => sum + denials, 0);
  const excessOf = ({ surplus }: FeatureFigures): number => surplus?.seats ?? 0;
  const byNeed = features.toSorted(
    (a, b) => excessOf(b) - excessOf(a) || denialsOf(b) - denialsOf(a) || b.days.length - a.days.length,
  );
  const kept = new Set<FeatureFigures>();
  let bytes = 0;
  for (const one of byNeed.slice(0, figureLimits.features)) {
    bytes += Buffer.byteLength(JSON.stringify(one)) + 1;
    if (bytes > figureLimits.bytes) break;
    kept.add(one);
  }
  return kept;
}
