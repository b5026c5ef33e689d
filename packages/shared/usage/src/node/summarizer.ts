import { sha256Hex } from '@lic/core';
import type { UserEvent } from '@lic/protocol/internal/api';
import { type AdminAction, adminActionOf } from '../records/admin-actions.ts';
import { entryOf } from '../records/seat-records.ts';
import { userOf } from '../records/user-of.ts';
import type { Shift } from '../time/shifts.ts';
import { Timeline } from '../time/timeline.ts';
import { Names, noNameLimits } from '../tracking/names.ts';
import { changeOf } from '../tracking/state-change.ts';
import { storeTotals } from '../tracking/stored-totals.ts';
import { Totals } from '../tracking/totals.ts';
import { Tracker } from '../tracking/tracker.ts';
import type { TrackerState } from '../tracking/tracker-state.ts';
import { FileChain } from './file-chain.ts';
import { always, digestOfFile, eventSectionOf, trackLine } from './summary.ts';
import type { Sections } from './summary-file.ts';

/** Opening a summary takes about as long as parsing this much. */
const summaryChars = 2_000;

/** A finished record file. */
export interface SummarizedFile {
  readonly path: string;
  readonly shifts: readonly Shift[];
  /** The digest of the state before it. */
  readonly opening: string;
  /** From the previous summary. */
  readonly changeCharsLeft: number;
}

/** Reads consecutive files with one tracker, so that a file costs what its records do, however many features are idle. */
export class Summarizer {
  readonly #tracker: Tracker;
  /** After the first file, it lacks the gauges that did not change. */
  #state: TrackerState;
  #closing: string | undefined;

  constructor(state: TrackerState) {
    this.#tracker = new Tracker({ span: always, totals: new Totals(always.fromMs), state, isContinuation: true });
    this.#state = state;
  }

  /** Whether it has finished a file that ends in the state with this digest, and has not begun another. */
  isAt(digest: string): boolean {
    return this.#closing === digest;
  }

  async summarize(file: SummarizedFile) {
    this.#closing = undefined;
    const tracker = this.#tracker;
    const { last } = this.#state;
    const totals = new Totals(last?.atMs ?? Number.NEGATIVE_INFINITY, new Names({ limits: noNameLimits }));
    const events = new Map<string, UserEvent[]>();
    tracker.resume({ totals, onEvent: (user, event) => entryOf(events, user, () => []).push(event) });
    const timeline = new Timeline(file.shifts, last);
    const chain = new FileChain();
    const actions: AdminAction[] = [];
    const users = new Set<string>();
    const digest = await digestOfFile(file.path, (text) => {
      chain.take(text);
      const record = trackLine(tracker, timeline, text);
      const action = record && adminActionOf(record);
      if (action) actions.push(action);
      const user = record && userOf(record);
      if (user) users.add(user);
    });
    const { stored, ...closing } = this.#close(file);
    const byUser = new Map<string, unknown[]>();
    for (const entry of events) entryOf(byUser, eventSectionOf(entry[0]), () => []).push(entry);
    const fromMs = tracker.firstMs;
    const toMs = this.#state.last?.atMs;
    const facts = {
      ...{ digest, chain: chain.ends, opening: file.opening, ...closing },
      span: fromMs === undefined || toMs === undefined ? null : { fromMs, toMs },
      incidents: [...totals.incidents.all],
    };
    const sections: Sections = {
      closing: stored,
      ...storeTotals(totals),
      ...(users.size > 0 && { users: [...users] }),
      ...(actions.length > 0 && { actions }),
      ...Object.fromEntries(byUser),
    };
    this.#closing = closing.closing;
    return { facts, sections };
  }

  /**
   * The state is stored whole once the changes since the last whole one are as large as it. So storing it costs at most
   * twice its changes, and reading it at most twice its size.
   */
  #close({ opening, changeCharsLeft }: SummarizedFile) {
    const before = this.#state;
    this.#state = this.#tracker.pauseWithChanges();
    const change = changeOf(before, this.#state);
    const changeText = JSON.stringify(change);
    const left = changeCharsLeft - changeText.length - summaryChars;
    if (left > 0) return { stored: changeText, closing: sha256Hex(opening + changeText), changeCharsLeft: left };
    const stored = JSON.stringify(this.#tracker.state);
    return { stored, closing: sha256Hex(stored), changeCharsLeft: stored.length };
  }
}
