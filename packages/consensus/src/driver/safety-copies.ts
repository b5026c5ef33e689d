import { errorMessage, type Logger, type LogStore, type PeerId, type Runtime } from '@lic/interfaces';
import { asideName } from '@lic/runtime/internal/files';
import { troubleCauseOf } from '@lic/runtime/internal/system-errors';
import { lastIndex } from '../core/log.ts';
import type { RaftState } from '../core/state.ts';
import type { HistoryGuard } from '../history/history-guard.ts';
import type { Troubles } from './troubles.ts';

export interface SafetyCopiesParts {
  readonly store: LogStore;
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** The core's state, read only. */
  readonly state: RaftState;
  readonly guard: Pick<HistoryGuard, 'canCheckSnapshot'>;
  readonly troubles: Troubles;
  onChange(): void;
}

/**
 * Copies the store before it takes a snapshot that may come from another history. Without room for the copy, the server
 * reports a full disk and refuses the snapshot, which the leader offers again.
 */
export class SafetyCopies {
  readonly #parts: SafetyCopiesParts;
  /** The {@link SafetyCopies.#position} of the last copy. A transfer that begins again needs no second one. */
  #copiedAt = '';
  #failedAt = '';

  constructor(parts: SafetyCopiesParts) {
    this.#parts = parts;
  }

  /** Begins the copy that a snapshot from the leader of `term` has to wait for. Undefined if none is needed. */
  before(from: PeerId, term: number): Promise<void> | undefined {
    const { store, runtime, logger, guard, troubles, onChange } = this.#parts;
    const position = this.#position;
    if (position === this.#copiedAt || guard.canCheckSnapshot(from, term)) return undefined;
    return store.keepCopy?.(asideName(runtime.now()), { isAutomatic: true }).then(
      (path) => {
        this.#copiedAt = position;
        logger.warn('copied the log before replacing it with a snapshot that cannot be verified', { from, path });
        if (troubles.clear('copy')) onChange();
      },
      (error: unknown) => {
        this.#failedAt = position;
        const why = `${errorMessage(error)} The server will catch up automatically once it can save that copy.`;
        if (troubles.set('copy', why, troubleCauseOf(error))) onChange();
        throw error;
      },
    );
  }

  /** Ends the trouble of a failed copy once the server has caught up in another way. */
  update(): void {
    const { troubles } = this.#parts;
    if (troubles.has('copy') && this.#position !== this.#failedAt) troubles.clear('copy');
  }

  /** Changes whenever the log does. */
  get #position(): string {
    const { log } = this.#parts.state;
    return `${lastIndex(log)} ${log.entries.at(-1)?.term ?? log.baseTerm}`;
  }
}
