import type { Runtime } from '@lic/interfaces';
import type { RaftCore } from '../core/core.ts';
import type { RaftInput, Ready } from '../core/inputs.ts';
import { InputLog } from './input-log.ts';
import { WakeTimer } from './wake-timer.ts';

export interface ReadyLoopEvents {
  /** Carries out a `Ready`. Returns whether it has left work for a flush in the next event-loop iteration. */
  perform(ready: Ready): boolean;
  /** The timer has fired. A tick follows if one is due. */
  onWake(): void;
  /** The core, or {@link perform}, has thrown. */
  onError(error: unknown): void;
}

/** Passes inputs and ticks to a core, and takes its `Ready` once per event-loop iteration, like etcd's Ready loop. */
export class ReadyLoop {
  readonly #core: RaftCore;
  readonly #runtime: Runtime;
  readonly #events: ReadyLoopEvents;
  readonly #timer: WakeTimer;
  readonly #inputs = new InputLog();
  #isScheduled = false;
  #isFlushing = false;
  #isMoreToDo = false;
  #isFlushDue = false;
  #isStopped = false;
  readonly #flushScheduled = (): void => {
    this.#isScheduled = false;
    this.#flush();
  };

  constructor(core: RaftCore, runtime: Runtime, events: ReadyLoopEvents) {
    this.#core = core;
    this.#runtime = runtime;
    this.#events = events;
    this.#timer = new WakeTimer(runtime, () => this.#wake());
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** The latest inputs, oldest first. */
  get inputs(): string[] {
    return this.#inputs.lines();
  }

  /** Passes an input to the core. The results are carried out after the other inputs of this event-loop iteration. */
  step(input: RaftInput): void {
    if (this.#isStopped) return;
    const now = this.#runtime.monotonic();
    this.#inputs.note(input, now);
    try {
      this.#core.step(input, now);
    } catch (error) {
      this.#events.onError(error);
    }
    this.schedule();
  }

  /** Calls the core. Returns `otherwise` if the engine has stopped. */
  ask<Answer>(what: string, call: (core: RaftCore, now: number) => Answer, otherwise: Answer): Answer {
    const answer = this.#call(what, call, otherwise);
    this.schedule();
    return answer;
  }

  /**
   * Requests a read barrier ({@link RaftCore.read}). The heartbeats of thousands of idle clients call this, so it
   * causes no work before the next round.
   */
  read(): number {
    const round = this.#call('read', (core, now) => core.read(now), 0);
    if (this.#core.wakeAt() <= this.#core.state.now) this.schedule();
    return round;
  }

  #call<Answer>(what: string, call: (core: RaftCore, now: number) => Answer, otherwise: Answer): Answer {
    if (this.#isStopped) return otherwise;
    const now = this.#runtime.monotonic();
    this.#inputs.noteCall(what, now);
    try {
      return call(this.#core, now);
    } catch (error) {
      this.#events.onError(error);
      return otherwise;
    }
  }

  /**
   * Schedules a flush for after all inputs that have arrived by now, on any connection. Inputs that arrive together
   * share one append, one write and one sync.
   */
  schedule(): void {
    if (this.#isFlushing) this.#isMoreToDo = true;
    if (this.#isScheduled || this.#isFlushing || this.#isStopped) return;
    this.#isScheduled = true;
    this.#runtime.setTimer(0, this.#flushScheduled);
  }

  /** Flushes without waiting for the other inputs of this event-loop iteration. */
  flushNow(): void {
    if (!this.#isFlushing) this.#flush();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer.stop();
  }

  #flush(): void {
    if (this.#isStopped) return;
    this.#isFlushing = true;
    try {
      do {
        this.#isMoreToDo = false;
        this.#isFlushDue = this.#events.perform(this.#core.ready());
      } while (this.#isMoreToDo && !this.#isStopped);
    } catch (error) {
      this.#events.onError(error);
    }
    this.#isFlushing = false;
    if (this.#isFlushDue) this.schedule();
    if (!this.#isStopped) this.#timer.set(this.#core.wakeAt());
  }

  #wake(): void {
    this.#events.onWake();
    const deadline = this.#core.wakeAt();
    if (this.#runtime.monotonic() >= deadline) this.step({ kind: 'tick' });
    else this.#timer.set(deadline);
  }
}
