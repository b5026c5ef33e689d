import type { Notice, NoticeSeverity } from '@lic/protocol';
import { noticeSchema, noticeSeverities } from '@lic/protocol/internal';
import { dayMs } from '@lic/runtime/internal/durations';
import * as z from 'zod';
import type { AlertChannel } from '../../options/alert-options.ts';

/** The alerts that a server knows, as it stores them and sends them to its peers. */
export const alertEntriesSchema = z.array(
  z.object({
    notice: noticeSchema,
    /** Set if a newer alert has taken over this notice id. The `id` in `notice` is then only the entry's key. */
    noticeId: z.string().optional(),
    /** `replaced`: it has ended, but its cause may last. Only receivers that keep alerts are sent a resolution. */
    state: z.enum(['firing', 'resolved', 'replaced']),
    sinceMs: z.number(),
    /** When the state began. It grows with each change, so the higher of two entries is the newer. */
    changedMs: z.number(),
    /** The channels that have accepted the alert in this state. */
    sentTo: z.array(z.string()),
  }),
);

export type AlertEntry = z.infer<typeof alertEntriesSchema>[number];

export const alertLimits = {
  /** Alerts of one code that fire simultaneously. Further ones follow as these are resolved. */
  firingPerCodeMax: 20,
  /** How many ended alerts are remembered, so that a server which was away does not bring them back. */
  endedMax: 200,
  /** How long the sending of a resolution is retried, ms. */
  resolvedMsMax: dayMs,
  /** How long a resolution is repeated, as Alertmanager expects of its clients, ms. */
  resolvedRepeatMs: 5 * 60_000,
  /** An entry that is dated further ahead was made under a wrong clock, ms. */
  aheadMsMax: 3_600_000,
} as const;

/** One observation of the sender. */
export interface Observation {
  readonly present: readonly Notice[];
  /** Whether the absence of a notice shows that its cause is gone. */
  readonly isGone: (notice: Notice) => boolean;
  /** Codes of notices that are not sent. */
  readonly ignore: readonly string[];
  readonly afterMs: number;
  /** Wall time and monotonic time. */
  readonly nowMs: number;
  readonly elapsedMs: number;
}

type Receiver = Pick<AlertChannel, 'id' | 'severity' | 'keeps'>;

/**
 * The firing alerts, and the channels that have received them. Servers merge their registries in any order with the
 * same result. So alerts need no quorum, and a new sender continues where the last one stopped. Pure.
 */
export class AlertRegistry {
  readonly #entries = new Map<string, AlertEntry>();
  /** Since when notices have differed from their entries, monotonic ms. */
  #differing = new Map<string, number>();
  #observation: Observation | undefined;

  readonly #latestMs: () => number;

  /** `latestMs`: the latest time that it can be now. */
  constructor(latestMs: () => number = () => Number.POSITIVE_INFINITY) {
    this.#latestMs = latestMs;
  }

  get entries(): AlertEntry[] {
    return [...this.#entries.values()];
  }

  merge(entries: readonly AlertEntry[]): void {
    for (const entry of entries) {
      const { id } = entry.notice;
      const known = this.#entries.get(id);
      if (known === undefined) this.#entries.set(id, entry);
      else if (this.#isOlder(known, entry)) this.#supersede(known, entry);
      else if (this.#isOlder(entry, known)) this.#supersede(entry, known);
      else this.#entries.set(id, { ...known, sentTo: [...new Set([...known.sentTo, ...entry.sentTo])] });
    }
    const ended = this.entries.filter(({ state }) => state !== 'firing').sort((a, b) => b.changedMs - a.changedMs);
    for (const { notice } of ended.slice(alertLimits.endedMax)) this.#entries.delete(notice.id);
  }

  /**
   * Fires notices that have lasted or become more severe, and ends those that have been gone for as long. An
   * acknowledged notice does neither.
   */
  observe(observation: Observation): void {
    const { present, isGone, ignore, afterMs, nowMs, elapsedMs } = observation;
    const before = this.#differing;
    this.#differing = new Map();
    this.#observation = observation;
    const change = (notice: Notice, state: AlertEntry['state']): void => {
      const firstMs = before.get(notice.id) ?? elapsedMs;
      if (elapsedMs - firstMs < afterMs) this.#differing.set(notice.id, firstMs);
      else this.#change(notice, state, Math.round(nowMs - (elapsedMs - firstMs)));
    };
    const ids = new Set(present.map(({ id }) => id));
    for (const entry of this.entries)
      if (entry.state !== 'firing' && this.#isMisdated(entry)) this.merge([{ ...entry, changedMs: Math.round(nowMs) }]);
    for (const { notice, state } of this.entries) {
      if (state !== 'firing' || ids.has(notice.id)) continue;
      if (ignore.includes(notice.code)) change(notice, 'replaced');
      else if (isGone(notice))
        change(notice, isOfFeatures(notice) && present.some(isOfFeatures) ? 'replaced' : 'resolved');
    }
    for (const notice of present)
      if (notice.acknowledged === undefined && this.#isNewOrWorse(notice)) change(notice, 'firing');
  }

  /** Discards this server's observations, because another server is the sender. */
  pause(): void {
    this.#differing.clear();
    this.#observation = undefined;
  }

  /** The alerts that a channel has yet to receive, as far as the last observation confirms them. Oldest first. */
  due({ id, severity, keeps }: Receiver): readonly AlertEntry[] {
    if (this.#observation === undefined) return [];
    const { present, isGone, nowMs } = this.#observation;
    const isConfirmed = ({ notice, state, changedMs }: AlertEntry): boolean =>
      state === 'firing'
        ? present.some((one) => one.id === notice.id && one.acknowledged === undefined)
        : nowMs - changedMs < alertLimits.resolvedMsMax &&
          (state === 'resolved' ? isGone(notice) : keeps !== undefined);
    return this.entries
      .filter(
        (entry) => !entry.sentTo.includes(id) && rank(entry.notice.severity) >= rank(severity) && isConfirmed(entry),
      )
      .sort((a, b) => a.changedMs - b.changedMs);
  }

  /**
   * The alerts that a channel has received, and would forget. A firing alert needs no confirmation here: without a
   * quorum or after an acknowledgement, silence would read as a resolution.
   */
  repeated({ id, severity, keeps }: Receiver): readonly AlertEntry[] {
    if (this.#observation === undefined || keeps !== 'while-repeated') return [];
    const { present, afterMs, nowMs } = this.#observation;
    const isCurrent = ({ notice, state, changedMs }: AlertEntry): boolean =>
      state === 'firing'
        ? !present.some((one) => one.id === notice.id && rank(one.severity) < rank(severity))
        : nowMs - changedMs < afterMs + alertLimits.resolvedRepeatMs;
    return this.entries.filter((entry) => entry.sentTo.includes(id) && isCurrent(entry));
  }

  /**
   * To a receiver that keeps alerts, another beginning or severity is another alert. So the older one stays here under
   * a key of its own, until it is resolved there too.
   */
  #supersede(older: AlertEntry, newer: AlertEntry): void {
    const { notice, sinceMs, state } = older;
    this.#entries.set(notice.id, newer);
    const id = `${notice.id} ${sinceMs} ${notice.severity}`;
    if ((sinceMs === newer.sinceMs && notice.severity === newer.notice.severity) || this.#entries.has(id)) return;
    const end = state === 'firing' ? { changedMs: newer.changedMs, sentTo: [] } : {};
    this.#entries.set(id, { ...older, ...end, notice: { ...notice, id }, noticeId: notice.id, state: 'replaced' });
  }

  #isMisdated({ changedMs }: AlertEntry): boolean {
    return changedMs > this.#latestMs() + alertLimits.aheadMsMax;
  }

  /** An entry from a wrong time is older than all others, since that time was undone. */
  #isOlder(one: AlertEntry, other: AlertEntry): boolean {
    const isMisdated = this.#isMisdated(one);
    return isMisdated === this.#isMisdated(other) ? one.changedMs < other.changedMs : isMisdated;
  }

  #isNewOrWorse({ id, code, severity }: Notice): boolean {
    const known = this.#entries.get(id);
    if (known?.state === 'firing') return this.#isMisdated(known) || rank(severity) > rank(known.notice.severity);
    const firing = this.entries.filter(({ state, notice }) => state === 'firing' && notice.code === code);
    return firing.length < alertLimits.firingPerCodeMax;
  }

  #change(notice: Notice, state: AlertEntry['state'], atMs: number): void {
    const known = this.#entries.get(notice.id);
    const isMisdated = known !== undefined && this.#isMisdated(known);
    const changedMs = isMisdated ? atMs : Math.max(atMs, (known?.changedMs ?? 0) + 1);
    // Receivers know an alert by its beginning, so even a wrong one stays in the resolution.
    const isContinued = known?.state === 'firing' && !(isMisdated && state === 'firing');
    this.merge([{ notice, state, sinceMs: isContinued ? known.sinceMs : atMs, changedMs, sentTo: [] }]);
  }
}

const rank = (severity: NoticeSeverity): number => noticeSeverities.indexOf(severity);

/** These notices follow each other as the expiry of a feature comes nearer. */
const isOfFeatures = ({ code }: Notice): boolean => code.startsWith('FEATURE_');
