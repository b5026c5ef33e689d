import type { Client } from '@lic/client';
import { errorCode } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import type { Cluster } from '../cluster/cluster.ts';
import type { Trace } from '../simulation/trace.ts';

/** How long a checkout looks for a leader by default, ms (guarantee F4 Finding control). */
const checkoutMsMax = 10_000;
/** The pause between two operations of the worker, ms. */
const workPauseMs = { usual: 4_000, rush: 100 };

/** The products' hosts. The holders keep a seat throughout, and the newcomer connects only after the loss. */
export const productHosts = ['idle-holder', 'holder', 'worker', 'rusher', 'newcomer'] as const;

/** The products of a run, and what has gone wrong for them. */
export class Products {
  /** Each lost seat, and each checkout that has failed or was late, in words. */
  readonly setbacks: string[] = [];
  readonly #cluster: Cluster;
  readonly #trace: Trace;
  readonly #clients = new Map<string, Client>();

  constructor(cluster: Cluster, trace: Trace) {
    this.#cluster = cluster;
    this.#trace = trace;
  }

  /** Takes a seat and keeps it. */
  async hold(host: (typeof productHosts)[number]): Promise<void> {
    const grant = await this.#checkout(host);
    for (const event of ['lost', 'ended'] as const) grant?.on(event, () => this.#note(host, `its seat is ${event}`));
  }

  /** Takes and returns seats until the world's time is `untilMs`. In a rush, a slow disk is never idle. */
  async work(untilMs: number, pace: keyof typeof workPauseMs): Promise<void> {
    const { world } = this.#cluster;
    const runtime = world.runtime('work');
    while (world.nowMs < untilMs) {
      const grant = await this.#checkout(pace === 'rush' ? 'rusher' : 'worker');
      await grant?.[Symbol.asyncDispose]();
      await sleep(runtime, workPauseMs[pace]);
    }
  }

  async #checkout(host: string): Promise<Awaited<ReturnType<Client['checkout']>> | undefined> {
    const { world } = this.#cluster;
    const client = this.#clients.get(host) ?? this.#cluster.client({ host });
    this.#clients.set(host, client);
    const beganMs = world.nowMs;
    try {
      const grant = await client.checkout('compare');
      const tookMs = Math.round(world.nowMs - beganMs);
      if (tookMs > checkoutMsMax) this.#note(host, `its checkout took ${tookMs} ms`);
      else this.#trace.add(host, `granted after ${tookMs} ms`);
      return grant;
    } catch (error) {
      this.#note(host, `its checkout failed with ${errorCode(error)}`);
      return undefined;
    }
  }

  #note(host: string, what: string): void {
    this.#trace.add(host, what);
    this.setbacks.push(`${host}: ${what}`);
  }
}
