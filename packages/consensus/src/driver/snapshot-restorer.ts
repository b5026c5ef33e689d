import { errorMessage, type LogStore, type Runtime, type StateMachine } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { isTransient } from '@lic/runtime/internal/system-errors';
import { throttled } from './throttle.ts';

/** The delay before the restore of a temporarily unreadable snapshot starts again. Milliseconds. */
const retryMs = 1_000;
/** The ratio of pause to work while a follower restores a snapshot. */
const followerPauseFactor = 3;

export interface SnapshotRestorerParts<Result> {
  readonly machine: StateMachine<Result>;
  readonly store: LogStore;
  readonly runtime: Runtime;
  /** Whether another server is the leader, so that no client waits for this state machine. */
  isFollower(): boolean;
  /** Called with the reason while the newest snapshot is temporarily unreadable, and with null once it was read. */
  onWaiting(why: string | null): void;
  /** The state machine was restored from the snapshot at `index`, whose size is `bytes`. */
  onRestored(index: number, bytes: number): void;
}

/** Replaces the state machine by the newest stored snapshot. */
export class SnapshotRestorer<Result> {
  readonly #parts: SnapshotRestorerParts<Result>;
  #isStopped = false;

  constructor(parts: SnapshotRestorerParts<Result>) {
    this.#parts = parts;
  }

  /** Stops retrying the restore. */
  stop(): void {
    this.#isStopped = true;
  }

  /** Resolves with the snapshot's index; 0 if there is none. Tries again while the disk can't be read for now. */
  async restore(): Promise<number> {
    const { machine, store, runtime, isFollower, onWaiting, onRestored } = this.#parts;
    for (;;) {
      let bytes = 0;
      const throttle = (chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> =>
        throttled(chunks, runtime, (chunk) => {
          bytes += chunk.byteLength;
          // Clients wait until the leader has read the same state, perhaps on the same CPUs. If the leader is lost
          // meanwhile, the rest is read without pauses.
          return isFollower() ? followerPauseFactor : 0;
        });
      try {
        const index = await restoreNewest(machine, store, throttle);
        if (this.#isStopped) return 0;
        onWaiting(null);
        if (index > 0) onRestored(index, bytes);
        return index;
      } catch (error) {
        if (!isTransient(error)) throw error;
        if (this.#isStopped) return 0;
        onWaiting(errorMessage(error));
        await sleep(runtime, retryMs);
      }
    }
  }
}

/**
 * Restores the state machine from the newest stored snapshot. Resolves with the snapshot's index; 0 if there is none.
 */
export async function restoreNewest<Result>(
  machine: StateMachine<Result>,
  store: LogStore,
  throttle: (chunks: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array> = (chunks) => chunks,
): Promise<number> {
  const snapshot = await store.readSnapshot();
  if (snapshot === undefined) return 0;
  await machine.restore(throttle(snapshot.chunks));
  return snapshot.meta.index;
}
