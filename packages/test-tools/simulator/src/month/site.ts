import type { AdminRequest } from '@lic/protocol';
import { dayMs } from '@lic/runtime/internal/durations';
import type { SeededRandom, SeenAs, VirtualRuntime } from '@lic/testkit';
import type { Order } from '@lic/vendor';
import { promised } from './model/knowledge.ts';
import type { MonthPlan } from './plan.ts';
import type { Scene } from './team/computer.ts';
import type { TeamSettings } from './team/team.ts';
import { HostingProcess } from './world/hosting-process.ts';
import { MoveOut } from './world/move-out.ts';
import { nameServers, OwnServers, requestOf } from './world/own-servers.ts';
import type { HostedSale } from './world/vendor.ts';

/** A triad needs at most this long for an election, or to hand control back to its primary. */
const electionMs = 10_000;
const failbackMs = 60_000 + electionMs;

const hostsOf = (count: number): string[] => ['lic1', 'lic2', 'lic3'].slice(0, count);
const lastDayBefore = (untilMs: number): string => new Date(untilMs - dayMs).toISOString().slice(0, 10);

/** Where the team's seats are, and all that the vendor and the administrator do to them. Each action tells the model. */
export class Site {
  /** Undefined unless the team has bought hosted seats. */
  sale: HostedSale | undefined;
  readonly #scene: Scene;
  readonly #plan: MonthPlan;
  readonly #random: SeededRandom;
  #hosting: HostingProcess | undefined;
  #own: OwnServers | undefined;
  /** The server of another department, which has none of the team's seats. */
  #neighbor: OwnServers | undefined;

  constructor(scene: Scene, plan: MonthPlan) {
    this.#scene = scene;
    this.#plan = plan;
    this.#random = scene.timeline.world.random;
  }

  get processes(): VirtualRuntime[] {
    const servers = [this.#own, this.#neighbor].flatMap((own) => own?.runtimes ?? []);
    return [this.#scene.vendor.runtime, ...(this.#hosting ? [this.#hosting.runtime] : []), ...servers];
  }

  /** Buys the seats, starts their servers, and returns the variables that lead products to them. */
  async open(): Promise<TeamSettings['variables']> {
    const { vendor, knowledge } = this.#scene;
    const { kind, seats, paidUntilMs, isCrowded, hasNeighbor } = this.#plan;
    const order = { products: { studio: seats }, for: lastDayBefore(paidUntilMs) };
    knowledge.seatsBought = seats;
    knowledge.paidUntilMs = paidUntilMs;
    await vendor.open();
    if (kind !== 'hosted') {
      this.#own = await this.#startServers(hostsOf(kind === 'triad' ? 3 : 1), 2, order);
      const variables = { ACME_LICENSE_SERVERS: this.#own.setting };
      return { people: variables, runners: variables, administrator: variables };
    }
    knowledge.place = 'hosted';
    this.sale = await vendor.sellHosted(order);
    this.#scene.knowledge.isCrowded = isCrowded;
    this.#hosting = new HostingProcess(this.#scene, { isCrowded });
    await this.#hosting.start();
    if (hasNeighbor)
      this.#neighbor = await this.#startServers(['lab'], 9, { customer: 'lab', products: { viewer: 1 }, for: '1y' });
    const people: Record<string, string> =
      this.#neighbor === undefined ? {} : { ACME_LICENSE_SERVERS: this.#neighbor.setting };
    return { people, runners: {}, administrator: {} };
  }

  /** Restarts the hosting process or one server. `meanwhile` is called when it has stopped. */
  async restartServer(meanwhile: () => void): Promise<void> {
    const { timeline, knowledge } = this.#scene;
    const seenAs = this.#random.pick<SeenAs>(['orderly', 'orderly', 'reset', 'silence']);
    const downMs = this.#random.between(1_000, this.#random.chance(0.7) ? 30_000 : Math.floor(1.3 * knowledge.holdMs));
    const { stop, start } = this.#processToRestart(seenAs);
    const isTriad = this.#own?.servers.length === 3;
    await (isTriad ? knowledge.failover : knowledge.serverDown).during(async () => {
      timeline.note(`a server stops (${seenAs})`);
      await stop();
      meanwhile();
      await timeline.pass(downMs);
      await start();
      timeline.note('the server is back');
      if (knowledge.place === 'hosted') knowledge.mayWakeUntilMs = knowledge.nowMs + knowledge.holdMs;
      if (isTriad) await timeline.pass(failbackMs);
    });
  }

  /** Keeps the hosting process or all servers switched off while `meanwhile` runs. */
  async switchOff(meanwhile: () => Promise<void>): Promise<void> {
    const { timeline, knowledge } = this.#scene;
    const own = this.#own;
    await knowledge.serverDown.during(async () => {
      timeline.note('the servers are switched off');
      if (own === undefined) await this.#hosting?.stop('silence');
      else for (const server of own.servers) await own.stop(server, 'silence');
      await meanwhile();
      await (own ?? this.#hosting)?.start();
      timeline.note('the servers are switched on');
      if (knowledge.place === 'hosted') knowledge.mayWakeUntilMs = knowledge.nowMs + knowledge.holdMs;
    });
  }

  async restartOffice(meanwhile: () => void): Promise<void> {
    const { timeline, knowledge, vendor } = this.#scene;
    await knowledge.officeDown.during(async () => {
      timeline.note('the office stops');
      await vendor.stop();
      meanwhile();
      await timeline.pass(this.#random.between(1_000, 40_000));
      await vendor.start();
      timeline.note('the office is back');
    });
  }

  async administerOwnServers(request: AdminRequest): Promise<void> {
    await this.#own?.administer(request);
  }

  async renew(): Promise<void> {
    const { knowledge } = this.#scene;
    const untilMs = (Math.floor(knowledge.nowMs / dayMs) + 90) * dayMs;
    await this.#order({ renew: lastDayBefore(untilMs) });
    if (knowledge.hasLapsed) knowledge.revivedAtMs = knowledge.orderedAtMs;
    knowledge.paidUntilMs = untilMs;
  }

  async grow(): Promise<void> {
    await this.#order({ add: { studio: 1 } });
    this.#scene.knowledge.seatsBought++;
  }

  async shrink(): Promise<void> {
    this.#scene.knowledge.seatsBought--;
    await this.#order({ reduce: { studio: 1 } });
  }

  /** Moves the seats to the team's own servers, unless the administrator calls that off halfway. */
  async moveOut({ isCalledOff }: { readonly isCalledOff: boolean }): Promise<void> {
    const { timeline, knowledge, vendor } = this.#scene;
    if (this.sale === undefined) throw new Error('Only hosted seats can move.');
    const move = new MoveOut(this.#scene, this.sale, await nameServers(hostsOf(this.#random.pick([1, 1, 3])), 2));
    await move.register();
    await knowledge.moving.during(async () => {
      timeline.note('the vendor accepts the move');
      await vendor.acceptMove();
      knowledge.pausedSinceMs = knowledge.nowMs;
      const backup = await move.takeBackup();
      await timeline.pass(this.#random.between(5_000, 120_000));
      knowledge.pausedSinceMs = Infinity;
      if (isCalledOff) {
        timeline.note('the move is called off');
        await move.callOff();
        knowledge.calledOffAtMs = knowledge.nowMs;
        knowledge.mayWakeUntilMs = knowledge.nowMs + promised.orderReachesCallsMs + knowledge.holdMs;
        return timeline.pass(promised.orderReachesCallsMs);
      }
      const signed = await move.obtainLicense(backup);
      timeline.note('the move is signed');
      knowledge.place = 'movedOut';
      knowledge.movedAtMs = knowledge.nowMs;
      await timeline.pass(this.#random.between(1_000, 60_000));
      this.#own = await move.restore(signed);
      knowledge.opensAtMs = Infinity;
      await this.#own.start();
      knowledge.opensAtMs = knowledge.nowMs + knowledge.holdMs + electionMs;
      timeline.note('the new servers run');
    });
    // A skip would count as a stall of the new servers, and keep them closed.
    if (!isCalledOff) await timeline.pass(knowledge.opensAtMs - knowledge.nowMs);
  }

  async #startServers(hosts: readonly string[], firstKey: number, order: Partial<Order>): Promise<OwnServers> {
    const named = await nameServers(hosts, firstKey);
    const own = new OwnServers(
      this.#scene,
      named,
      await this.#scene.vendor.issue({ ...order, requests: [requestOf(named)] }),
    );
    await own.start({ isNew: true });
    return own;
  }

  #processToRestart(seenAs: SeenAs): { stop: () => Promise<void>; start: () => Promise<void> } {
    const own = this.#own;
    if (own !== undefined)
      return { stop: () => own.stop(this.#random.pick(own.servers), seenAs), start: () => own.start() };
    const hosting = this.#hosting;
    if (hosting === undefined) throw new Error('The site is not open.');
    return { stop: () => hosting.stop(seenAs), start: () => hosting.start() };
  }

  async #order(order: Partial<Order>): Promise<void> {
    const { timeline, knowledge, vendor } = this.#scene;
    timeline.note(`the team orders ${JSON.stringify(order)}`);
    knowledge.orderedAtMs = Infinity;
    const license = await vendor.issue(order);
    await this.#own?.addLicense(license);
    knowledge.orderedAtMs = knowledge.nowMs;
  }
}
