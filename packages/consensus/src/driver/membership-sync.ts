import type { DiskConsensusContext } from '@lic/interfaces';
import type { RaftInput } from '../core/inputs.ts';
import { configuration } from '../core/membership.ts';
import { linkTo } from '../core/outbox.ts';
import type { Configuration, RaftState } from '../core/state.ts';
import type { PeerLinks } from './peer-links.ts';
import { positionByRank } from './rank.ts';

/** Tells a core which of its members have no link, and its position by rank among them. */
export class MembershipSync {
  readonly #state: RaftState;
  readonly #context: DiskConsensusContext;
  readonly #links: PeerLinks;
  readonly #step: (input: RaftInput) => void;
  /** The configuration that links and rank were last compared with. */
  #members: Configuration | undefined;

  constructor(state: RaftState, context: DiskConsensusContext, links: PeerLinks, step: (input: RaftInput) => void) {
    this.#state = state;
    this.#context = context;
    this.#links = links;
    this.#step = step;
  }

  /** Updates links and rank after a change of members. A new member may have no link yet. */
  sync(): void {
    const state = this.#state;
    const current = configuration(state);
    if (current === this.#members) return;
    this.#members = current;
    for (const { id } of current.members) {
      const isLinked = id === this.#context.self.id || this.#links.linkTo(id) !== undefined;
      if (!isLinked && linkTo(state, id).up) this.#step({ kind: 'link', peer: id, up: false });
    }
    this.syncRank();
  }

  syncRank(): void {
    const state = this.#state;
    const voters = configuration(state).members.filter((member) => member.voter);
    const rank = positionByRank(this.#context.self.id, voters, this.#context);
    if (rank.position !== state.position || rank.positions !== state.positions) this.#step({ kind: 'rank', ...rank });
  }
}
