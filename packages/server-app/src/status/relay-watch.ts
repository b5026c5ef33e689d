import type { Connection, PeerId } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import type { ServerContext } from '../server-context.ts';

type Parts = Pick<ServerContext, 'runtime' | 'roster' | 'self' | 'status'>;

/** Clients are relayed for a while after each change of control. After so long it has another cause, ms. */
const lastingMs = 3 * 60_000;
/** A shorter time without relayed clients does not count, since short jobs come and go, ms. */
const gapMs = 60_000;

/** Notices when a stand-by has relayed clients to this server for minutes. */
export class RelayWatch {
  readonly #parts: Parts;
  readonly #spells = new Map<PeerId, { term: number; sinceMs: number; closedMs: number; clients: number }>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  accepted(connection: Pick<Connection, 'onClose'>, relay: PeerId): void {
    const { runtime, status } = this.#parts;
    const { term } = status.view();
    const nowMs = runtime.monotonic();
    const known = this.#spells.get(relay);
    const goesOn = known?.term === term && (known.clients > 0 || nowMs - known.closedMs < gapMs);
    const spell = goesOn ? known : { term, sinceMs: nowMs, closedMs: nowMs, clients: 0 };
    this.#spells.set(relay, spell);
    spell.clients++;
    connection.onClose(() => {
      spell.clients--;
      spell.closedMs = runtime.monotonic();
    });
  }

  notices(): readonly Notice[] {
    const { runtime, roster, self } = this.#parts;
    return [...this.#spells].flatMap(([id, { clients, sinceMs }]) => {
      if (clients === 0 || runtime.monotonic() - sinceMs < lastingMs) return [];
      const who = clients === 1 ? '1 client reaches' : `${clients} clients reach`;
      const relay = roster.nameOf(id);
      const text = `${who} ${roster.nameOf(self)} only through ${relay}: is a firewall or a broken route in between?`;
      return [notice('CLIENTS_RELAYED', text, { about: relay })];
    });
  }
}
