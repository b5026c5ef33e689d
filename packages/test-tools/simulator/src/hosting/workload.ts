import type { SeededRandom } from '@lic/testkit';
import { balancerNames } from './balancers.ts';
import type { HostingCluster } from './cluster.ts';
import type { Customer } from './office.ts';

/** The users of a kind of customer. Each desk has one user after the other. */
const profiles = {
  /** Its users keep their seats, places and connections, so only heartbeats show its server that it was deposed. */
  steady: { balancers: ['east'], extraDesks: 1, queueChance: 1, holdMsMax: Infinity, pauseMsMax: 5_000 },
  busy: { balancers: balancerNames, extraDesks: 2, queueChance: 0.7, holdMsMax: 90_000, pauseMsMax: 30_000 },
  /** Its server often sleeps and wakes. */
  rare: { balancers: balancerNames, extraDesks: 0, queueChance: 0.3, holdMsMax: 30_000, pauseMsMax: 240_000 },
} as const;
type Profile = (typeof profiles)[keyof typeof profiles];

/** Keeps users coming and going, more of them than there are seats. */
export class Workload {
  readonly #cluster: HostingCluster;
  readonly #profiles = new Map<Customer, Profile>();
  /** A customer's desks work for as long as its entry here is the one with which they began. */
  readonly #shifts = new Map<Customer, SeededRandom>();

  constructor(cluster: HostingCluster) {
    this.#cluster = cluster;
  }

  async addCustomer(kind: keyof typeof profiles, { hasKeys } = { hasKeys: false }): Promise<void> {
    const { office, world } = this.#cluster;
    const customer = await office.sell(world.random.between(1, 2));
    this.#profiles.set(customer, profiles[kind]);
    if (hasKeys) await this.#cluster.addAdministrator(customer);
    this.begin(customer);
  }

  begin(customer: Customer): void {
    const { world } = this.#cluster;
    const profile = this.#profiles.get(customer) ?? profiles.rare;
    const shift = world.random.fork(`${customer.label} at ${world.nowMs}`);
    this.#shifts.set(customer, shift);
    for (let desk = 0; desk < customer.seats + profile.extraDesks; desk++)
      void this.#workAtDesk(customer, profile, shift);
  }

  /** No further user of the customer comes. */
  end(customer: Customer): void {
    this.#shifts.delete(customer);
  }

  async #workAtDesk(customer: Customer, profile: Profile, shift: SeededRandom): Promise<void> {
    for (;;) {
      await this.#cluster.pass(shift.between(0, profile.pauseMsMax));
      if (this.#shifts.get(customer) !== shift) return;
      const user = this.#cluster.addUser(customer, {
        preferred: shift.pick(profile.balancers),
        isPatient: shift.chance(0.5),
        key: this.#cluster.administrators.get(customer)?.pickKey(),
      });
      await user.checkout({ queues: shift.chance(profile.queueChance) });
      const { grant, runtime } = user;
      if (grant !== undefined)
        await new Promise<void>((resolve) => {
          grant.on('ended', () => resolve());
          if (Number.isFinite(profile.holdMsMax)) runtime.setTimer(shift.between(0, profile.holdMsMax), resolve);
        });
      await user.leave();
    }
  }
}
