import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { readUsageFileName } from '@lic/core/internal';
import { isChange, type StateChange, withChanges } from '../tracking/state-change.ts';
import type { TrackerState } from '../tracking/tracker-state.ts';
import { jsonIn, SummaryFile, stateFormatMin } from './summary-file.ts';

/** The state after a file, as its summary has it: whole, or as a change from the one `before`. */
export interface StateLink {
  read(): Promise<TrackerState | StateChange>;
  readonly before?: StateLink;
}

export async function stateAt(last: StateLink): Promise<TrackerState> {
  const changes: StateChange[] = [];
  for (let link = last; ; link = link.before!) {
    const part = await link.read();
    if (!isChange(part)) return withChanges(part, changes.reverse());
    changes.push(part);
  }
}

/** The queries of a page need the same states: those at the start of their period and of the newest file. */
const recentMax = 3;
const recent = new Map<string, TrackerState>();

/** Like {@link stateAt}, but reads a state again only if it was not needed lately. */
export async function recentState(last: StateLink, digest: string): Promise<TrackerState> {
  const state = recent.get(digest) ?? (await stateAt(last));
  recent.delete(digest);
  recent.set(digest, state);
  for (const oldest of [...recent.keys()].slice(0, -recentMax)) recent.delete(oldest);
  return state;
}

/** The state before the oldest file of a record, with that file's summary. */
export interface KeptOpening {
  readonly state: TrackerState;
  readonly summary: SummaryFile;
}

/**
 * Finds the state before a file whose predecessors retention has deleted: in its own summary, or else in theirs.
 * Synchronous, so that no other query of this process deletes those meanwhile.
 */
export function keptOpening(folder: string, name: string): KeptOpening | undefined {
  // Another process may move the state into the file's own summary during the first attempt.
  return readOpening(folder, name) ?? readOpening(folder, name);
}

function readOpening(folder: string, name: string): KeptOpening | undefined {
  const summary = SummaryFile.open(join(folder, name), stateFormatMin);
  if (summary === undefined) return undefined;
  try {
    const state = jsonIn<TrackerState>(summary.bytes('opening')) ?? stateBefore(summary, folder, name);
    return state && { state, summary };
  } catch {
    // A section is damaged or gone.
    return undefined;
  }
}

function stateBefore(summary: SummaryFile, folder: string, name: string): TrackerState | undefined {
  const firstOf = (one: string): number => readUsageFileName(`${one}.jsonl`)?.first ?? Number.POSITIVE_INFINITY;
  const earlier = readdirSync(folder).filter((one) => firstOf(one) < firstOf(name));
  const changes: StateChange[] = [];
  let digest = summary.header.opening;
  for (const one of earlier.sort((a, b) => firstOf(b) - firstOf(a))) {
    const file = SummaryFile.open(join(folder, one));
    if (file?.header.closing !== digest) continue;
    const closing = jsonIn<TrackerState | StateChange>(file.bytes('closing'))!;
    if (isChange(closing)) changes.push(closing);
    const start = isChange(closing) ? jsonIn<TrackerState>(file.bytes('opening')) : closing;
    if (start !== undefined) return withChanges(start, changes.reverse());
    digest = file.header.opening;
  }
  return undefined;
}
