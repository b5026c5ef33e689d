import type { PeerId } from '@lic/interfaces';
import { type ControlChange, controlChangeSchema } from '@lic/protocol/internal';
import * as z from 'zod';
import type { MemberContext } from '../replica/context.ts';

/** The maximum number of leader changes that a server remembers. */
export const controlChangesMax = 20;
const callMs = 500;
const changesSchema = z.array(controlChangeSchema);

/**
 * The latest changes of the leader. Servers merge their lists after each change, and when they find a leader after a
 * restart. So the list lasts as long as one server runs, and a failover needs no log entry for it.
 */
export class ControlHistory {
  /** The remembered changes, newest first. */
  changes: ControlChange[] = [];
  readonly #parts: Pick<MemberContext, 'calls' | 'peers'>;
  #hasLed = false;

  constructor(parts: Pick<MemberContext, 'calls' | 'peers' | 'status' | 'consensus' | 'self'>) {
    this.#parts = parts;
    parts.calls.handle('control.history', (params) => this.#merge(params));
    let sharedTerm = 1;
    parts.status.onChange(() => {
      const { leader, term } = parts.consensus.status();
      if (leader === null || term <= sharedTerm) return;
      sharedTerm = term;
      if (leader !== parts.self) this.#share(leader);
    });
  }

  /** Records that this server has become the leader. A triad's first election does not count as a change. */
  add(change: ControlChange): void {
    const isFirst = change.reason === 'election' && this.changes.length === 0 && !this.#hasLed;
    this.#hasLed = true;
    if (isFirst) return;
    this.#merge([change]);
    for (const peer of this.#parts.peers.peers()) this.#share(peer);
  }

  #share(peer: PeerId): void {
    void this.#parts.calls
      .call(peer, 'control.history', this.changes, callMs)
      .then((theirs) => this.#merge(theirs))
      .catch(() => {});
  }

  #merge(others: unknown): ControlChange[] {
    const byTerm = new Map([...changesSchema.parse(others), ...this.changes].map((one) => [one.term, one]));
    this.changes = [...byTerm.values()].sort((a, b) => b.term - a.term).slice(0, controlChangesMax);
    return this.changes;
  }
}
