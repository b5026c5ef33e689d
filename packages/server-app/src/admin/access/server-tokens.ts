import { adminKeyOf } from '@lic/core/internal';
import type { PeerId } from '@lic/interfaces';
import type { ServerContext } from '../../cluster/replica/context.ts';

/** How long another server may take to send the key of its token, and how long the answers are used, ms. */
const askMs = 400;
const keptMs = 5_000;

/**
 * The public keys derived from the `admin.token` of each server. A token is valid only at its own server, but `lic`
 * can't know which server that is, and tries all. So the other servers must be able to distinguish that token from a
 * guess.
 */
export class ServerTokens {
  readonly #context: Pick<ServerContext, 'options' | 'runtime' | 'peers' | 'calls'>;
  readonly #ofPeers = new Map<PeerId, unknown>();
  #asked: { readonly atMs: number; readonly done: Promise<unknown> } | undefined;
  #own = { token: '', key: '' };

  constructor(context: Pick<ServerContext, 'options' | 'runtime' | 'peers' | 'calls'>) {
    this.#context = context;
    context.calls.handle('admin.key', () => this.ownKey());
  }

  /** The token is read from the options each time, since it may change while the server runs. */
  async ownKey(): Promise<string> {
    const { adminToken: token } = this.#context.options;
    if (token !== this.#own.token) this.#own = { token, key: (await adminKeyOf(token)).publicKey };
    return this.#own.key;
  }

  /**
   * Whether this may be the key of this server's token. It does not wait, so it is also true while the key of a new
   * token has not been derived.
   */
  mayBeOwn(key: string): boolean {
    return this.#own.token !== this.#context.options.adminToken || this.#own.key === key;
  }

  /**
   * Asks the other servers for their keys, unless they were just asked. For a server that does not answer, its last
   * answer is used.
   */
  async askPeers(): Promise<void> {
    const { runtime, peers, calls } = this.#context;
    const atMs = runtime.monotonic();
    if (this.#asked === undefined || atMs - this.#asked.atMs >= keptMs) {
      const ask = async (peer: PeerId) => this.#ofPeers.set(peer, await calls.call(peer, 'admin.key', null, askMs));
      this.#asked = { atMs, done: Promise.allSettled(peers.peers().map(ask)) };
    }
    await this.#asked.done;
  }

  /** The other server whose token has this key, by the answers so far. */
  peerWith(key: string): PeerId | undefined {
    return [...this.#ofPeers].find(([, one]) => one === key)?.[0];
  }
}
