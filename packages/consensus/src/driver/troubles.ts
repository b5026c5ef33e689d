import type { Cause, PeerId, StoreDamage, TroubleCode } from '@lic/interfaces';

/** Problems that keep a server from taking part, the worst first. The worst one is reported. */
const kinds = ['fenced', 'suspended', 'history', 'stored', 'disk', 'copy', 'restoring'] as const;

/**
 * Why a server does not take part:
 * - `fenced`: it can't apply the log further, or an invariant is violated. Final.
 * - `suspended`: the application has paused it.
 * - `history`: the leader, or a quorum of servers, lacks entries that it has committed.
 * - `stored`: its disk is damaged, or an older copy.
 * - `disk`: the disk takes no writes now.
 * - `copy`: it can't keep the copy of its log that has to precede a snapshot from the leader.
 * - `restoring`: its snapshot can't be read now.
 */
export type TroubleKind = (typeof kinds)[number];

/** A problem, as a sentence for an operator and as data. */
export interface Trouble {
  readonly text: string;
  readonly cause?: Cause<TroubleCode>;
}

/** The reasons why a server does not take part. */
export class Troubles {
  readonly #byKind = new Map<TroubleKind, Trouble>();

  /** The worst problem, or null. */
  get worst(): Trouble | null {
    for (const kind of kinds) {
      const trouble = this.#byKind.get(kind);
      if (trouble !== undefined) return trouble;
    }
    return null;
  }

  /** Whether the server's state is `fenced`. */
  get isFenced(): boolean {
    return this.#byKind.has('fenced') || this.#byKind.has('suspended') || this.#byKind.has('history');
  }

  has(kind: TroubleKind): boolean {
    return this.#byKind.has(kind);
  }

  /** Records a problem, and returns whether it is new. */
  set(kind: TroubleKind, text: string, cause?: Cause<TroubleCode>): boolean {
    const isFirst = !this.#byKind.has(kind);
    this.#byKind.set(kind, { text, ...(cause && { cause }) });
    return isFirst;
  }

  /** Clears a problem, and returns whether it was set. */
  clear(kind: TroubleKind): boolean {
    return this.#byKind.delete(kind);
  }
}

// `troubleText` in @lic/protocol removes this ending, so that a notice can give its own advice.
const resyncEnding = 'is resynced from the other servers by lic repair.';

/** The trouble of a server whose log is damaged. */
export function damaged({ file, offset, what }: StoreDamage): Required<Trouble> {
  return {
    text: `${file} is damaged at byte ${offset}: ${what} It ${resyncEnding}`,
    cause: { code: 'LOG_DAMAGED', values: { file, offset } },
  };
}

/** The trouble of a server whose data is older than what it has acknowledged to `peer`. */
export function rolledBack(peer: PeerId): Required<Trouble> {
  return {
    text:
      `This data directory is older than what the server has acknowledged (known to ${peer}): an older copy was ` +
      `restored. It does not vote; it ${resyncEnding}`,
    cause: { code: 'LOG_OUTDATED', values: { peer } },
  };
}
