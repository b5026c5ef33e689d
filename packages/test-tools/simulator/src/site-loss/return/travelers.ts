import type { BorrowStore, Client } from '@lic/client';
import type { GrantView } from '@lic/core';
import { errorMessage } from '@lic/interfaces';
import { hourMs } from '@lic/runtime/internal/durations';
import { Violation } from '../../checks/violation.ts';
import { borrowStore } from '../../cluster/borrow-store.ts';
import { returnFeatures } from '../licenses.ts';
import { ledgerOf, type Stage } from '../stage.ts';
import type { Users } from '../users.ts';
import { type Commands, refusalOf } from './commands.ts';

const { name: feature } = returnFeatures.travel;
/** Longer than any run, with its clock leaps. */
const borrowMs = 12 * hourMs;

/** Laptops with long borrows. In the end, the servers must count exactly those that were not returned. */
export class Travelers {
  readonly #stage: Stage;
  readonly #users: Users;
  /** The borrows that are in use, by host. */
  readonly #stores = new Map<string, BorrowStore>();
  /** The hosts that don't know whether the servers have counted their last request. */
  readonly #unsure = new Set<string>();

  constructor(stage: Stage, users: Users) {
    this.#stage = stage;
    this.#users = users;
  }

  async borrow(host: string): Promise<void> {
    const store = borrowStore();
    if (await this.#request(host, 'borrowed', (client) => client.borrow(feature, { store, for: borrowMs })))
      this.#stores.set(host, store);
  }

  async giveBack(host: string): Promise<void> {
    const store = this.#stores.get(host);
    this.#stores.delete(host);
    if (store !== undefined) await this.#request(host, 'returned', (client) => client.returnBorrow(store));
  }

  /** Does what the lists say about borrows, checks the result, and frees all seats. The triad must be in sync. */
  async check(commands: Commands): Promise<void> {
    const { cluster } = this.#stage;
    await this.#presentListed(commands);
    await this.#freeListed(commands);
    const grants = await this.#counted();
    for (const host of this.#stores.keys())
      if (!grants.some((grant) => grant.host === host))
        throw new Violation('advice', `the servers don't count the borrow of ${host}, and no list has it`);
    for (const { id, host } of grants) {
      if (this.#stores.has(host)) await cluster.during(this.giveBack(host));
      else if (this.#unsure.has(host)) await this.#free(commands, id);
      else throw new Violation('advice', `the servers still count the borrow that ${host} has returned`);
    }
  }

  async #presentListed({ lists }: Commands): Promise<void> {
    const { cluster, reached } = this.#stage;
    const entries = lists.flatMap(({ givenUp }) => givenUp.borrows.first);
    for (const [host, store] of this.#stores) {
      if (!entries.some((entry) => entry.includes(` on ${host}: `))) continue;
      const client = cluster.client({ host });
      await cluster.during(client.presentBorrow(store)).catch((error: unknown) => {
        throw new Violation('advice', `${host} can't present its borrow: ${errorMessage(error)}`);
      });
      await cluster.during(client.close());
      reached('a listed borrow is presented');
    }
  }

  /** Runs the command of each returned borrow that the status still shows for the same user, as the list says. */
  async #freeListed(commands: Commands): Promise<void> {
    for (const entry of commands.lists.flatMap(({ givenUp }) => givenUp.returned?.first ?? [])) {
      const id = /`lic return (\S+)`$/.exec(entry)?.[1];
      if (id === undefined) throw new Violation('advice', `a returned borrow is listed without its command: ${entry}`);
      if (!(await this.#counted()).some((borrow) => borrow.id === id && entry.startsWith(`${borrow.user} `))) continue;
      await this.#free(commands, id);
      this.#stage.reached('a listed return is repeated');
    }
  }

  async #free(commands: Commands, borrow: string): Promise<void> {
    const refusal = refusalOf(await commands.ask(await this.#stage.cluster.leader(), { verb: 'return', borrow }));
    if (refusal !== undefined) throw new Violation('advice', `\`lic return ${borrow}\` is needed, but ${refusal}`);
  }

  async #counted(): Promise<readonly GrantView[]> {
    return [...ledgerOf(await this.#stage.cluster.leader()).grants()].filter((grant) => grant.feature === feature);
  }

  /** Returns whether the request has succeeded. */
  async #request(host: string, done: string, send: (client: Client) => Promise<unknown>): Promise<boolean> {
    await using client = this.#stage.cluster.client({ host });
    try {
      await send(client);
      this.#stage.trace.add(host, `${done} ${feature}`);
      return true;
    } catch (error) {
      this.#users.failed(host, feature, error);
      this.#unsure.add(host);
      return false;
    }
  }
}
