import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { type Client, createClient, type Grant } from '@lic/client';
import type { UsageLine } from '@lic/core';
import type { Tunnel } from '@lic/sockets/node';
import { type HostingCluster, loopbackLookup } from '@lic/support/hosting-cluster';
import type { HostedRoute } from '@lic/support/hosting-vendor';
import { runLic } from '@lic/support/run-lic';
import { until } from '@lic/support/waiting';
import { tls } from '@lic/transport-tcp';
import { labelOfAccessId } from '@lic/vendor/internal/hosting';
import { expect } from 'vitest';

const seats = 2;
/** Two users hold the seats, and two wait. */
export const usersPerTeam = 4;

/** With the default lease, no test would last long enough for a heartbeat, or to lose a seat. */
export const teamFeatures = [
  { name: 'compare', version: '1', count: seats, leaseSeconds: 60 },
  { name: 'view', version: '1', count: usersPerTeam, leaseSeconds: 60 },
];

/** The first user's address. The balancers connect from 127.0.0.1. */
const ownAddress = '127.0.0.77';

const fromOwnAddress: Tunnel = async ({ address: { port }, signal }) => {
  const socket = connect({ host: '127.0.0.1', port, localAddress: ownAddress });
  await once(socket, 'connect', { signal }).catch((error: unknown) => {
    socket.destroy();
    throw error;
  });
  return socket;
};

interface Holder {
  readonly client: Client;
  readonly grant: Grant;
}

interface Waiter {
  readonly client: Client;
  readonly granted: Promise<Grant>;
}

/** One hosted customer, whose users take turns with its seats. It notes whatever must never happen to them. */
export class HostedTeam implements AsyncDisposable {
  readonly label: string;
  readonly violations: string[] = [];
  readonly #cluster: HostingCluster;
  readonly #route: HostedRoute;
  readonly #clients: Client[] = [];
  readonly #grants: Grant[] = [];
  /** Both lists have the oldest first. */
  readonly #holders: Holder[] = [];
  readonly #waiters: Waiter[] = [];
  readonly #leaving = new AbortController();
  #waits = 0;

  private constructor(cluster: HostingCluster, route: HostedRoute) {
    const label = labelOfAccessId(route.access.id);
    if (label === undefined) throw new Error(`${route.access.id} is no access id.`);
    this.label = label;
    this.#cluster = cluster;
    this.#route = route;
  }

  /** Sells hosted seats, and redeems their key. */
  static async buy(cluster: HostingCluster, name: string): Promise<HostedTeam> {
    const { vendor } = cluster;
    return new HostedTeam(cluster, await vendor.redeem(await vendor.sell(name, '1y')));
  }

  /** The users take all seats, and the others queue. */
  async arrive(): Promise<void> {
    for (let user = 0; user < usersPerTeam; user++) {
      const client = this.newClient();
      if (user < seats) this.#holders.push({ client, grant: this.#watch(await client.checkout('compare')) });
      else await this.#enqueue(client);
    }
  }

  /** Creates the client of one more user. Every second one tries the balancers in the other order. */
  newClient(): Client {
    const user = this.#clients.length;
    const { addresses, access } = this.#route;
    const client = createClient({
      servers: user % 2 === 0 ? addresses : [...addresses].reverse(),
      access,
      vendorKey: this.#cluster.vendor.vendorKey,
      transports: [tls(user === 0 ? { proxy: fromOwnAddress } : { lookup: loopbackLookup })],
      identity: { user: `user${user}`, host: 'desk' },
      controlWaitMs: 90_000,
    });
    this.#clients.push(client);
    return client;
  }

  /** Each user takes another feature and gives it back, which its client can do only after resuming its session. */
  async work(): Promise<void> {
    const users = [...this.#holders, ...this.#waiters];
    await Promise.all(users.map(async ({ client }) => (await client.checkout('view')).checkin()));
  }

  /** The oldest holder gives its seat to the first in the queue, and queues at the end. */
  async takeTurns(): Promise<void> {
    const holder = this.#holders.shift();
    const first = this.#waiters.shift();
    if (holder === undefined || first === undefined) throw new Error('The users have not arrived.');
    await holder.grant.checkin();
    const queue = [first, ...this.#waiters];
    const position = await Promise.race(queue.map(({ granted }, index) => granted.then(() => index + 1)));
    expect(position, 'the position that gets the free seat').toBe(1);
    this.#holders.push({ client: first.client, grant: await first.granted });
    await this.#enqueue(holder.client);
  }

  /** Checks that all seats are held, and that nothing has gone wrong so far. */
  expectIntact(): void {
    expect(this.violations).toEqual([]);
    expect(this.#holders.filter(({ grant }) => grant.holds)).toHaveLength(seats);
  }

  /** Checks the log in a copy of the database. A snapshot has the first user's address only while it holds its seat. */
  async expectOwnAddress(copy: string): Promise<void> {
    const log = await readFile(join(this.#directoryIn(copy), 'log'), 'latin1');
    expect(log.includes(ownAddress), 'the log has the address of the PROXY header').toBe(true);
  }

  /** Checks the usage record in a copy of the database, which was made after all users had left. */
  async expectWholeRecord(copy: string): Promise<void> {
    const usage = join(this.#directoryIn(copy), 'usage');
    const lines = await linesIn(usage);
    const verified = await runLic([
      'report',
      'verify',
      usage,
      '--vendor-key',
      this.#cluster.vendor.vendorKey,
      '--json',
    ]);
    expect(JSON.parse(verified.stdout)).toMatchObject({ holds: true, records: lines.length, first: { record: 1 } });

    const granted = lines.filter((line) => line.kind === 'granted');
    const ended = lines.filter((line) => line.kind === 'ended');
    expect(ended.map(({ grant }) => grant).sort()).toEqual(granted.map(({ grant }) => grant).sort());
    const ofSeats = granted.filter(({ feature }) => feature === 'compare');
    expect(ofSeats.map(({ grant }) => grant)).toEqual(this.#grants.map(({ id }) => id));
    expect(Math.max(...ofSeats.map(({ inUse }) => inUse))).toBe(seats);
    // A client that had lost its place would have queued again.
    expect(lines.filter(({ kind }) => kind === 'queued')).toHaveLength(this.#waits);
  }

  /** The waiters leave the queue, and then the holders give their seats back. */
  async leave(): Promise<void> {
    this.#leaving.abort();
    // A session's requests keep their order, so the cancellations are committed after this.
    await this.work();
    await Promise.all(this.#holders.map(({ grant }) => grant.checkin()));
    await this[Symbol.asyncDispose]();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#leaving.abort();
    await Promise.all(this.#clients.map((client) => client.close()));
  }

  #directoryIn(copy: string): string {
    return join(copy, 'customers', this.label.slice(0, 2), this.label);
  }

  async #enqueue(client: Client): Promise<void> {
    const { signal } = this.#leaving;
    let position: number | undefined;
    const onQueued = (status: { readonly position: number }): void => {
      if (status.position > (position ?? Infinity)) this.violations.push(`a waiter fell back to ${status.position}`);
      position = status.position;
    };
    const granted = client.checkout('compare', { wait: 3_600_000, signal, onQueued }).then((one) => this.#watch(one));
    granted.catch((error: unknown) => {
      if (!signal.aborted) this.violations.push(`a wait has failed: ${error}`);
    });
    this.#waiters.push({ client, granted });
    this.#waits++;
    expect(await until('a place in the queue', () => position, { seen: () => this.violations })).toBe(
      this.#waiters.length,
    );
  }

  /** The seats in use rise only at a grant or when one resumes, so checking then is checking at every moment. */
  #watch(grant: Grant): Grant {
    const checkCount = (): void => {
      const inUse = this.#grants.filter(({ holds }) => holds).length;
      if (inUse > seats) this.violations.push(`${inUse} seats are in use`);
    };
    this.#grants.push(grant);
    checkCount();
    grant.on('resumed', checkCount);
    grant.on('lost', () => this.violations.push(`${grant.id} was lost`));
    grant.on('ended', ({ code }) => {
      if (code !== 'checkedIn') this.violations.push(`${grant.id} has ended: ${code}`);
    });
    return grant;
  }
}

async function linesIn(usage: string): Promise<UsageLine[]> {
  const names = (await readdir(usage)).filter((name) => name.endsWith('.jsonl')).sort();
  const texts = await Promise.all(names.map((name) => readFile(join(usage, name), 'utf8')));
  return texts.flatMap((text) => text.split('\n').slice(0, -1)).map((line) => JSON.parse(line));
}
