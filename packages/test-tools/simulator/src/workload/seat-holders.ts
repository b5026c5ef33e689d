import { type Client, createClient, type Grant } from '@lic/client';
import { errorCode } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import type { MemoryNetwork, VirtualRuntime, VirtualWorld } from '@lic/testkit';
import { countedSeats, type Feature, vendorKeys } from '../cluster/cluster-license.ts';

export interface SeatHoldersParts {
  readonly world: VirtualWorld;
  readonly network: MemoryNetwork;
  readonly servers: readonly string[];
  /** Each seat has a client of its own. */
  readonly features: readonly Feature[];
  readonly note: (who: string, what: string) => void;
  readonly onGranted: (client: string, grant: Grant) => void;
}

/** The clients start when the servers are up, ms. */
const opensMs = 2_000;
/** The retry interval of a client without a seat. */
const askAgainMs = 1_000;

/** A client that takes one seat and keeps it. */
interface Member {
  readonly name: string;
  readonly runtime: VirtualRuntime;
  readonly client: Client;
  readonly feature: string;
  grant: Grant | undefined;
}

/** As many clients as there are seats. Each takes one as soon as it can, and holds it until the end. */
export class SeatHolders {
  readonly #parts: SeatHoldersParts;
  readonly #members: readonly Member[];
  #isWorking = true;
  #seated = -1;

  constructor(parts: SeatHoldersParts) {
    const { world, network, servers, features } = parts;
    this.#parts = parts;
    this.#members = features.flatMap((feature) =>
      Array.from({ length: countedSeats(feature) }, (_, at) => {
        const name = `${feature.name}-${at + 1}`;
        const runtime = world.runtime(name);
        const client = createClient({
          servers,
          transports: [network.transport(name)],
          vendorKey: vendorKeys,
          identity: { user: name, host: name },
          runtime,
        });
        return { name, runtime, client, feature: feature.name, grant: undefined };
      }),
    );
  }

  start(): void {
    this.#parts.world.schedule(opensMs, () => {
      for (const member of this.#members) void this.#sit(member);
    });
  }

  /** Clients that hold a seat and have resumed. */
  get seated(): number {
    return this.#members.filter(({ grant }) => grant?.state === 'holding').length;
  }

  get size(): number {
    return this.#members.length;
  }

  /** Notes when all clients have their seats, and when some lose their server. Called often. */
  sample(): void {
    const { seated, size } = this;
    if (seated === size && this.#seated !== size) this.#parts.note('crowd', `all ${size} have their seats`);
    else if (seated !== size && this.#seated === size) this.#parts.note('crowd', `${size - seated} look for a server`);
    this.#seated = seated;
  }

  async stop(): Promise<void> {
    this.#isWorking = false;
    await Promise.all(this.#members.map(({ client }) => client.close()));
  }

  async #sit(member: Member): Promise<void> {
    const { note, onGranted } = this.#parts;
    const { name, runtime, client, feature } = member;
    while (this.#isWorking) {
      try {
        const grant = await client.checkout(feature);
        member.grant = grant;
        const ended = new Promise<void>((resolve) => {
          grant.on('ended', () => resolve());
        });
        onGranted(name, grant);
        await ended;
      } catch (error) {
        note(name, `no seat of ${feature}: ${errorCode(error)}`);
      }
      member.grant = undefined;
      await sleep(runtime, askAgainMs);
    }
  }
}
