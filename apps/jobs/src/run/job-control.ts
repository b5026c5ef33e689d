import type { Runtime, Timer } from '@lic/interfaces';
import { type JobProcess, type LiveProcess, liveProcesses, signalProcess } from './job-processes.ts';
import type { ProcessTable } from './process-table.ts';
import { nextStep, type SuspensionStep } from './suspension-rules.ts';

/** How long a suspension waits for the servers to confirm the checkin. Slurm sends SIGSTOP two seconds after SIGTSTP. */
export const returnMsMax = 1_000;
/** How long a paused job may run after a signal that asks it to exit. */
export const exitMs = 10_000;
/** Scans are frequent just after a signal. Later ones are rare enough not to keep a machine with many processes busy. */
const poll = { msMin: 20, msMax: 1_000, perElapsed: 0.1, perScan: 20 } as const;

/** The seats that a job gives up while it is suspended. */
export interface SuspendableSeats {
  /** Returns the seats. Never rejects. */
  suspend(): Promise<void>;
  /** Called at every SIGCONT, also if the seats were not returned. */
  resume(): void;
}

/** The dependencies of {@link JobControl}. */
export interface JobControlParts {
  readonly runtime: Runtime;
  readonly table: ProcessTable;
  isHelper(pid: number): boolean;
  isInForeground(): boolean;
  /** Stops this process until it gets SIGCONT. */
  stopSelf(): void;
}

type Phase =
  | { readonly name: 'running' }
  /** SIGTSTP has come, and the job is being watched. */
  | { readonly name: 'suspending'; readonly stoppedAtMs?: number | undefined; readonly lastStep?: SuspensionStep }
  /** The seats are being returned, or this process is stopped. */
  | { readonly name: 'suspended' }
  | { readonly name: 'ended' };

/** Suspends this process and its seats once a job has stopped, and pauses a job that waits for a seat. */
export class JobControl {
  readonly #parts: JobControlParts;
  readonly #pid: number;
  #processes: readonly JobProcess[];
  #seats: SuspendableSeats | undefined;
  #phase: Phase = { name: 'running' };
  /** The job is paused from this time on. */
  #pauseAtMs = Infinity;
  #mayRunUntilMs = -Infinity;
  /** Whether the job has stopped processes that no signal from outside will continue. */
  #owesContinue = false;
  #changedAtMs = 0;
  #timer: Timer | undefined;

  constructor(pid: number, parts: JobControlParts) {
    this.#parts = parts;
    this.#pid = pid;
    this.#processes = [{ pid }];
  }

  get isPaused(): boolean {
    return this.#parts.runtime.monotonic() >= this.#pausedFromMs;
  }

  get #pausedFromMs(): number {
    return Math.max(this.#pauseAtMs, this.#mayRunUntilMs);
  }

  attach(seats: SuspendableSeats): void {
    this.#seats = seats;
  }

  /** The program has got SIGTSTP. */
  suspend(): void {
    if (this.#phase.name === 'running') this.#enter({ name: 'suspending' });
  }

  /** This process has got SIGCONT. */
  resume(): void {
    if (this.#phase.name === 'ended') return;
    this.#phase = { name: 'running' };
    this.#seats?.resume();
    this.#enter(this.#phase);
  }

  /** The program was asked to exit, which it can't do while it is paused. */
  allowExit(): void {
    this.#mayRunUntilMs = this.#parts.runtime.monotonic() + exitMs;
    this.#enter(this.#phase);
  }

  /** Keeps the job stopped, from `afterMs` on until {@link JobControl.unpause}. */
  pause(afterMs: number): void {
    this.#pauseAtMs = Math.min(this.#pauseAtMs, this.#parts.runtime.monotonic() + afterMs);
    this.#enter(this.#phase);
  }

  unpause(): void {
    this.#pauseAtMs = Infinity;
    this.#enter(this.#phase);
  }

  /** The program has exited. Its descendants are not left stopped. */
  end(): void {
    this.#phase = { name: 'ended' };
    this.#timer?.cancel();
    this.#continueJob();
  }

  #enter(phase: Phase): void {
    if (this.#phase.name === 'ended') return;
    this.#phase = phase;
    this.#changedAtMs = this.#parts.runtime.monotonic();
    this.#act();
  }

  #act(): void {
    const { runtime } = this.#parts;
    const startedMs = runtime.monotonic();
    this.#timer?.cancel();
    // A scheduler continues processes one by one, so a pause must be renewed.
    if (this.isPaused) this.#stop(this.#running(this.#scan()));
    else if (this.#phase.name === 'running') this.#continueJob();
    if (this.#phase.name === 'suspending') this.#watch(this.#phase);
    const nowMs = runtime.monotonic();
    const pollMsMax = Math.max(poll.msMax, poll.perScan * (nowMs - startedMs));
    const pollMs = Math.max(poll.msMin, Math.min(pollMsMax, poll.perElapsed * (nowMs - this.#changedAtMs)));
    const delayMs = this.isPaused || this.#phase.name === 'suspending' ? pollMs : this.#pausedFromMs - nowMs;
    if (delayMs < Infinity) this.#timer = runtime.setTimer(delayMs, () => this.#act(), { keepAlive: false });
  }

  #watch(phase: Extract<Phase, { name: 'suspending' }>): void {
    const { runtime, table, isInForeground } = this.#parts;
    // A program that ignores SIGTSTP is watched for the rest of its life, so the whole table is read only if needed.
    const entry = table.find(this.#pid);
    const isExiting = entry === undefined ? table.signal(this.#pid, 0) === 'gone' : entry.state === 'zombie';
    if (isExiting) return;
    const isStopped = entry?.state === 'stopped';
    const running = isStopped ? this.#running(this.#scan()) : [];
    const nowMs = runtime.monotonic();
    const stoppedAtMs = isStopped ? (phase.stoppedAtMs ?? nowMs) : undefined;
    const visible = isStopped ? 'stopped' : 'running';
    const step = nextStep({
      program: entry === undefined ? 'hidden' : visible,
      hasRunningDescendants: running.length > 0,
      hasTerminal: isInForeground(),
      stoppedForMs: nowMs - (stoppedAtMs ?? nowMs),
    });
    this.#phase = { name: 'suspending', stoppedAtMs, lastStep: step };
    if (step === 'stopDescendants') this.#stop(running);
    // One scan can miss a child that was forked while the table was read.
    if (step !== phase.lastStep) return;
    if (step === 'returnSeats') void this.#returnSeats();
    if (step === 'keepSeats') {
      this.#phase = { name: 'suspended' };
      this.#parts.stopSelf();
    }
  }

  async #returnSeats(): Promise<void> {
    const { runtime, table, stopSelf } = this.#parts;
    const phase: Phase = { name: 'suspended' };
    this.#phase = phase;
    await new Promise<void>((resolve) => {
      runtime.setTimer(returnMsMax, resolve, { keepAlive: false });
      void Promise.resolve(this.#seats?.suspend()).then(resolve);
    });
    if (this.#phase !== phase) return;
    // Somebody may have continued the job without this process.
    const isStillStopped = this.#running(this.#scan()).length === 0;
    if (!isStillStopped) this.resume();
    else if (table.find(this.#pid)?.state === 'stopped') stopSelf();
  }

  #scan(): readonly LiveProcess[] {
    const live = liveProcesses(this.#processes, this.#parts.table);
    this.#processes = live;
    return live;
  }

  #running(live: readonly LiveProcess[]): readonly LiveProcess[] {
    return live.filter(({ pid, entry }) => entry?.state !== 'stopped' && !this.#parts.isHelper(pid));
  }

  #stop(running: readonly LiveProcess[]): void {
    this.#owesContinue = true;
    for (const member of running) signalProcess(member, 'SIGSTOP', this.#parts.table);
  }

  #continueJob(): void {
    if (!this.#owesContinue) return;
    this.#owesContinue = false;
    // Children go first, so that a shell with job control never finds one stopped.
    for (const member of this.#scan().toReversed()) signalProcess(member, 'SIGCONT', this.#parts.table);
  }
}
