// What hosting processes report about the use of a customer's seats. It names no user.
import { isDeepStrictEqual } from 'node:util';
import { cancellationMark } from '@lic/core/internal';
import { errorMessage, type Logger } from '@lic/interfaces';
import { plural } from '@lic/runtime/internal/text';
import * as z from 'zod';
import { type HostedFigures, hostedFiguresSchema } from '../hosting-protocol/hosting-pull.ts';
import { dayAt, dayOf } from '../input/calendar.ts';
import { folders, parseJsonDocument, readJson } from '../store/documents.ts';
import type { OfficeStore } from '../store/office-store.ts';

/** The number of days that the peak and the denials cover, including today. */
const daysShown = 30;

/** Figures that are dated further ahead come from a wrong clock, ms. */
const clockLeadMsMax = 3_600_000;

/** The Zod schema of a {@link SeatUse}. */
export const seatUseSchema = z.object({
  at: z
    .string()
    .describe('When the usage figures were collected. The timestamp is updated only when the figures change.'),
  features: z.array(
    z.object({
      feature: z.string(),
      licensed: z.int(),
      inUse: z.int(),
      surplus: z
        .object({ seats: z.int(), since: z.string() })
        .optional()
        .describe('The number of seats in use beyond the licensed count plus overdraft, and when the excess began.'),
      peak: z.int().describe('Peak number of seats in use in the last 30 days.'),
      denials: z.int().describe('Number of denials in the last 30 days.'),
    }),
  ),
});

/** The use of a customer's hosted seats, as the staff sees it. */
export type SeatUse = z.infer<typeof seatUseSchema>;

/** Reads the last figures of the customer with this label. Undefined if no process has reported any. */
export async function readSeatUse(store: OfficeStore, label: string): Promise<SeatUse | undefined> {
  const figures = await readJson(store, documentOf(label), hostedFiguresSchema);
  if (figures === undefined) return undefined;
  // A sleeping server reports nothing, so its days leave the window here.
  const firstDay = dayAt(store.runtime.now()) - daysShown + 1;
  const features = figures.features.filter(isSold).map(({ days, surplus, ...present }) => {
    const recent = days.filter(({ day }) => dayOf(day) >= firstDay);
    return {
      ...present,
      ...(surplus && { surplus: { seats: surplus.seats, since: new Date(surplus.sinceMs).toISOString() } }),
      peak: Math.max(0, ...recent.map(({ peak }) => peak)),
      denials: recent.reduce((sum, { denials }) => sum + denials, 0),
    };
  });
  return { at: new Date(figures.atMs).toISOString(), features };
}

/** A hosted server also reports the only feature of a cancellation's file. Its figures name no version. */
function isSold({ feature, licensed, days }: HostedFigures['features'][number]): boolean {
  return feature !== cancellationMark.name || licensed > 0 || days.some(({ peak }) => peak > 0);
}

/** A warning for each feature that has more seats in use than were sold. */
export function surplusWarnings({ features }: SeatUse): string[] {
  return features.flatMap(({ feature, surplus }) => {
    if (surplus === undefined) return [];
    const seats = plural(surplus.seats, 'seat');
    const since = surplus.since.slice(0, 16).replace('T', ' ');
    return `${feature} has exceeded its license since ${since} UTC, currently by ${seats}. After a day, the newest surplus grants are revoked; borrowed seats are left to expire.`;
  });
}

/** Stores the figures of pulls in the background, one customer at a time, so that no pull waits for a lock or a disk. */
export class FigureWriter {
  readonly #store: OfficeStore;
  readonly #logger: Logger;
  /** The newest figures of each label that are not stored yet. */
  readonly #pending = new Map<string, HostedFigures>();
  /** The time of each label's newest figures. The document has an earlier one while they stay the same. */
  readonly #newestMs = new Map<string, number>();
  #writing: Promise<void> | undefined;
  #isFailing = false;
  #isClosed = false;

  constructor(store: OfficeStore, logger: Logger) {
    this.#store = store;
    this.#logger = logger;
  }

  /** Takes a pull's figures, unless newer ones have arrived. */
  offer(label: string, figures: HostedFigures): void {
    const newestMs = this.#newestMs.get(label);
    if (this.#isClosed || (newestMs !== undefined && !this.#follows(figures.atMs, newestMs))) return;
    this.#newestMs.set(label, figures.atMs);
    this.#pending.set(label, figures);
    this.#writing ??= this.#writeAll();
  }

  /** Resolves once the figures that were offered are stored or dropped. */
  async idle(): Promise<void> {
    await this.#writing;
  }

  /** Stops after the present write. Later pulls bring the other figures again. */
  close(): Promise<void> {
    this.#isClosed = true;
    this.#pending.clear();
    return this.idle();
  }

  async #writeAll(): Promise<void> {
    // The iterator also visits the entries that are added meanwhile.
    for (const [label, figures] of this.#pending) {
      this.#pending.delete(label);
      try {
        await this.#write(label, figures);
      } catch (error) {
        // A full disk fails every customer's write, so only the first failure is logged.
        if (!this.#isFailing)
          this.#logger.warn('usage statistics for hosted seats could not be stored', { reason: errorMessage(error) });
        this.#isFailing = true;
      }
    }
    this.#writing = undefined;
  }

  async #write(label: string, figures: HostedFigures): Promise<void> {
    const document = documentOf(label);
    const replacementFor = (contents: Buffer | undefined): string | undefined => {
      const stored = parseJsonDocument(contents, hostedFiguresSchema);
      return stored === undefined || this.#replaces(figures, stored) ? `${JSON.stringify(figures)}\n` : undefined;
    };
    // Most pulls bring nothing new, which a read without a lock can tell.
    if (replacementFor(await this.#store.read(document)) === undefined) return;
    await this.#store.reviseExpendable(document, replacementFor);
    this.#isFailing = false;
  }

  #replaces(figures: HostedFigures, stored: HostedFigures): boolean {
    if (!this.#follows(figures.atMs, stored.atMs)) return false;
    const correctsTime = figures.atMs < stored.atMs;
    return correctsTime || !isDeepStrictEqual(figures.features, stored.features);
  }

  /** Whether figures of one time may replace those of another. One wrong clock must not keep all later ones out. */
  #follows(atMs: number, knownMs: number): boolean {
    const limitMs = this.#store.runtime.now() + clockLeadMsMax;
    return atMs >= knownMs || (knownMs > limitMs && atMs <= limitMs);
  }
}

function documentOf(label: string): string {
  return `${folders.figures}/${label}.json`;
}
