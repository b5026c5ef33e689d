import type { License } from '@lic/core';
import type { SeededRandom, VirtualWorld } from '@lic/testkit';
import { type KeyPair, keyPair } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import type { FaultTracker } from '../faults/fault-tracker.ts';

export interface SuccessorsParts {
  readonly world: VirtualWorld;
  readonly random: SeededRandom;
  readonly servers: readonly ClusterServer[];
  readonly tracker: FaultTracker;
  readonly note: (who: string, what: string) => void;
  readonly boot: (server: ClusterServer) => void;
  /** The disk of a server is gone with its machine. */
  readonly loseDisk: (server: ClusterServer) => void;
}

/** The longest time for which the old machine keeps running after the license names the new one, ms. */
const togetherMsMax = 2_000;
/** Keys from this number on are those of successors. */
const firstKey = 40;

/**
 * Replaces the machines of servers. When the active license names another key than a server has, the machine with
 * that key starts on the same address, with an empty disk, and the old one stops.
 */
export class Successors {
  readonly #parts: SuccessorsParts;
  readonly #identities = new Map<string, KeyPair>();
  /** The keys that the newest license in effect names. */
  #licensed: ReadonlySet<string> = new Set();
  #made = 0;

  constructor(parts: SuccessorsParts) {
    this.#parts = parts;
  }

  /** The identity key of a replacement for this server. Undefined if its disk must not be lost now. */
  async of(server: ClusterServer): Promise<string | undefined> {
    const { tracker } = this.#parts;
    if (!tracker.mayLoseDisk(server)) return undefined;
    tracker.isReserved = true;
    const identity = await keyPair(firstKey + this.#made++);
    this.#identities.set(identity.publicKey, identity);
    this.#identities.set(server.key, server.named.identity);
    return identity.publicKey;
  }

  /** Called when a license first comes into force. */
  follow(license: License, text: string): void {
    const { servers, world, random } = this.#parts;
    this.#licensed = new Set(license.servers.map(({ key }) => key));
    for (const server of servers) {
      const key = license.servers.find(({ rank }) => rank === server.rank)?.key ?? server.key;
      const identity = this.#identities.get(key);
      if (key === server.key || identity === undefined) continue;
      world.schedule(random.float() * togetherMsMax, () => this.#exchange(server, identity, text));
    }
  }

  #exchange(server: ClusterServer, identity: KeyPair, text: string): void {
    const { tracker, note, boot, loseDisk } = this.#parts;
    if (server.key === identity.publicKey) return;
    if (!this.#licensed.has(identity.publicKey)) {
      // A later license names the old machine again, so it stays.
      tracker.isReserved = false;
      return;
    }
    note(server.name, 'is exchanged for another machine');
    // This is a crash to the clients, and a failover if the server leads.
    tracker.touch({ hosts: [server.name] });
    if (server.isUp) server.kill();
    loseDisk(server);
    server.exchange(identity);
    server.licenseFile = text;
    tracker.withLostDisk.set(server, 'exchanged');
    tracker.isReserved = false;
    boot(server);
  }
}
