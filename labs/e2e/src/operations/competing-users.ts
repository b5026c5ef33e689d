import { type Client, createClient, type Grant } from '@lic/client';
import { LicError, type TransportFactory } from '@lic/interfaces';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { sleep } from '@lic/support/waiting';
import { tcp } from '@lic/transport-tcp';

/** Paces the checkouts of a user who has no seat. */
const retryMs = 250;

/** Users who each want one seat of a feature at all times. Counts the seats that their products may use. */
export class CompetingUsers implements AsyncDisposable {
  /** All grants so far, oldest first. */
  readonly grants: Grant[] = [];
  /** The most seats that were held simultaneously. */
  heldMax = 0;
  readonly #triad: TriadUnderTest;
  readonly #feature: string;
  readonly #clients: Client[] = [];
  readonly #loops: Promise<void>[] = [];
  #isOver = false;

  constructor(triad: TriadUnderTest, feature: string) {
    this.#triad = triad;
    this.#feature = feature;
  }

  get held(): number {
    return this.grants.filter(({ holds }) => holds).length;
  }

  /** Adds users. They can't connect to the servers that `unreachable` names at that moment. */
  add(count: number, unreachable: () => readonly string[] = () => []): void {
    const triad = this.#triad;
    const isBlocked = (address: string): boolean =>
      unreachable().some((name) => triad.addresses('tcp', name).includes(address));
    for (let added = 0; added < count; added++) {
      const client = createClient({
        servers: triad.addresses('tcp'),
        transports: [behindFirewall(isBlocked)],
        vendorKey: triad.vendorKey,
        identity: { user: `user-${this.#clients.length}`, host: 'test' },
      });
      this.#clients.push(client);
      this.#loops.push(this.#compete(client));
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#clients.map((client) => client.close()));
    await Promise.all(this.#loops);
  }

  async #compete(client: Client): Promise<void> {
    let grant: Grant | undefined;
    while (!this.#isOver) {
      if (grant === undefined || grant.ended !== undefined) grant = await this.#tryCheckout(client);
      await sleep(retryMs);
    }
  }

  async #tryCheckout(client: Client): Promise<Grant | undefined> {
    const grant = await client.checkout(this.#feature).catch(() => undefined);
    if (grant === undefined) return undefined;
    // Only a new grant and a resumed one raise the count.
    const count = (): void => {
      this.heldMax = Math.max(this.heldMax, this.held);
    };
    this.grants.push(grant);
    grant.on('resumed', count);
    count();
    return grant;
  }
}

function behindFirewall(isBlocked: (address: string) => boolean): TransportFactory {
  return (context) => {
    const transport = tcp()(context);
    return {
      schemes: transport.schemes,
      listen: (address, options) => transport.listen(address, options),
      dial: async (address, options) => {
        if (isBlocked(address)) throw new LicError('DIAL_FAILED', `There is no route to ${address}.`);
        return transport.dial(address, options);
      },
    };
  };
}
