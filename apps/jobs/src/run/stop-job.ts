import { sleep } from '@lic/runtime/internal/async';
import { type JobProcess, type LiveProcess, liveProcesses, signalProcess } from './job-processes.ts';
import type { ProcessTable } from './process-table.ts';
import type { StopOptions } from './stop-program.ts';

/**
 * A pause is much longer than the scan before it, so that a machine with many processes is not kept busy. It is also
 * short compared with the stop so far, so that one slow scan does not use up the grace period.
 */
const poll = { msMin: 50, perScan: 20, perElapsed: 0.1 } as const;
/** A process in uninterruptible sleep does not stop, and one that can't be signalled may fork forever. */
const freeze = { roundsMax: 20, pauseMs: 5 } as const;

export interface JobStopParts extends StopOptions {
  readonly table: ProcessTable;
  /** Receives the processes of the job after each change, so that the watchdog can complete the stop. */
  record(processes: readonly JobProcess[]): void;
  warn(text: string): void;
}

/**
 * Stops a job on Unix, and resolves when all its processes have ended. The program gets SIGTERM first, so that a
 * launcher can checkpoint its solver. The survivors get it once the program has exited.
 */
export function stopJob(recorded: readonly JobProcess[], parts: JobStopParts): Promise<void> {
  return new JobStop(recorded, parts).run();
}

/**
 * The processes that are due for SIGTERM. The children of a process that already got it are left to that process, since
 * they may be writing its checkpoint.
 */
function dueForRequest(live: readonly LiveProcess[]): readonly LiveProcess[] {
  const program = live.find(({ isProgram }) => isProgram);
  if (program !== undefined) return program.isAsked ? [] : [program];
  const spared = new Set(live.filter(({ isAsked }) => isAsked).map(({ pid }) => pid));
  // Parents precede their children.
  for (const { pid, entry } of live) if (entry !== undefined && spared.has(entry.parent)) spared.add(pid);
  return live.filter(({ pid }) => !spared.has(pid));
}

class JobStop {
  readonly #parts: JobStopParts;
  readonly #denied = new Set<number>();
  #live: readonly LiveProcess[];
  #recordedAs = '';

  constructor(recorded: readonly JobProcess[], parts: JobStopParts) {
    this.#parts = parts;
    this.#live = recorded.map((member) => ({ ...member, entry: undefined }));
  }

  async run(): Promise<void> {
    const { runtime, kills, graceMs } = this.#parts;
    const startedMs = runtime.monotonic();
    let killAtMs: number | undefined;
    // An earlier stop may have been killed while these were suspended.
    for (const member of this.#live) if (member.isAsked) this.#signal(member, 'SIGCONT');
    for (let scans = 0; ; scans++) {
      const scanAtMs = runtime.monotonic();
      this.#scan();
      if (scans === 0) this.#continueDescendants();
      if (this.#live.length === 0) return;
      const scanMs = runtime.monotonic() - scanAtMs;
      const pauseMs = Math.max(poll.msMin, Math.min(poll.perScan * scanMs, poll.perElapsed * (scanAtMs - startedMs)));
      if (killAtMs !== undefined && scanAtMs >= killAtMs) await this.#kill();
      else await this.#request();
      if (kills) killAtMs ??= runtime.monotonic() + graceMs;
      const untilKillMs = (killAtMs ?? Infinity) - runtime.monotonic();
      await sleep(runtime, untilKillMs > 0 ? Math.min(pauseMs, untilKillMs) : pauseMs);
    }
  }

  /** The job may be suspended or paused, and a launcher would then wait forever for its solver's checkpoint. */
  #continueDescendants(): void {
    const stopped = this.#live.filter(({ isProgram, entry }) => !isProgram && entry?.state === 'stopped');
    for (const member of stopped.toReversed()) this.#signal(member, 'SIGCONT');
  }

  async #request(): Promise<void> {
    const frozen = await this.#freeze(dueForRequest);
    const asked = new Set(frozen.filter((member) => this.#signal(member, 'SIGTERM')).map(({ pid }) => pid));
    this.#update(this.#live.map((member) => (asked.has(member.pid) ? { ...member, isAsked: true } : member)));
    // Children go first, so that a shell with job control never finds one stopped.
    for (const member of frozen.toReversed()) this.#signal(member, 'SIGCONT');
  }

  async #kill(): Promise<void> {
    const frozen = await this.#freeze((live) => live);
    // Children go first here too: the kernel wakes a stopped process group when it becomes orphaned.
    for (const member of frozen.toReversed()) this.#signal(member, 'SIGKILL');
  }

  /**
   * Suspends the selected processes, records their children, and returns them. Otherwise a child that was forked
   * between the scan and a fatal signal would escape.
   */
  async #freeze(select: (live: readonly LiveProcess[]) => readonly LiveProcess[]): Promise<readonly LiveProcess[]> {
    const frozen = new Map<number, LiveProcess>();
    for (let round = 0; round < freeze.roundsMax; round++) {
      const running = select(this.#live).filter(
        ({ pid, entry }) => !frozen.has(pid) || (entry !== undefined && entry.state !== 'stopped'),
      );
      const suspended = running.filter((member) => this.#signal(member, 'SIGSTOP'));
      if (suspended.length === 0) break;
      for (const member of suspended) frozen.set(member.pid, member);
      await sleep(this.#parts.runtime, freeze.pauseMs);
      this.#scan();
    }
    return [...frozen.values()];
  }

  #signal(member: JobProcess, signal: NodeJS.Signals): boolean {
    const outcome = signalProcess(member, signal, this.#parts.table);
    if (outcome === 'denied' && !this.#denied.has(member.pid)) {
      this.#denied.add(member.pid);
      this.#parts.warn(`process ${member.pid} of the job can't be signalled; waiting for it to exit`);
    }
    return outcome === 'sent';
  }

  #scan(): void {
    this.#update(liveProcesses(this.#live, this.#parts.table));
  }

  #update(live: readonly LiveProcess[]): void {
    this.#live = live;
    const processes = live.map(({ entry: _entry, ...member }) => member);
    const text = JSON.stringify(processes);
    if (text !== this.#recordedAs) this.#parts.record(processes);
    this.#recordedAs = text;
  }
}
