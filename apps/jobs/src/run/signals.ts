import { untilInterrupted } from '@lic/common/src/system/interrupted.ts';
import { isUnderNohup } from '@lic/common/src/system/nohup.ts';
import { isInForeground } from '@lic/common/src/system/terminal.ts';
import type { Runtime } from '@lic/interfaces';
import { runtime as systemRuntime } from '@lic/runtime';
import { sleep } from '@lic/runtime/internal/async';
import type { JobControl } from './job-control.ts';
import type { Program } from './program.ts';
import { relayedSignals, terminatingSignals } from './relayed-signals.ts';

/** The time in which the cancellation of a request is sent. */
const cancelMs = 50;

interface Receiver {
  readonly program: Pick<Program, 'signal' | 'relay' | 'withhold' | 'onSuspended' | 'ended'>;
  readonly control: Pick<JobControl, 'suspend' | 'resume' | 'allowExit' | 'isPaused'>;
}

/** Relays signals of this process to a program. Before and after the program, a second signal ends this process. */
export class SignalRelay implements Disposable {
  /** Decided at the start, since the terminal may close during the wait for a seat. */
  readonly ignored: readonly NodeJS.Signals[] = isUnderNohup() ? ['SIGHUP'] : [];
  readonly #ended = new AbortController();
  /** Resolves to undefined if the program does not start. */
  #receiver: Promise<Receiver | undefined> | undefined;
  /** Cancels the request that {@link SignalRelay.request} is waiting for. */
  #request: AbortController | undefined;
  #isSuspending = false;
  #wasInterrupted = false;
  #isProgramRunning = false;
  readonly #interruption: Disposable;
  readonly #runtime: Runtime;

  constructor(runtime: Runtime = systemRuntime) {
    this.#runtime = runtime;
    this.#interruption = untilInterrupted({ isForwarding: () => this.#isProgramRunning, runtime });
    for (const signal of relayedSignals) process.on(signal, this.#onSignal);
  }

  /** Aborted if this process is asked to end before the program has started; the reason is the signal. */
  get ended(): AbortSignal {
    return this.#ended.signal;
  }

  /** Whether Ctrl-C was typed at a Unix terminal. */
  get wasInterrupted(): boolean {
    return this.#wasInterrupted;
  }

  /**
   * Waits for the first seats. A request is cancelled at SIGTSTP and repeated after SIGCONT, since a seat that is granted
   * to a stopped process would be of no use to anybody.
   */
  async request<Outcome>(take: (signal: AbortSignal) => Promise<Outcome>): Promise<Outcome> {
    try {
      for (;;) {
        this.#request = new AbortController();
        try {
          return await take(AbortSignal.any([this.ended, this.#request.signal]));
        } catch (error) {
          if (this.ended.aborted || !this.#request.signal.aborted) throw error;
        }
        await sleep(this.#runtime, cancelMs);
        this.#stopIfSuspending();
      }
    } finally {
      this.#request = undefined;
    }
  }

  /** Relays all further signals to the program that is starting. */
  async passTo<Started extends Receiver>(starting: Promise<Started>): Promise<Started> {
    this.#receiver = starting.catch(() => undefined);
    const started = await starting;
    const { program, control } = started;
    // A program that reads the terminal in raw mode, such as a REPL, may answer Ctrl-Z by stopping only itself.
    program.onSuspended?.(() => {
      if (!this.#isSuspending && !control.isPaused && isInForeground()) control.suspend();
    });
    this.#isProgramRunning = true;
    void program.ended.then(() => (this.#isProgramRunning = false));
    if (this.ended.aborted) program.signal(this.ended.reason as NodeJS.Signals);
    return started;
  }

  [Symbol.dispose](): void {
    this.#interruption[Symbol.dispose]();
    for (const signal of relayedSignals) process.off(signal, this.#onSignal);
  }

  readonly #onSignal = (signal: NodeJS.Signals): void => {
    if (signal === 'SIGINT' && process.platform !== 'win32' && isInForeground()) this.#wasInterrupted = true;
    if (signal === 'SIGTSTP' || signal === 'SIGCONT') this.#isSuspending = signal === 'SIGTSTP';
    if (this.#receiver === undefined && this.#isTerminating(signal)) this.#ended.abort(signal);
    void this.#relay(signal);
  };

  async #relay(signal: NodeJS.Signals): Promise<void> {
    const receiver = await this.#receiver;
    if (receiver === undefined) {
      if (signal !== 'SIGTSTP') return;
      if (this.#request === undefined) this.#stopIfSuspending();
      else this.#request.abort();
      return;
    }
    const { program, control } = receiver;
    if (signal === 'SIGCONT') control.resume();
    if (signal === 'SIGCONT' && control.isPaused) {
      program.withhold(signal);
      return;
    }
    await Promise.race([program.relay(signal), program.ended]);
    if (this.#isTerminating(signal)) control.allowExit();
    if (signal === 'SIGTSTP' && this.#isSuspending) control.suspend();
  }

  #stopIfSuspending(): void {
    if (this.#isSuspending) process.kill(process.pid, 'SIGSTOP');
  }

  #isTerminating(signal: NodeJS.Signals): boolean {
    return terminatingSignals.includes(signal) && !this.ignored.includes(signal);
  }
}
