import type { UnchainedRecord } from '../records/mask.ts';
import { entryOf } from '../records/seat-records.ts';
import type { ChargedGroups, Consumption, TrackerState } from './tracker-state.ts';

type Kind<Name> = Extract<UnchainedRecord, { readonly kind: Name }>;

/** Whom a refund is credited to. Without `groups`, the user's present ones. */
export interface Payer {
  readonly user: string;
  readonly project?: string | undefined;
  readonly groups?: readonly string[] | undefined;
}

/** How long consumptions are remembered, and how many of those without a request id. */
const remembered = { countMax: 256, ms: 86_400_000 } as const;

/** Remembers what the record of a refund does not say. */
export class Refunds {
  readonly #withoutRequest: Consumption[];
  /** By user, oldest first. A user's groups may change between a consumption and its refund. */
  readonly #charged = new Map<string, ChargedGroups[]>();

  constructor({ consumed, charged = [] }: TrackerState) {
    this.#withoutRequest = [...consumed];
    for (const span of charged) entryOf(this.#charged, span.user, () => []).push(span);
  }

  store(atMs: number): Pick<TrackerState, 'consumed' | 'charged'> {
    const consumed = this.#withoutRequest.filter((one) => atMs - one.atMs <= remembered.ms);
    this.tidy(atMs);
    const charged = [...this.#charged.values()].flat();
    return charged.length === 0 ? { consumed } : { consumed, charged };
  }

  /** Forgets the groups of consumptions that are too old for a refund. */
  tidy(atMs: number): void {
    for (const [user, spans] of this.#charged) {
      const recent = spans.filter(({ toMs }) => atMs - toMs <= remembered.ms);
      if (recent.length === 0) this.#charged.delete(user);
      else this.#charged.set(user, recent);
    }
  }

  note(record: Kind<'consumed'>, groups: readonly string[], atMs: number): void {
    const { feature, version, count, user } = record;
    if (record.request === undefined) {
      if (this.#withoutRequest.push({ feature, version, count, user, atMs }) > remembered.countMax)
        this.#withoutRequest.shift();
      return;
    }
    const toMs = Date.parse(record.at);
    const spans = entryOf(this.#charged, user, () => []);
    const unchanged = spans.at(-1)?.groups.join('\n') === groups.join('\n') ? spans.pop() : undefined;
    spans.push({ user, groups, fromMs: Math.min(unchanged?.fromMs ?? toMs, toMs), toMs });
  }

  payerOf(record: Kind<'unconsumed'>, atMs: number): Payer {
    const { user, project, since = '' } = record;
    if (user === undefined) return { user: this.#lastUserOfAsMany(record, atMs) };
    const sinceMs = Date.parse(since);
    return { user, project, groups: this.#charged.get(user)?.findLast(({ fromMs }) => fromMs <= sinceMs)?.groups };
  }

  /** Before ledger version 16, the record of a refund names no user. */
  #lastUserOfAsMany({ feature, count }: Kind<'unconsumed'>, atMs: number): string {
    const at = this.#withoutRequest.findLastIndex(
      (one) => one.feature === feature && one.count === count && atMs - one.atMs <= remembered.ms,
    );
    return at < 0 ? '' : this.#withoutRequest.splice(at, 1)[0]!.user;
  }
}
