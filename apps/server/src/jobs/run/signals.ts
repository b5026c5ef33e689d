import type { Runtime } from '@lic/interfaces';
import { untilInterrupted } from '../../system/interrupted.ts';
import { isUnderNohup } from '../../system/nohup.ts';
import { isInForeground } from '../../system/terminal.ts';
import type { Program } from './program.ts';
import { relayedSignals, terminatingSignals } from './relayed-signals.ts';

type Receiver = Pick<Program, 'signal' | 'relay' | 'ended'>;

/** Relays signals of this process to a program. Before and after the program, a second signal ends this process. */
export class SignalRelay implements Disposable {
  /** Decided at the start, since the terminal may close during the wait for a seat. */
  readonly ignored: readonly NodeJS.Signals[] = isUnderNohup() ? ['SIGHUP'] : [];
  readonly #ended = new AbortController();
  /** Resolves to undefined if the program does not start. */
  #receiver: Promise<Receiver | undefined> | undefined;
  #isSuspending = false;
  #wasInterrupted = false;
  #isProgramRunning = false;
  readonly #interruption: Disposable;

  constructor(runtime?: Runtime) {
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

  /** Relays all further signals to the program that is starting. */
  async passTo<Started extends Receiver>(starting: Promise<Started>): Promise<Started> {
    this.#receiver = starting.catch(() => undefined);
    const program = await starting;
    this.#isProgramRunning = true;
    void program.ended.then(() => (this.#isProgramRunning = false));
    if (this.ended.aborted) program.signal(this.ended.reason as NodeJS.Signals);
    return program;
  }

  [Symbol.dispose](): void {
    this.#interruption[Symbol.dispose]();
    for (const signal of relayedSignals) process.off(signal, this.#onSignal);
  }

  readonly #onSignal = (signal: NodeJS.Signals): void => {
    if (signal === 'SIGINT' && process.platform !== 'win32' && isInForeground()) this.#wasInterrupted = true;
    if (signal === 'SIGTSTP' || signal === 'SIGCONT') this.#isSuspending = signal === 'SIGTSTP';
    const isTerminating = terminatingSignals.includes(signal) && !this.ignored.includes(signal);
    if (this.#receiver === undefined && isTerminating) this.#ended.abort(signal);
    void this.#relay(signal);
  };

  async #relay(signal: NodeJS.Signals): Promise<void> {
    const program = await this.#receiver;
    if (program !== undefined) await Promise.race([program.relay(signal), program.ended]);
    // A shell gets its terminal back only if this process stops, too. Then nothing renews the seat, unless an agent
    // holds it.
    if (signal === 'SIGTSTP' && this.#isSuspending) process.kill(process.pid, 'SIGSTOP');
  }
}
