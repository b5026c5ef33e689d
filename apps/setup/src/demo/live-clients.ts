import { type Client, createClient, type Grant } from '@lic/client';
import { transportsWith } from '@lic/common/src/remote/server-list.ts';
import type { Runtime, Timer } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { type Demand, type Job, randomJob } from './demands.ts';
import type { DemoDirectory } from './demo-directory.ts';
import type { RunningJob } from './work.ts';

type Site = Pick<DemoDirectory, 'running' | 'vendorKey'>;

/** A client, and its job's seats once it has them. */
interface Product {
  readonly client: Client;
  readonly demand: Demand;
  grant?: Grant;
}

/** How many clients connect at a time. */
const connectingMax = 16;
/** The time between two changes of a busy site. */
const changeMs = 3_000;
/** Every n-th product is left open and unused. */
const idleEvery = 12;

/** Real clients that continue the jobs which run at the end of the demo's history. */
export class LiveClients {
  readonly #site: Site;
  readonly #addresses: readonly string[];
  readonly #products: Product[] = [];
  /** Every client from its creation until it has closed, also while its checkout is in flight. */
  readonly #clients = new Set<Client>();
  readonly #random = seededRandom('live');
  #timer: Timer | undefined;
  #isClosed = false;

  /** @param addresses Where the site's servers listen. */
  constructor(site: Site, addresses: readonly string[]) {
    this.#site = site;
    this.#addresses = addresses;
  }

  /** Resolves once every client holds its seats or waits for them, and a few checkouts were denied. */
  async start(): Promise<void> {
    const pending = this.#site.running.values();
    const connect = async (): Promise<void> => {
      for (const running of pending) if (!this.#isClosed) this.#products.push(await this.#begin(running));
    };
    await Promise.all(Array.from({ length: connectingMax }, connect));
    // The servers' lists of recent denials begin empty.
    const job = { project: 'atlas', count: 1, waitMs: 0 };
    await this.#attempt({ ...job, user: 'zoe', host: 'ws-126', feature: 'merge' });
    await this.#attempt({ ...job, user: 'gus', host: 'ws-133', feature: 'solver' });
    await this.#attempt({ ...job, user: 'ben', host: 'ws-102', feature: 'compare', count: 2 });
  }

  /** From now on most products report activity. With `changesJobs`, jobs also end and begin. */
  keepBusy({ changesJobs }: { readonly changesJobs: boolean }): void {
    if (this.#isClosed) return;
    const work = async (): Promise<void> => {
      for (const [index, { grant }] of this.#products.entries()) if (index % idleEvery !== 0) grant?.active();
      if (changesJobs) await this.#change();
      this.keepBusy({ changesJobs });
    };
    this.#timer = runtime.setTimer(changeMs, () => void work());
  }

  /** Returns all seats. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    await Promise.allSettled([...this.#clients].map((client) => this.#close(client)));
  }

  async #close(client: Client): Promise<void> {
    await client.close();
    this.#clients.delete(client);
  }

  async #change(): Promise<void> {
    const [products, random] = [this.#products, this.#random];
    const index = random.between(0, products.length - 1);
    const { client, demand } = products[index]!;
    const job = { ...randomJob(demand, random), waitMs: 0 };
    if (demand.isFixed) return this.#attempt(job);
    await this.#close(client);
    if (!this.#isClosed) products[index] = await this.#begin({ job, demand });
  }

  /**
   * Resolves once the job has its seats, waits for them or has failed. With the `entropy` of a job from the history,
   * the servers take the checkout for a repeat of that job's, and the client gets its grant or its place in the queue.
   */
  #begin({ job, demand, entropy }: Omit<RunningJob, 'entropy'> & Partial<RunningJob>): Promise<Product> {
    const product: Product = { client: this.#clientOf(job, entropy), demand };
    const { feature, version, count, waitMs: wait } = job;
    return new Promise((resolve) => {
      const settled = () => resolve(product);
      const granted = (grant: Grant): void => {
        product.grant = grant;
        grant.active();
        settled();
      };
      product.client.checkout(feature, { version, count, wait, onQueued: settled }).then(granted, settled);
    });
  }

  /** Asks for seats, and returns them immediately. */
  async #attempt(job: Job): Promise<void> {
    if (this.#isClosed) return;
    const client = this.#clientOf(job);
    await client.checkout(job.feature, { count: job.count }).catch(() => {});
    await this.#close(client);
  }

  #clientOf({ user, host, project }: Job, entropy?: Uint8Array): Client {
    const client = createClient({
      servers: this.#addresses,
      transports: transportsWith(),
      vendorKey: this.#site.vendorKey,
      identity: { user, host, project },
      agent: 'lic demo',
      runtime: entropy === undefined ? runtime : beginningWith(entropy),
    });
    this.#clients.add(client);
    return client;
  }
}

/** A runtime whose first random bytes are these. A client makes the id and the secret of its first session from them. */
function beginningWith(entropy: Uint8Array): Runtime {
  let first = entropy;
  return {
    ...runtime,
    random(count) {
      const bytes = runtime.random(count);
      bytes.set(first);
      first = new Uint8Array();
      return bytes;
    },
  };
}
