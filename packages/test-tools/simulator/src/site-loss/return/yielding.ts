import { Violation } from '../../checks/violation.ts';
import type { ClusterServer } from '../../cluster/cluster-server.ts';
import { instanceOf, ledgerOf, type Stage } from '../stage.ts';
import type { Sites } from './sites.ts';

/** Which instances yield to which, and whether they stay closed for as long as they must (guarantee M9). */
export class Yielding {
  /** The ids of all instances that have yielded in this run. */
  readonly instances = new Set<string>();
  readonly #stage: Stage;
  readonly #sites: Sites;
  /** The instance that was granting when each instance was last seen to yield, unless an administrator has confirmed since. */
  readonly #rivals = new Map<string, string>();
  /** The instances whose confirmation is in flight. */
  readonly #confirming = new Set<string>();

  constructor(stage: Stage, sites: Sites) {
    this.#stage = stage;
    this.#sites = sites;
  }

  /** The leader of an instance that yields while another one grants. */
  get leader(): ClusterServer | undefined {
    const leaders = this.#stage.cluster.leaders();
    return leaders.every(yields) ? undefined : leaders.find(yields);
  }

  /** Called after every event in which several instances have leaders. */
  check(leaders: readonly ClusterServer[]): void {
    const granting = leaders.filter((leader) => !yields(leader)).map(instanceOf);
    for (const instance of granting) {
      const isTooEarly = granting.includes(this.#rivals.get(instance) ?? '') && !this.#confirming.has(instance);
      if (isTooEarly) this.#stage.fail('I3', 'an instance has stopped yielding, although its rival still grants');
    }
    for (const instance of leaders.filter(yields).map(instanceOf)) {
      this.instances.add(instance);
      if (granting[0] !== undefined) this.#rivals.set(instance, granting[0]);
    }
  }

  /** Sends `lic recover --other-gone` through `send`, which returns why it was refused, or undefined. */
  async confirm(server: ClusterServer, send: () => Promise<string | undefined>): Promise<string | undefined> {
    const instance = instanceOf(server);
    this.#confirming.add(instance);
    const refusal = await send();
    this.#confirming.delete(instance);
    if (refusal !== undefined) return refusal;
    const isRival = (leader: ClusterServer): boolean => instanceOf(leader) !== instance && !yields(leader);
    if (this.#stage.cluster.leaders().some(isRival))
      throw new Violation(
        'advice',
        `${server.name} has confirmed that a granting instance is gone (${this.#sites.describe()})`,
      );
    this.#rivals.delete(instance);
    return undefined;
  }
}

function yields(leader: ClusterServer): boolean {
  return ledgerOf(leader).summary().isYielding;
}
