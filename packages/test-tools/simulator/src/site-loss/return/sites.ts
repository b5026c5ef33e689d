import { timingProfiles } from '@lic/core/internal';
import type { ClusterServer } from '../../cluster/cluster-server.ts';
import type { Scenario } from '../scenario.ts';
import { instanceOf, namesOf, type Stage } from '../stage.ts';

/** A server's facts about another instance are up to 50 rounds old. An election may come on top of that. */
const settleRounds = 60;

type Link = readonly [ClusterServer, ClusterServer];

/** The servers' machines and the links between them, which faults and the administrator change. */
export class Sites {
  readonly roundMs: number;
  readonly links: readonly Link[];
  readonly #stage: Stage;
  readonly #down = new Set<Link>();
  #changedMs = 0;
  #linkDownMs = -Infinity;

  constructor(stage: Stage, { profile }: Pick<Scenario, 'profile'>) {
    const { servers } = stage.cluster;
    this.roundMs = timingProfiles[profile].roundMs;
    this.links = servers.flatMap((one, at) => servers.slice(at + 1).map((other): Link => [one, other]));
    this.#stage = stage;
  }

  get running(): readonly ClusterServer[] {
    return this.#stage.cluster.servers.filter(({ isUp }) => isUp);
  }

  get stopped(): readonly ClusterServer[] {
    return this.#stage.cluster.servers.filter(({ isUp }) => !isUp);
  }

  get linksDown(): readonly Link[] {
    return [...this.#down];
  }

  /** Whether the servers have had time to learn of the last change. */
  get isSettled(): boolean {
    return this.#stage.cluster.world.nowMs >= this.#settledMs;
  }

  /** Whether a link has been down within this time, or so shortly before it that a server may not know better. */
  hadLinkDown(withinMs: number): boolean {
    const agoMs = this.#stage.cluster.world.nowMs - this.#linkDownMs;
    return this.#down.size > 0 || agoMs < withinMs + settleRounds * this.roundMs;
  }

  server(name: string): ClusterServer {
    const server = this.#stage.cluster.servers.find((one) => one.name === name);
    if (server === undefined) throw new Error(`there is no server ${name}`);
    return server;
  }

  async start(servers: readonly ClusterServer[]): Promise<void> {
    const { cluster, trace } = this.#stage;
    trace.add('sites', `start of ${namesOf(servers).join(' and ')}`);
    await cluster.during(Promise.all(servers.map((server) => server.start({ isNew: false }))));
    this.changed();
  }

  kill(server: ClusterServer): void {
    this.#stage.trace.add('sites', `${server.name} loses power`);
    server.kill({ seenAs: 'silence' });
    this.changed();
  }

  cut(link: Link): void {
    const [one, other] = link;
    this.#stage.trace.add('sites', `the link between ${one.name} and ${other.name} fails`);
    this.#stage.cluster.network.partition([one.name], [other.name]);
    this.#down.add(link);
    this.changed();
  }

  restore(link: Link): void {
    const { cluster, trace } = this.#stage;
    const [one, other] = link;
    cluster.network.heal(one.name, other.name);
    cluster.network.heal(other.name, one.name);
    if (!this.#down.delete(link)) return;
    trace.add('sites', `the link between ${one.name} and ${other.name} is back`);
    this.#linkDownMs = cluster.world.nowMs;
    this.changed();
  }

  /** Something has happened that may change the advice. */
  changed(): void {
    this.#changedMs = this.#stage.cluster.world.nowMs;
  }

  async settle(): Promise<void> {
    if (!this.isSettled) await this.#stage.cluster.world.run({ untilMs: this.#settledMs });
  }

  /** Which servers run, in which instances, and which links are down. */
  describe(): string {
    const servers = this.#stage.cluster.servers.map(
      (server) => `${server.name} ${server.isUp ? 'runs' : 'is stopped'} in ${instanceOf(server).slice(0, 4)}`,
    );
    return [...servers, ...this.linksDown.map((link) => `no link between ${namesOf(link).join(' and ')}`)].join(', ');
  }

  get #settledMs(): number {
    return this.#changedMs + settleRounds * this.roundMs;
  }
}
