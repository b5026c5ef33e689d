import type { PeerId } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { plural } from '@lic/runtime/internal/text';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { ClientLink } from '../../edge/clients/client-link.ts';

type Parts = Pick<ServerContext, 'runtime' | 'roster' | 'self' | 'status'>;

/**
 * Clients are relayed for a while after each leader change. Relaying that lasts longer than this has another cause, ms.
 */
const lastingMs = 3 * 60_000;
/**
 * A period of relaying ends after this long without a message, ms. An idle client has no reason to leave its relay,
 * even if it could.
 */
const gapMs = 2 * 60_000;
/** A client's messages count after this long, ms. It uses a near standby also while it dials a distant leader. */
const diallingMs = 5_000;

/** Behind a proxy a client stays where the proxy has sent it, also after a failback, and no firewall is to blame. */
export const choosesServer = ({ isProxied }: { readonly isProxied?: boolean | undefined }): boolean =>
  isProxied !== true;

/** Detects that a standby has relayed messages of clients to this server for minutes. */
export class RelayWatch {
  readonly #parts: Parts;
  readonly #periods = new Map<PeerId, { term: number; sinceMs: number; lastMessageMs: number }>();
  /** When the first message of each relayed client came, monotonic ms. */
  readonly #firstMessageMs = new WeakMap<ClientLink, number>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** A message of a client has come through this standby. */
  received(client: ClientLink, relay: PeerId): void {
    const { runtime, status } = this.#parts;
    const term = status.consensus?.status().term ?? 0;
    const nowMs = runtime.monotonic();
    const firstMs = this.#firstMessageMs.get(client) ?? nowMs;
    this.#firstMessageMs.set(client, firstMs);
    if (nowMs - firstMs < diallingMs) return;
    const known = this.#periods.get(relay);
    if (known?.term === term && nowMs - known.lastMessageMs < gapMs) known.lastMessageMs = nowMs;
    else this.#periods.set(relay, { term, sinceMs: nowMs, lastMessageMs: nowMs });
  }

  /** `relayed`: how many clients each standby relays now. */
  notices(relayed: ReadonlyMap<PeerId, number>): readonly Notice[] {
    const { runtime, roster, self } = this.#parts;
    return [...this.#periods].flatMap(([id, { sinceMs, lastMessageMs }]) => {
      const clients = relayed.get(id) ?? 0;
      if (clients === 0 || lastMessageMs - sinceMs < lastingMs || runtime.monotonic() - lastMessageMs >= gapMs)
        return [];
      const who = plural(clients, 'client reaches', 'clients reach');
      const relay = roster.nameOf(id);
      const text = `${who} ${roster.nameOf(self)} only through ${relay}. A firewall or routing problem may be blocking direct connections.`;
      return [notice('CLIENTS_RELAYED', text, { about: relay })];
    });
  }
}
