import {
  type ConsensusContext,
  type ConsensusPeerStatus,
  type PeerId,
  type PeerLink,
  sharedIncarnation,
} from '@lic/interfaces';

/** Followers report their applied index over the peer links, so that the leader knows who could take over. */
export class PeerProgress {
  readonly #context: ConsensusContext;
  readonly #links = new Map<PeerId, PeerLink>();
  readonly #reports = new Map<PeerId, { readonly index: number; readonly atMs: number }>();

  constructor(context: ConsensusContext) {
    this.#context = context;
    context.network.channel('consensus').onLink((link) => {
      this.#links.set(link.peer, link);
      link.onFrame((frame) => {
        const index = Number(new TextDecoder().decode(frame));
        if (Number.isSafeInteger(index)) this.#reports.set(link.peer, { index, atMs: context.runtime.monotonic() });
      });
    });
  }

  report(leader: PeerId, appliedIndex: number): void {
    this.#links.get(leader)?.send(Buffer.from(String(appliedIndex)));
  }

  of(id: PeerId): ConsensusPeerStatus {
    const { runtime, timing } = this.#context;
    const report = this.#reports.get(id);
    if (report === undefined) return { id, incarnation: '', matchIndex: 0, active: false };
    const active = runtime.monotonic() - report.atMs <= timing.electionTimeoutMaxMs;
    return { id, incarnation: sharedIncarnation, matchIndex: report.index, active };
  }
}
