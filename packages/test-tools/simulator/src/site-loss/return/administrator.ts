import type { SeededRandom } from '@lic/testkit';
import { Violation } from '../../checks/violation.ts';
import type { ClusterServer } from '../../cluster/cluster-server.ts';
import { instanceOf, type Stage } from '../stage.ts';
import type { Commands } from './commands.ts';
import { type Advised, firstSteps, isInSync, stepText } from './read-advice.ts';
import type { Sites } from './sites.ts';

export interface AdministratorParts extends Stage {
  readonly sites: Sites;
  readonly commands: Commands;
}

/** How long the administrator waits if the status gives no step, or says to wait. */
const pollRounds = 10;

/** Reads the status of a random server, and does exactly what it says. */
export class Administrator {
  readonly #parts: AdministratorParts;
  readonly #random: SeededRandom;
  /** Of several alternatives, the administrator takes the one that keeps this server's data. */
  readonly #favorite: string;

  constructor(parts: AdministratorParts) {
    this.#parts = parts;
    this.#random = parts.cluster.world.random.fork('administrator');
    this.#favorite = this.#random.pick(parts.cluster.servers).name;
  }

  /**
   * Takes the first advised step, and returns it. Advice may be out of date, so a step that fails counts only if the
   * server still gives it after the servers have settled.
   */
  async act(): Promise<Advised | undefined> {
    const { sites, reached, trace } = this.#parts;
    const asked = this.#random.pick(sites.running);
    const step = this.#choose(await this.#read(asked));
    if (step === undefined) return undefined;
    const failure = await this.#take(step);
    if (failure === undefined) return step;
    trace.add('administrator', failure);
    await sites.settle();
    const isAdvisedAgain = (await this.#read(asked)).some((one) => stepText(one) === stepText(step));
    const lasting = isAdvisedAgain ? await this.#take(step) : undefined;
    if (lasting !== undefined)
      throw new Violation('advice', `${asked.name} advises "${stepText(step)}", but ${lasting} (${sites.describe()})`);
    reached('advice that was out of date');
    return isAdvisedAgain ? step : undefined;
  }

  /** A second administrator takes another alternative at the same moment, if the status offers one. */
  async actWithColleague(): Promise<void> {
    const { sites, commands } = this.#parts;
    const steps = await this.#read(this.#random.pick(sites.running));
    const rejoins = steps.filter(({ action }) => action === 'rejoin');
    const instanceNamed = (name = ''): string => instanceOf(sites.server(name));
    for (const one of rejoins) {
      const opposite = rejoins.find(
        ({ server, other }) =>
          instanceNamed(server) === instanceNamed(one.other) && instanceNamed(other) === instanceNamed(one.server),
      );
      if (opposite !== undefined) return commands.rejoinBothWays(one, opposite);
    }
  }

  /** Follows the advice until all servers say `In sync`. Nothing else may happen meanwhile. */
  async finish(withinMs: number): Promise<void> {
    const { cluster, sites } = this.#parts;
    const endMs = cluster.world.nowMs + withinMs;
    const taken = new Set<string>();
    while (!(await this.#isDone())) {
      const before = sites.describe();
      if (cluster.world.nowMs > endMs)
        throw new Violation(
          'progress',
          `the triad is not in sync after ${withinMs} ms of following the advice (${before})`,
        );
      const step = await this.act();
      const isWait = step === undefined || step.action === 'wait';
      await cluster.run((isWait ? pollRounds : this.#random.pick([0, 2, pollRounds])) * sites.roundMs);
      if (isWait) continue;
      const turn = `"${stepText(step)}" (${before})`;
      if (taken.has(turn)) throw new Violation('advice', `the advice goes round in a circle, back to ${turn}`);
      taken.add(turn);
    }
  }

  async #isDone(): Promise<boolean> {
    const { cluster, sites } = this.#parts;
    if (sites.stopped.length > 0 || sites.linksDown.length > 0) return false;
    if (new Set(cluster.servers.map(instanceOf)).size > 1) return false;
    for (const server of cluster.servers) {
      const report = await cluster.status(server);
      if (!isInSync(report) || report.nextSteps !== undefined) return false;
    }
    return true;
  }

  async #read(asked: ClusterServer): Promise<readonly Advised[]> {
    const { cluster, sites, trace, reached } = this.#parts;
    const report = await cluster.status(asked);
    const steps = firstSteps(report);
    const text = report.nextSteps?.map(({ text }) => text).join(' ') ?? steps.map(stepText).join(', or ');
    trace.add('administrator', `${asked.name} advises: ${text || 'nothing'}`);
    if (this.#isLeftBehind(asked) && sites.stopped.length > 0) reached('advice from a lone old server');
    if (new Set(steps.map(({ keeps }) => keeps?.join())).size > 1) reached('advice with alternatives');
    return steps;
  }

  #choose(steps: readonly Advised[]): Advised | undefined {
    if (steps.length === 0) return undefined;
    return steps.find(({ keeps }) => keeps?.includes(this.#favorite)) ?? this.#random.pick(steps);
  }

  /** Returns why the step could not be taken, or undefined. */
  async #take(step: Advised): Promise<string | undefined> {
    const { sites, commands, reached } = this.#parts;
    const server = sites.server(step.server);
    switch (step.action) {
      case 'start':
        return server.isUp ? this.#reconnect(server) : this.#start(server, step);
      case 'reconnect':
        return this.#reconnect(server, step.other);
      case 'wait':
        reached('an advised wait');
        return undefined;
      default:
        return commands.run(step);
    }
  }

  async #start(server: ClusterServer, { keeps }: Advised): Promise<string | undefined> {
    const { sites, reached } = this.#parts;
    const partner = sites.running.find((one) => instanceOf(one) === instanceOf(server) && this.#isLeftBehind(one));
    const isKnown = sites.linksDown.length === 0;
    const isChosen = keeps?.includes(server.name) === true;
    if (partner !== undefined && isKnown && !isChosen) return `it would form a second instance with ${partner.name}`;
    reached('an advised start');
    await sites.start([server]);
    return undefined;
  }

  #reconnect(server: ClusterServer, other?: string): string | undefined {
    const { sites, reached } = this.#parts;
    const isMeant = (end: ClusterServer): boolean => end === server || other === undefined || end.name === other;
    const links = sites.linksDown.filter((link) => link.includes(server) && link.every(isMeant));
    if (links.length === 0) return `${server.name} runs, and has no such failed link`;
    for (const link of links) sites.restore(link);
    reached('an advised repair of a link');
    return undefined;
  }

  /** Whether another instance has a leader, and this server's has none. */
  #isLeftBehind(server: ClusterServer): boolean {
    const led = this.#parts.cluster.leaders().map(instanceOf);
    return led.length > 0 && !led.includes(instanceOf(server));
  }
}
