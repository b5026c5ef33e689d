import type { ProcessEntry, ProcessTable } from './process-table.ts';

/** A process of a job: the program, or one of its descendants. */
export interface JobProcess {
  readonly pid: number;
  /** As in {@link ProcessEntry}. Only a program that the table has never shown has none. */
  readonly start?: string | undefined;
  readonly isProgram?: boolean | undefined;
  /** Whether it was sent SIGTERM. */
  readonly isAsked?: boolean | undefined;
}

/** A process that has not ended. It has no `entry` while the table hides it. */
export interface LiveProcess extends JobProcess {
  readonly entry: ProcessEntry | undefined;
}

/**
 * Compares the recorded processes of a job with the table. Returns those that have not ended, followed by their new
 * descendants. A recorded process stays in the job when its parent exits, although the table then no longer links them.
 */
export function liveProcesses(recorded: readonly JobProcess[], table: ProcessTable): readonly LiveProcess[] {
  const entries = new Map<number, ProcessEntry>();
  const children = new Map<number, ProcessEntry[]>();
  for (const entry of table.list()) {
    entries.set(entry.pid, entry);
    const siblings = children.get(entry.parent) ?? [];
    siblings.push(entry);
    children.set(entry.parent, siblings);
  }
  const live = new Map<number, LiveProcess>();
  for (const member of recorded) {
    const entry = entries.get(member.pid);
    const isLive = entry === undefined ? table.signal(member.pid, 0) !== 'gone' : isAlive(member, entry);
    if (isLive) live.set(member.pid, { ...member, start: member.start ?? entry?.start, entry });
  }
  // The loop also visits the processes that it adds.
  for (const member of live.values()) {
    if (!isIdentified(member, member.entry)) continue;
    for (const entry of children.get(member.pid) ?? [])
      if (entry.state !== 'zombie' && !live.has(entry.pid))
        live.set(entry.pid, { pid: entry.pid, start: entry.start, entry });
  }
  return [...live.values()];
}

/** Signals a process, unless its id now belongs to another one. A process that is hidden counts as `denied`. */
export function signalProcess(
  member: JobProcess,
  signal: NodeJS.Signals,
  table: ProcessTable,
): ReturnType<ProcessTable['signal']> {
  const entry = table.find(member.pid);
  if (isIdentified(member, entry)) return table.signal(member.pid, signal);
  return entry === undefined && table.signal(member.pid, 0) !== 'gone' ? 'denied' : 'gone';
}

/** A program without a start time is known by its id, which is dropped at the first poll after its exit. */
const isIdentified = ({ start }: JobProcess, entry: ProcessEntry | undefined): boolean =>
  start === undefined || start === entry?.start;

const isAlive = (member: JobProcess, entry: ProcessEntry): boolean =>
  isIdentified(member, entry) && entry.state !== 'zombie';
