import { type Client, connectTo, createClient, type Grant, isDenialError } from '@lic/client';
import { errorCode, errorMessage, isLicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { sleep } from '@lic/runtime/internal/async';
import type { MemoryNetwork, SeededRandom, VirtualRuntime, VirtualWorld } from '@lic/testkit';
import type { Fail } from '../checks/violation.ts';
import { vendorKeys } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { type Plan, pickMs } from '../simulation/plan.ts';
import { namedFeature as feature } from './terms.ts';

/** Users and their machines. The first has two. */
const people = [
  { user: 'dora', host: 'drafter-1' },
  { user: 'dora', host: 'drafter-2' },
  { user: 'emil', host: 'drafter-3' },
  { user: 'fay', host: 'drafter-4' },
] as const;

/** Any other error of a checkout is a bug. */
const expectedCodes = new Set([
  ...['NO_SEATS', 'NOT_NAMED', 'CHANGES_USED', 'WAIT_OVER', 'UNKNOWN_FEATURE', 'NOT_OPEN_YET'],
  ...['NO_QUORUM', 'NO_SERVER', 'CLOSED', 'BUSY', 'MAX_REACHED', 'EXCLUDED', 'NOT_INCLUDED'],
]);

export interface NamedUsersParts {
  readonly world: VirtualWorld;
  readonly network: MemoryNetwork;
  readonly plan: Plan;
  readonly random: SeededRandom;
  readonly servers: readonly ClusterServer[];
  readonly note: (who: string, what: string) => void;
  readonly fail: Fail;
  readonly onGranted: (client: string, grant: Grant) => void;
}

/** Users of a feature with named users, and an administrator who moves their seats while they work. */
export class NamedUsers {
  readonly #parts: NamedUsersParts;
  readonly #clients: readonly Client[];
  readonly #runtime: VirtualRuntime;
  #isWorking = true;

  constructor(parts: NamedUsersParts) {
    const { world, network, servers } = parts;
    this.#parts = parts;
    this.#runtime = world.runtime('drafters');
    this.#clients = people.map((identity) =>
      createClient({
        servers: servers.map(({ address }) => address),
        transports: [network.transport(identity.host)],
        vendorKey: vendorKeys,
        identity,
        runtime: world.runtime(identity.host),
      }),
    );
  }

  start(): void {
    for (const [at, client] of this.#clients.entries()) void this.#repeat(() => this.#draft(at, client));
    void this.#repeat(() => this.#name());
  }

  async stop(): Promise<void> {
    this.#isWorking = false;
    await Promise.all(this.#clients.map((client) => client.close()));
  }

  async #repeat(work: () => Promise<void>): Promise<void> {
    while (this.#isWorking) {
      await sleep(this.#runtime, pickMs(this.#parts.random, this.#parts.plan.think));
      if (this.#isWorking) await work();
    }
  }

  async #draft(at: number, client: Client): Promise<void> {
    const { random, plan, note, fail, onGranted } = this.#parts;
    const { host } = people[at]!;
    const wait = random.chance(0.5) ? Math.floor(random.float() * plan.waitMsMax) : 0;
    try {
      const grant = await client.checkout(feature, { wait });
      note(host, `granted ${feature}: ${grant.id}`);
      onGranted(host, grant);
      const ended = new Promise<void>((resolve) => {
        grant.on('ended', () => resolve());
      });
      await Promise.race([sleep(this.#runtime, pickMs(random, plan.hold)), ended]);
      await grant.checkin();
    } catch (error) {
      const code = errorCode(error) ?? '';
      note(host, `${feature}: ${code}`);
      if (!expectedCodes.has(code) && !isDenialError(error) && !isLicError(error, 'REFUSED'))
        fail('bug', `${host} got ${code} for ${feature}: ${errorMessage(error)}`);
    }
  }

  /** Frees a seat, assigns one, or moves one to another user. */
  async #name(): Promise<void> {
    const { random, servers, network, note, fail } = this.#parts;
    const [free, user] = [random.pick(people).user, random.pick(people).user];
    const whom = random.pick([{ free }, { user }, { free, user }, { free, user }]);
    const request: AdminRequest = { verb: 'name', feature, ...whom };
    const asked = random.pick(servers);
    const what = `${JSON.stringify(request)} at ${asked.name}`;
    try {
      const options = { transports: [network.transport('namer')], vendorKey: vendorKeys, runtime: this.#runtime };
      const connection = await connectTo(asked.address, options);
      try {
        note('namer', `${what}: ${(await connection.admin(request, asked.adminToken)).message}`);
      } finally {
        connection.close();
      }
    } catch (error) {
      note('namer', `${what}: ${errorMessage(error)}`);
      if (isLicError(error, 'REFUSED') && error.details.code === 'INTERNAL')
        fail('bug', `${what}: ${errorMessage(error)}`);
    }
  }
}
