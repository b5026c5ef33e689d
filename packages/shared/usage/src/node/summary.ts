import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { sha256Hex } from '@lic/core';
import { parseUsageLine } from '@lic/core/internal';
import { foldCase } from '@lic/core/internal/policy';
import type { UserEvent } from '@lic/protocol/internal/api';
import type { AdminAction } from '../records/admin-actions.ts';
import type { PlacedRecord, Timeline } from '../time/timeline.ts';
import type { FeatureScope } from '../tracking/feature-scope.ts';
import { isChange, type StateChange } from '../tracking/state-change.ts';
import { addStored, type StoredTotals } from '../tracking/stored-totals.ts';
import type { Totals } from '../tracking/totals.ts';
import type { Tracker } from '../tracking/tracker.ts';
import type { TrackerState } from '../tracking/tracker-state.ts';
import { linesOfPaths } from './record-files.ts';
import type { StateLink } from './stored-states.ts';
import { type Facts, jsonIn, type SummaryFile } from './summary-file.ts';

export const always = { fromMs: Number.NEGATIVE_INFINITY, toMs: Number.POSITIVE_INFINITY } as const;

/** The histories of users are stored in this many sections, so that a query parses few rows of other users. */
const eventSections = 32;
export const eventSectionOf = (user: string): string => `events${crc32(foldCase(user)) % eventSections}`;

/** The parts of the totals that a query needs, apart from those of the pools. */
export interface Parts {
  readonly people: boolean;
  readonly series: boolean;
  readonly scope?: FeatureScope;
}

/** The summary of a finished record file, or of a month. If a section turns out to be damaged, it is made again. */
export class Summary {
  #file: SummaryFile;
  readonly #remake: (() => Promise<SummaryFile>) | undefined;

  constructor(file: SummaryFile, remake: () => Promise<SummaryFile>) {
    this.#file = file;
    // One in memory can't be damaged. It must not keep the summaries before it in memory, as `remake` does.
    this.#remake = file.isInMemory ? undefined : remake;
  }

  get facts(): Facts {
    return this.#file.header;
  }

  /** Leads to the state after its file. */
  async closing(before: StateLink): Promise<StateLink> {
    const read = async () => (await this.#json<TrackerState | StateChange>('closing'))!;
    if (!this.#file.isInMemory) return { read, before };
    return linkTo(await read(), before);
  }

  async addTo(totals: Totals, parts: Parts): Promise<void> {
    const pools = (await this.#json<StoredTotals['pools']>('pools'))!;
    const people = parts.people ? await this.#json<StoredTotals['people']>('people') : undefined;
    const uses = parts.people ? await this.#bytes('uses') : undefined;
    const series = parts.series ? await this.#bytes('series') : undefined;
    addStored(totals, { pools, rows: String(await this.#bytes('rows')), people, uses, series }, parts.scope);
    totals.incidents.add(this.facts.incidents);
  }

  async actions(): Promise<readonly AdminAction[]> {
    return (await this.#json<AdminAction[]>('actions')) ?? [];
  }

  async users(): Promise<readonly string[]> {
    return (await this.#json<string[]>('users')) ?? [];
  }

  /** @param isUser Selects among the spellings of the name. */
  async eventsOf(user: string, isUser: (name: string) => boolean): Promise<readonly UserEvent[]> {
    const section = (await this.#json<[string, UserEvent[]][]>(eventSectionOf(user))) ?? [];
    return section.flatMap(([name, events]) => (isUser(name) ? events : []));
  }

  async #json<Value>(name: string): Promise<Value | undefined> {
    return jsonIn<Value>(await this.#bytes(name));
  }

  async #bytes(name: string): Promise<Buffer | undefined> {
    try {
      return this.#file.bytes(name);
    } catch (error) {
      if (this.#remake === undefined) throw error;
      this.#file = await this.#remake();
      return this.#file.bytes(name);
    }
  }
}

/** Keeps no summary in memory, and no state that is not needed. */
const linkTo = (part: TrackerState | StateChange, before: StateLink): StateLink => ({
  read: async () => part,
  ...(isChange(part) && { before }),
});

export const digestOfState = (state: TrackerState): string => sha256Hex(JSON.stringify(state));

/**
 * Visits the lines of a record file, as long as `visit` returns true. A last line that the server is still writing is
 * left out.
 */
export async function visitLines(path: string, visit: (texts: readonly string[]) => boolean): Promise<void> {
  for await (const { texts, isOpen } of linesOfPaths([path])) if (isOpen !== true && !visit(texts)) return;
}

/** Passes the records of a file to a tracker, up to the end of the tracker's time. */
export function track(path: string, tracker: Tracker, timeline: Timeline): Promise<void> {
  return visitLines(path, (texts) => texts.every((text) => trackLine(tracker, timeline, text) !== null));
}

/** Returns the record, undefined if the line is none, or null if it is after the tracker's time. */
export function trackLine(tracker: Tracker, timeline: Timeline, text: string): PlacedRecord | undefined | null {
  const line = parseUsageLine(text);
  const record = line && timeline.place(line);
  if (record === undefined) tracker.skip();
  else tracker.take(record);
  return tracker.isPast ? null : record;
}

/** SHA-256 over the complete lines of a file. Compressing the file does not change it. */
export async function digestOfFile(path: string, visit?: (text: string) => void): Promise<string> {
  const hash = createHash('sha256');
  await visitLines(path, (texts) => {
    hash.update(`${texts.join('\n')}\n`);
    if (visit !== undefined) for (const text of texts) visit(text);
    return true;
  });
  return hash.digest('hex');
}
