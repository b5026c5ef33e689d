import type { ConsumeCommand } from '../../commands/commands.ts';
import { ledgerLimits } from '../../contract/limits.ts';
import type { ConsumptionView } from '../../contract/views.ts';
import { ModelBorrows } from './model-borrows.ts';
import type { Ask } from './model-policy.ts';
import { denial } from './model-reasons.ts';
import type { Client } from './model-records.ts';
import { type ModelDenial, type ModelReply, refused } from './model-replies.ts';
import { activeParts, countOf, countsFor, licensedEndMs, type ModelPool, startMsOf, sum } from './model-terms.ts';

/** One consumption. The model keeps all of them. */
interface Used {
  readonly id: string;
  readonly pool: string;
  /** The name of their counter. */
  readonly counter: string;
  readonly atMs: number;
  readonly view: ConsumptionView;
}

/** The model's metered units. It has no counters: a period's use is summed from all consumptions. */
export class ModelMeters extends ModelBorrows {
  used: Used[] = [];

  /** Units of a pool that were used in the current period. */
  usedOf(pool: ModelPool): number {
    if (!this.calendar.isPlain) return this.calendar.unitsUsed(pool.key);
    const counter = counterOf(pool, this.timeMs);
    return sum(
      this.used
        .filter((one) => countsFor(this.features, one.pool, pool.key) && one.counter === counter)
        .map(({ view }) => view.count),
    );
  }

  protected consume(client: Client, command: ConsumeCommand): ModelReply {
    const { consumption: id, feature, count, countMin = count, seq } = command;
    const { epoch } = client;
    if (this.past.has(id)) {
      client.past.set(seq, { type: 'refused' });
      return refused('REFUSED');
    }
    if (this.remembered(id) === undefined) {
      const ask = { ...command, feature, session: client.id, named: command };
      const found = countMin > count ? denial('INVALID_REQUEST', ask) : this.#unitsFor(ask, countMin);
      const part = 'code' in found ? this.placed(found) : found;
      if ('code' in part) {
        client.past.set(seq, { type: 'denied', denial: part });
        return { kind: 'denied', epoch, denial: part };
      }
      this.#use(id, part.pool, part.count);
    }
    client.past.set(seq, { type: 'consumed', id });
    return this.#consumedNow(client, id);
  }

  protected override giveBack(id: string): ModelReply {
    if (this.remembered(id) !== undefined) this.used = this.used.filter((one) => one.id !== id);
    if (!this.borrowed.some((one) => one.id === id)) this.calendar.refund(id);
    return super.giveBack(id);
  }

  protected override became(client: Client, seq: number): ModelReply {
    const past = client.past.get(seq);
    return past?.type === 'consumed' ? this.#consumedNow(client, past.id) : super.became(client, seq);
  }

  #use(id: string, pool: ModelPool, count: number): void {
    const { key, name: feature, version } = pool;
    const counter = counterOf(pool, this.timeMs);
    const licensed = countOf(activeParts(pool, this.timeMs));
    const used = this.usedOf(pool) + count;
    const resetsAtMs = endOf(pool, this.timeMs);
    const view: ConsumptionView = {
      feature,
      version,
      count,
      left: Math.max(0, licensed - used),
      ...(resetsAtMs === null ? {} : { resetsAtMs }),
      ...(used > licensed ? { overdraft: true as const } : {}),
      ...(this.timeMs < licensedEndMs(pool) ? {} : { inGrace: true as const }),
    };
    this.used.push({ id, pool: key, counter, atMs: this.timeMs, view });
    this.calendar.consume(id, view);
  }

  #unitsFor(ask: Ask, countMin: number): { readonly pool: ModelPool; readonly count: number } | ModelDenial {
    const unfit = this.unfitTerms(ask, true) ?? this.closed(ask);
    if (unfit !== null) return unfit;
    const barred = this.barred(ask);
    if (barred !== null) return barred;
    const pools = this.usable(ask);
    for (const least of [ask.count, countMin])
      for (const isOverdraft of [false, true])
        for (const pool of pools) {
          const parts = activeParts(pool, this.timeMs);
          const left = (isOverdraft ? this.capacity(pool, parts) : countOf(parts)) - this.usedOf(pool);
          if (left >= least) return { pool, count: Math.min(left, ask.count) };
        }
    const resets = pools.flatMap((pool) => endOf(pool, this.timeMs) ?? []);
    const count = sum(pools.map((pool) => countOf(activeParts(pool, this.timeMs))));
    const overdraft = sum(pools.map((pool) => this.capacity(pool, activeParts(pool, this.timeMs)))) - count;
    return denial('USED_UP', ask, {
      count,
      ...(overdraft === 0 ? {} : { overdraft }),
      inUse: sum(pools.map((pool) => this.usedOf(pool))),
      ...(resets.length === 0 ? {} : { earliestMs: Math.min(...resets) }),
    });
  }

  protected remembered(id: string): Used | undefined {
    const { isPlain, state } = this.calendar;
    if (!isPlain) return state.consumptionsById.get(id) && this.used.findLast((one) => one.id === id);
    return this.used.find((one) => one.id === id && this.timeMs < one.atMs + ledgerLimits.consumptionRememberedMs);
  }

  #consumedNow({ epoch }: Client, id: string): ModelReply {
    const used = this.remembered(id);
    return used === undefined ? refused('REFUSED') : { kind: 'consumed', epoch, consumption: used.view };
  }
}

/** The name of the counter for units used at `atMs`: the calendar day, month or year, or the start of the license. */
function counterOf({ parts }: ModelPool, atMs: number): string {
  const { metered } = parts[0]!;
  if (metered === undefined || metered === 'once') return `once ${startMsOf(parts[0]!)}`;
  return `${metered} ${new Date(atMs).toISOString().slice(0, { day: 10, month: 7, year: 4 }[metered])}`;
}

/** The first day of another period, searched day by day; null: there is none. */
function endOf(pool: ModelPool, atMs: number): number | null {
  if (pool.parts[0]!.metered === 'once') return null;
  let dayMs = Date.parse(new Date(atMs).toISOString().slice(0, 10));
  while (dayMs <= atMs || counterOf(pool, dayMs) === counterOf(pool, atMs)) dayMs += 86_400_000;
  return dayMs;
}
