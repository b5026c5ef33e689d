import type { Runtime, StateMachine, Timer } from '@lic/interfaces';
import { hourMs } from '@lic/runtime/internal/durations';

/** The longest time that a command stays outside of a snapshot. It leaves an hour for the snapshot of each day. */
export const snapshotAgeMsMax = 23 * hourMs;
/** The pause after a snapshot has failed. */
const snapshotRetryMs = hourMs / 2;

export interface SnapshotAgeParts {
  readonly runtime: Pick<Runtime, 'now' | 'monotonic' | 'setTimer'>;
  readonly machine: Pick<StateMachine<unknown>, 'timeOf'>;
  /** Called when {@link SnapshotAge.isDue} becomes true. Without it, no timer is set. */
  readonly onDue?: () => void;
}

/** Says when a snapshot is due because of the age of the oldest command that no snapshot has. */
export class SnapshotAge {
  readonly #parts: SnapshotAgeParts;
  /** On the monotonic clock. Undefined while no command is outside of a snapshot. */
  #dueAtMs: number | undefined;
  #timer: Timer | undefined;
  #hasBegunOne = false;
  #isStopped = false;

  constructor(parts: SnapshotAgeParts) {
    this.#parts = parts;
  }

  get isDue(): boolean {
    return this.#dueAtMs !== undefined && this.#parts.runtime.monotonic() >= this.#dueAtMs;
  }

  /** Notes a command that the newest snapshot lacks. */
  applied(command: Uint8Array): void {
    if (this.#dueAtMs !== undefined) return;
    const { runtime, machine } = this.#parts;
    // The command may be from before a restart. Later ones are new, so a wrong clock causes one extra snapshot at most.
    const madeAtMs = this.#hasBegunOne ? undefined : machine.timeOf?.(command);
    const ageMs = madeAtMs === undefined ? 0 : Math.max(0, runtime.now() - madeAtMs);
    this.#dueIn(Math.max(0, snapshotAgeMsMax - ageMs));
  }

  /** A snapshot of all applied commands has begun. */
  begun(): void {
    this.#hasBegunOne = true;
    this.restored();
  }

  /** The state machine was replaced by a snapshot. */
  restored(): void {
    this.#timer?.cancel();
    this.#dueAtMs = undefined;
  }

  /** The snapshot that had begun was not saved. */
  failed(): void {
    this.#dueIn(snapshotRetryMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.restored();
  }

  #dueIn(delayMs: number): void {
    if (this.#isStopped) return;
    const { runtime, onDue } = this.#parts;
    this.#timer?.cancel();
    this.#dueAtMs = runtime.monotonic() + delayMs;
    if (onDue === undefined) return;
    const fire = (): void => {
      // A timer may fire a moment early.
      this.#dueAtMs = runtime.monotonic();
      onDue();
    };
    this.#timer = runtime.setTimer(delayMs, fire, { keepAlive: false });
  }
}
