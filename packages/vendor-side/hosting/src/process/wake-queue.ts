import type { Runtime, Timer } from '@lic/interfaces';
import { FairQueue } from '@lic/overload';
import { hostingLimits } from './hosting-limits.ts';

/**
 * Why a customer wakes: for a client that connects for the first time, for one that has had a server before, or to free
 * the seats of clients that have died. The causes take turns, so a new checkout does not wait behind a reconnect storm.
 */
export type WakeCause = 'newClient' | 'returningClient' | 'orphan';

/** Work that wakes a customer's server unless it is awake. It never rejects. */
type WakeTask = () => Promise<void>;

interface Waiting {
  readonly label: string;
  readonly sinceMs: number;
  readonly causes: Set<WakeCause>;
  readonly tasks: WakeTask[];
}

/**
 * Lets one wake-up begin in each event-loop iteration, and only a few be in flight. So after the death of another
 * process, heartbeats, health checks and the storage's own writes run between a thousand wake-ups, and not after them.
 */
export class WakeQueue {
  readonly #runtime: Runtime;
  readonly #queue = new FairQueue<Waiting>();
  /** The same customers by their labels, oldest first. */
  readonly #waiting = new Map<string, Waiting>();
  /** The wake-ups that count as in flight, each with the timer that ends its counting. */
  readonly #inFlight = new Map<string, Timer>();
  #hasBegunInIteration = false;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** How long the oldest customer has waited, ms. */
  get longestWaitMs(): number {
    const [oldest] = this.#waiting.values();
    return oldest === undefined ? 0 : this.#runtime.monotonic() - oldest.sinceMs;
  }

  /** Runs the task in the customer's turn, and resolves with it. All tasks of one customer share a turn. */
  run(label: string, cause: WakeCause, task: WakeTask): Promise<void> {
    if (this.#inFlight.has(label)) return task();
    return new Promise((resolve) => this.#add(label, cause, () => task().then(resolve)));
  }

  /** Runs all waiting tasks at once, so that a process that stops can refuse their connections. */
  flush(): void {
    for (const waiting of this.#waiting.values()) void this.#begin(waiting);
  }

  #add(label: string, cause: WakeCause, task: WakeTask): void {
    const waiting = this.#waiting.get(label) ?? {
      label,
      sinceMs: this.#runtime.monotonic(),
      causes: new Set(),
      tasks: [],
    };
    this.#waiting.set(label, waiting);
    waiting.tasks.push(task);
    this.#queue.add(cause, waiting);
    waiting.causes.add(cause);
    this.#beginNext();
  }

  #beginNext(): void {
    const { inFlightMax, countedMsMax } = hostingLimits.wakeUps;
    if (this.#hasBegunInIteration || this.#inFlight.size >= inFlightMax) return;
    const waiting = this.#queue.next();
    if (waiting === undefined) return;

    this.#hasBegunInIteration = true;
    this.#runtime.setTimer(0, () => {
      this.#hasBegunInIteration = false;
      this.#beginNext();
    });

    // A wake-up that waits for a slow database or a silent office takes no CPU time, and must not hold up the others.
    const overdue = this.#runtime.setTimer(countedMsMax, () => this.#stopCounting(waiting.label, overdue));
    this.#inFlight.set(waiting.label, overdue);
    void this.#begin(waiting).then(() => this.#stopCounting(waiting.label, overdue));
  }

  async #begin(waiting: Waiting): Promise<void> {
    this.#waiting.delete(waiting.label);
    for (const cause of waiting.causes) this.#queue.delete(cause, waiting);
    await Promise.all(waiting.tasks.map((task) => task()));
  }

  #stopCounting(label: string, overdue: Timer): void {
    overdue.cancel();
    // A later turn of the same customer may have begun meanwhile.
    if (this.#inFlight.get(label) === overdue) this.#inFlight.delete(label);
    this.#beginNext();
  }
}
