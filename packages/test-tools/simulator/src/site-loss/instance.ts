import type { AdminRequest } from '@lic/protocol';
import type { SeededRandom } from '@lic/testkit';
import { Violation } from '../checks/violation.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { isVoter } from '../faults/fault-tracker.ts';
import { isWaiting, type Stage } from './stage.ts';

/** How long servers may take to do what an operator has asked, ms. */
const patienceMs = 60_000;
/** After this time without a result, the operator repeats a command, ms. */
const repeatMs = 3_000;
/** The share of recoveries and rejoins whose server crashes, and the latest time for that after the answer, ms. */
const crash = { share: 0.2, afterMsMax: 600 };

/** The newest instance of the triad, and what an operator does to it. It follows the runbook (guarantee M5 Recovery). */
export class Instance {
  readonly #stage: Stage;
  readonly #random: SeededRandom;
  #members: readonly ClusterServer[];

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#random = stage.cluster.world.random.fork('instance');
    this.#members = stage.cluster.servers;
  }

  get members(): readonly ClusterServer[] {
    return this.#members;
  }

  get outsiders(): readonly ClusterServer[] {
    return this.#stage.cluster.servers.filter((server) => !this.#members.includes(server));
  }

  /** Waits until all members vote and one of them leads, and returns that one. */
  async leader(): Promise<ClusterServer> {
    await this.need('a leader, and a vote for each member', () => this.#isSettled());
    const leaders = () => this.#members.filter(({ state }) => state === 'in-control');
    await this.need('one leader', () => leaders().length === 1);
    return leaders()[0] as ClusterServer;
  }

  /** Advances time until `holds` returns true. Throws a {@link Violation} if that takes too long. */
  async need(what: string, holds: () => boolean, withinMs = patienceMs): Promise<void> {
    const { world } = this.#stage.cluster;
    if (!(await world.run({ forMs: withinMs, until: holds }))) throw this.#stuck(what, withinMs);
  }

  /** Returns `done`, or the code of the error. */
  async ask(server: ClusterServer, request: AdminRequest): Promise<string> {
    const { cluster, trace } = this.#stage;
    const link = await cluster.link(server);
    const answer = await link.admin(server.adminToken, request);
    link.close();
    const outcome = answer.t === 'error' ? `${answer.code}: ${answer.message}` : 'done';
    trace.add('operator', `${request.verb} at ${server.name}: ${outcome}`);
    if (answer.t === 'error' && answer.code === 'INTERNAL') throw new Violation('bug', `${request.verb}: ${outcome}`);
    return answer.t === 'error' ? answer.code : 'done';
  }

  /** Lets the survivor continue alone. It must reach no other member. */
  async recover(survivor: ClusterServer): Promise<void> {
    this.#members = [survivor];
    const hasCrashed = await this.#carryOut(survivor, { verb: 'recover' });
    await this.need('the recovery in the log', () => isWaiting(this.#stage.cluster));
    if (hasCrashed) this.#stage.reached('a crash during a recovery');
  }

  /** Starts an old server on its old data, and lets it join. No other old server runs, so it has no quorum. */
  async rejoin(server: ClusterServer): Promise<void> {
    const { cluster, reached } = this.#stage;
    const join = this.#random.pick(this.#members).name;
    for (const { name } of cluster.servers) {
      cluster.network.heal(name, server.name);
      cluster.network.heal(server.name, name);
    }
    await this.#start(server);
    await cluster.run(this.#random.pick([0, 500, 3_000]));
    this.#members = [...this.#members, server];
    const hasCrashed = await this.#carryOut(server, { verb: 'rejoin', join });
    if (hasCrashed) reached('a crash during a rejoin');
  }

  /** All servers have joined one instance by other means. */
  reunited(): void {
    this.#members = this.#stage.cluster.servers;
  }

  async restart(server: ClusterServer, how: 'kill' | 'stop'): Promise<void> {
    const { cluster, trace } = this.#stage;
    trace.add('fault', `${how} of ${server.name}`);
    if (how === 'stop') await cluster.during(server.stop());
    else server.kill();
    await cluster.run(this.#random.between(0, 1_500));
    await this.#start(server);
  }

  /** Cuts the power of all members, calls `meanwhile`, and starts them again. */
  async restartAll(meanwhile: () => void): Promise<void> {
    const { cluster, trace } = this.#stage;
    trace.add('fault', 'all servers lose power');
    for (const server of this.#members) server.kill();
    meanwhile();
    await cluster.run(this.#random.between(0, 1_500));
    await cluster.during(Promise.all(this.#members.map((server) => server.start({ isNew: false }))));
    await this.leader();
  }

  /** Repeats a command until the members have settled. Returns whether its server has crashed meanwhile. */
  async #carryOut(server: ClusterServer, request: AdminRequest): Promise<boolean> {
    const { cluster } = this.#stage;
    const endMs = cluster.world.nowMs + patienceMs;
    const untilAccepted = async (): Promise<void> => {
      while (!this.#isSettled() && (await this.ask(server, request)) !== 'done') {
        if (cluster.world.nowMs > endMs) throw this.#stuck(`${server.name} to accept ${request.verb}`, patienceMs);
        await cluster.world.run({ forMs: repeatMs, until: () => this.#isSettled() });
      }
    };
    await untilAccepted();
    const crashes = this.#random.chance(crash.share);
    if (crashes) {
      await cluster.run(this.#random.between(0, crash.afterMsMax));
      await this.restart(server, 'kill');
      await cluster.world.run({ forMs: repeatMs, until: () => this.#isSettled() });
      await untilAccepted();
    }
    await this.leader();
    return crashes;
  }

  async #start(server: ClusterServer): Promise<void> {
    this.#stage.trace.add(server.name, 'starts');
    await this.#stage.cluster.during(server.start({ isNew: false }));
  }

  #isSettled(): boolean {
    const members = this.#members;
    if (!members.every(isVoter) || !members.some(({ state }) => state === 'in-control')) return false;
    return members.every(({ server }) => {
      const { consensus } = server.inspect();
      const voters = consensus?.members.filter(({ voter }) => voter);
      return voters?.length === members.length && consensus?.isChangingMembers === false;
    });
  }

  #stuck(what: string, waitedMs: number): Violation {
    const states = this.#stage.cluster.servers.map(({ name, state }) => `${name} is ${state}`);
    return new Violation('progress', `waited ${waitedMs} ms in vain for ${what}: ${states.join(', ')}`);
  }
}
