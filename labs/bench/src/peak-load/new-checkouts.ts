import type { Scheme, TriadUnderTest } from '@lic/support/triad-under-test';
import { sleep } from '@lic/support/waiting';
import { ownBuild } from '../build.ts';

/** The pause between the starts of two new clients. */
const everyMs = 500;

/** Clients that start with the default settings, as a person starts a product, and each ask for one seat. */
export class NewCheckouts {
  readonly #triad: TriadUnderTest;
  readonly #scheme: Scheme;
  readonly #feature: string;

  constructor(triad: TriadUnderTest, scheme: Scheme, feature: string) {
    this.#triad = triad;
    this.#scheme = scheme;
    this.#feature = feature;
  }

  /** The time of one checkout with its connection and its session, ms. Infinite if it has failed. */
  async measureOne(): Promise<number> {
    const { createClient, tcp, ws } = ownBuild;
    await using client = createClient({
      servers: this.#triad.addresses(this.#scheme),
      transports: [tcp(), ws()],
      vendorKey: this.#triad.vendorKey,
      identity: { user: 'newcomer', host: 'bench' },
    });
    const beganMs = performance.now();
    return await client.checkout(this.#feature).then(
      () => performance.now() - beganMs,
      () => Number.POSITIVE_INFINITY,
    );
  }

  /** Starts one client immediately, and further ones until `end` has resolved. Returns the times of all. */
  async measureUntil(end: Promise<unknown>): Promise<number[]> {
    const ended = end.then(() => 'ended');
    const times: Promise<number>[] = [];
    do times.push(this.measureOne());
    while ((await Promise.race([ended, sleep(everyMs)])) !== 'ended');
    return Promise.all(times);
  }
}
