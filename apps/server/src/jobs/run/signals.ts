import { stopSignals, untilInterrupted } from '../../system/interrupted.ts';
import { isInForeground } from '../../system/terminal.ts';
import type { Program } from './program.ts';

/** Signals that terminate a program unless it catches them. */
const terminating: readonly NodeJS.Signals[] = [...stopSignals, 'SIGQUIT'];
const others: readonly NodeJS.Signals[] = ['SIGUSR1', 'SIGUSR2', 'SIGWINCH', 'SIGTSTP', 'SIGCONT'];
/** A terminal sends these to the program as well, so they must not be relayed. */
const terminalSignals: ReadonlySet<NodeJS.Signals> = new Set(['SIGINT', 'SIGQUIT', 'SIGHUP', 'SIGWINCH', 'SIGTSTP']);

/** Relays signals of this process to a program. Before and after the program, a second signal ends this process. */
export class SignalRelay implements Disposable {
  readonly #ended = new AbortController();
  #receiver: ((signal: NodeJS.Signals) => void) | undefined;
  #missed: NodeJS.Signals | undefined;
  #wasInterrupted = false;
  #isProgramRunning = false;
  readonly #interruption = untilInterrupted({ isForwarding: () => this.#isProgramRunning });

  constructor() {
    for (const signal of [...terminating, ...others]) process.on(signal, this.#onSignal);
  }

  /** Aborted if this process is asked to end before the program has started; the reason is the signal. */
  get ended(): AbortSignal {
    return this.#ended.signal;
  }

  /** Whether Ctrl-C was typed at a Unix terminal. */
  get wasInterrupted(): boolean {
    return this.#wasInterrupted;
  }

  /** The program has started. */
  passTo(program: Pick<Program, 'signal' | 'ended'>): void {
    this.#receiver = (signal) => program.signal(signal);
    this.#isProgramRunning = true;
    void program.ended.then(() => (this.#isProgramRunning = false));
    // The signal came while the program was starting.
    if (this.#missed !== undefined) program.signal(this.#missed);
  }

  [Symbol.dispose](): void {
    this.#interruption[Symbol.dispose]();
    for (const signal of [...terminating, ...others]) process.off(signal, this.#onSignal);
  }

  readonly #onSignal = (signal: NodeJS.Signals): void => {
    // On Windows all signals are events of the console, and sending one kills its receiver.
    const isWindows = process.platform === 'win32';
    const isFromTerminal = isWindows || (terminalSignals.has(signal) && isInForeground());
    if (isFromTerminal && !isWindows && signal === 'SIGINT') this.#wasInterrupted = true;
    if (!isFromTerminal) this.#receiver?.(signal);
    if (this.#receiver === undefined && terminating.includes(signal)) {
      this.#ended.abort(signal);
      if (!isFromTerminal) this.#missed = signal;
    }
    // A shell gets its terminal back only if this process stops, too. Then nothing renews the seat, unless an agent
    // holds it.
    if (signal === 'SIGTSTP') process.kill(process.pid, 'SIGSTOP');
  };
}
