import { PeriodicTask } from '@lic/runtime/internal/async';
import { caughtUpEntriesMax } from '../../cluster/leadership/failback.ts';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { DiskWatch } from './disk-watch.ts';

/** A slow disk or a backlog makes a server unready once it has lasted this many maximum election timeouts. */
const graceTimeouts = 5;

type ReadinessParts = Pick<MemberContext, 'runtime' | 'timing' | 'status' | 'consensus'>;

/**
 * Decides `/ready`: whether this server serves, or could vote and acknowledge now. The loss of another server or of the
 * quorum changes nothing, or one fault would take the healthy servers out of a proxy as well.
 */
export class Readiness extends PeriodicTask {
  readonly #parts: ReadinessParts;
  readonly #disk: Pick<DiskWatch, 'slowForMs'>;
  /** The leader's commit index at the previous run. A busy follower is always behind the newest one. */
  #targetIndex: number | undefined;
  /** When this server was last caught up, monotonic ms. A server that has just started has no grace. */
  #caughtUpMs = -Infinity;

  constructor(parts: ReadinessParts, disk: Pick<DiskWatch, 'slowForMs'>) {
    super(parts.runtime);
    this.#parts = parts;
    this.#disk = disk;
  }

  get isReady(): boolean {
    const { runtime, timing, status, consensus } = this.#parts;
    const { state, trouble } = status.view();
    if (state === 'in-control' && status.isServing) return true;
    if (trouble !== null || state === 'learner' || state === 'fenced') return false;
    const { localLog, appliedIndex } = consensus.status();
    // With a shared log, an isolated server can't reach that log.
    if (localLog === undefined) return state !== 'isolated';
    const graceMs = graceTimeouts * timing.electionTimeoutMaxMs;
    const isBehind = appliedIndex + caughtUpEntriesMax < localLog.leaderCommitIndex;
    if (isBehind && runtime.monotonic() - this.#caughtUpMs > graceMs) return false;
    return localLog.isConfirmed && this.#disk.slowForMs <= graceMs;
  }

  protected run(): number {
    const { runtime, timing, consensus } = this.#parts;
    const { localLog, appliedIndex } = consensus.status();
    if (this.#targetIndex !== undefined && appliedIndex + caughtUpEntriesMax >= this.#targetIndex)
      this.#caughtUpMs = runtime.monotonic();
    if (localLog !== undefined && localLog.leaderCommitIndex > 0) this.#targetIndex = localLog.leaderCommitIndex;
    return timing.electionTimeoutMaxMs;
  }
}
