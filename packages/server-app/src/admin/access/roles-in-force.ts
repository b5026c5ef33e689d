import type { Administrator, LedgerCommand } from '@lic/core';
import { administratorThroughout, decodeCommand } from '@lic/core/internal/ledger';
import type { ServerContext } from '../../cluster/replica/context.ts';

/**
 * Parts of the encoded commands that can end a role. Searching for them is much faster than decoding thousands of
 * entries.
 */
const endingKinds = ['admin', 'signOut', 'recover'].map((kind) => Buffer.from(`"kind":"${kind}"`));

/**
 * The time by which roles expire. License time does not advance while the log is idle, and without a quorum it
 * continues from the last snapshot, so this server's own clock counts as well.
 */
export function roleTimeMs({ clock, runtime }: Pick<ServerContext, 'clock' | 'runtime'>): number {
  return Math.max(clock.stampMs(), runtime.now());
}

/**
 * The roles of named administrators and sign-ins at this server. The ledger alone may be outdated: after a restart without a quorum
 * it has the state of the last snapshot. So a role counts only if the ledger gives it, and neither a later entry of the
 * log nor the clock ends it.
 */
export class RolesInForce {
  readonly #context: Pick<ServerContext, 'clock' | 'ledger' | 'runtime' | 'status'>;
  /** The last result of {@link relevantCommands}, with the first and the last command that it was made from. */
  #decoded: { first?: Uint8Array | undefined; last?: Uint8Array | undefined; commands: Commands } = { commands: [] };

  constructor(context: Pick<ServerContext, 'clock' | 'ledger' | 'runtime' | 'status'>) {
    this.#context = context;
  }

  /** The administrator with this public key; undefined if the role has ended, or may have. */
  find(key: string): Administrator | undefined {
    const { ledger } = this.#context;
    if (ledger.administratorBy(key) === undefined) return undefined;
    const unapplied = this.#unapplied();
    const one = unapplied === null ? undefined : administratorThroughout(ledger, key, unapplied);
    return one?.untilMs === undefined || roleTimeMs(this.#context) < one.untilMs ? one : undefined;
  }

  /** Whether the ledger gives this key a role that does not count because a part of the log can't be read. */
  isInDoubt(key: string): boolean {
    return this.#context.ledger.administratorBy(key) !== undefined && this.#unapplied() === null;
  }

  #unapplied(): Commands {
    const { consensus } = this.#context.status;
    if (consensus === undefined) return null;
    if (consensus.unappliedCommands === undefined) {
      const { state, appliedIndex, lastIndex } = consensus.status();
      return state === 'in-control' || state === 'standby' || appliedIndex >= lastIndex ? [] : null;
    }
    const encoded = consensus.unappliedCommands();
    if (encoded === null) return null;
    const [first, last] = [encoded[0], encoded.at(-1)];
    if (first !== this.#decoded.first || last !== this.#decoded.last)
      this.#decoded = { first, last, commands: relevantCommands(encoded) };
    return this.#decoded.commands;
  }
}

/** Null if the commands can't be read. */
type Commands = readonly LedgerCommand[] | null;

/** The commands that can end a role, and the last command, which has the latest time. */
function relevantCommands(encoded: readonly Uint8Array[]): Commands {
  const isRelevant = ({ buffer, byteOffset, length }: Uint8Array, at: number): boolean =>
    at === encoded.length - 1 || endingKinds.some((kind) => Buffer.from(buffer, byteOffset, length).includes(kind));
  try {
    return encoded.filter(isRelevant).map(decodeCommand);
  } catch {
    // A later version has written one of the commands.
    return null;
  }
}
