import type { PeerId } from '@lic/interfaces';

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

/** The reasons why a server does not take part, each as a sentence for an operator. */
export class Troubles {
  readonly #texts = new Map<TroubleKind, string>();

  /** The worst problem, or null. */
  get worst(): string | null {
    for (const kind of kinds) {
      const text = this.#texts.get(kind);
      if (text !== undefined) return text;
    }
    return null;
  }

  /** Whether the server's state is `fenced`. */
  get isFenced(): boolean {
    return this.#texts.has('fenced') || this.#texts.has('suspended') || this.#texts.has('history');
  }

  has(kind: TroubleKind): boolean {
    return this.#texts.has(kind);
  }

  /** Records a problem, and returns whether it is new. */
  set(kind: TroubleKind, text: string): boolean {
    const isFirst = !this.#texts.has(kind);
    this.#texts.set(kind, text);
    return isFirst;
  }

  /** Clears a problem, and returns whether it was set. */
  clear(kind: TroubleKind): boolean {
    return this.#texts.delete(kind);
  }
}

/** The trouble of a server whose data is older than what it has acknowledged to `peer`. */
export function rolledBack(peer: PeerId): string {
  return (
    `This data directory is older than what the server has acknowledged (known to ${peer}): an older copy was ` +
    'restored. It does not vote; it is resynced from the other servers by lic repair.'
  );
}
