import { decodeCall, encodeCall } from './peer-calls.ts';
import type { PhysicalLink } from './physical-link.ts';
import { generations } from './supported-releases.ts';

const channel = 'generation';
/** Generations 0 and 1 announce nothing. Only generation 1 knows this call, which it answers from its start. */
const question = { id: 0, method: 'rivals.isLeaving', params: null } as const;
/** How many processes are remembered for each peer. */
const processesMax = 16;

/** The generations of one peer's processes, by boot id (docs/internals/server-protocol.md, Releases). */
export class PeerGenerations {
  readonly #byBootId = new Map<string, number>();

  verdictOn(bootId: string): 'supported' | 'too-old' | 'unknown' {
    const generation = this.#byBootId.get(bootId);
    if (generation === undefined) return 'unknown';
    return generation < generations.oldest ? 'too-old' : 'supported';
  }

  /** Announcements precede `ready` and `up`, so each side knows the other's generation by the time a link is chosen. */
  announceOn(link: PhysicalLink): void {
    link.view(channel).onFrame(([generation]) => {
      if (generation !== undefined) this.#note(link.bootId, generation);
    });
    link.sendAhead(channel, Uint8Array.of(generations.own));
  }

  /**
   * Asks a peer that has announced nothing, over a link that is up at its end. Resolves with the answer or the end of
   * the link. The peer's own calls are dropped meanwhile, so the link has to be closed afterwards.
   */
  askOver(link: PhysicalLink): Promise<void> {
    const answered = new Promise<void>((resolve) => {
      link.view('calls').onFrame((frame) => {
        const message = decodeCall(frame);
        if (message === undefined || 'method' in message) return;
        if ('result' in message) this.#note(link.bootId, 1);
        // Any other error proves nothing, so the peer is asked again.
        else if (message.error.code === 'METHOD_UNKNOWN') this.#note(link.bootId, 0);
        resolve();
      });
    });
    link.sendAhead('calls', encodeCall(question));
    return Promise.race([answered, link.ended()]);
  }

  #note(bootId: string, generation: number): void {
    this.#byBootId.set(bootId, generation);
    const [oldest] = this.#byBootId.keys();
    if (this.#byBootId.size > processesMax && oldest !== undefined) this.#byBootId.delete(oldest);
  }
}
