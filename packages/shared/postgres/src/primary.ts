import { runtime } from '@lic/runtime';
import { choosePrimary, describeRivals, distinctServers, type Experience, isObviousChoice } from './choose-primary.ts';
import { Fault, faultOfAll } from './faults.ts';
import type { Guard } from './guard.ts';
import { type Host, probeHost, type Server, type Timeline } from './host-probe.ts';
import { Pools } from './pools.ts';
import type { Settings } from './settings.ts';

/** While all primaries are refused, a call waits this long for a search, which a silent host prolongs. */
const refusedWaitMs = 1000;

/** What each host has answered, in the order of the URL. */
type Answers = readonly (Server | Fault)[];

/**
 * Keeps connections to whichever host is the primary.
 *
 * The driver would try one host after the other, take the first primary even if it is an old one, report only the last
 * host's error, and wait for a frozen server forever. So this class asks all hosts simultaneously, and compares their
 * answers.
 */
export class Primary {
  readonly #settings: Settings;
  readonly #guard: Guard;
  /** Searches share the probes in flight, so each host has at most one connection for them. */
  readonly #probes = new Map<Host, Promise<Server | Fault>>();
  #pools: Pools | undefined;
  #timeline: Timeline | undefined;
  /** Why the last search has refused the primaries that it has found. */
  #refusal: Fault | undefined;
  #isClosed = false;

  constructor(settings: Settings, guard: Guard) {
    this.#settings = settings;
    this.#guard = guard;
  }

  /** The connections to the server that the last search has chosen, unless they were dropped. */
  get pools(): Pools | undefined {
    return this.#pools;
  }

  /**
   * Searches for the primary, and connects to it if it has changed. It waits for all hosts, since a slow one may be the
   * newer primary, unless the current server answers, or one that was promoted after it.
   *
   * @throws A `Fault` if no host can be used.
   */
  find(): Promise<Pools> {
    const before = this.#pools;
    const probes = this.#probeAll();
    const decided = Promise.all(probes).then((answers) => this.#decide(answers, before));
    const decidedEarly = probes.map(async (probe) => {
      const answer = await probe;
      const isObvious = !(answer instanceof Fault) && isObviousChoice(answer, this.#experience);
      return isObvious ? this.#decide([answer], before) : decided;
    });
    const found = Promise.race([decided, ...decidedEarly]);
    return this.#refusal === undefined ? found : orRefused(found, this.#refusal);
  }

  /** As {@link find}, but it always waits for all hosts. Resolves to a clause that names the primaries, if there are several. */
  async findRivals(): Promise<string | undefined> {
    if (this.#settings.hosts.length === 1) return undefined;
    const probes = this.#probeAll();
    // The calls that need a primary report why there is none.
    const found = this.find().catch(() => undefined);
    const servers = distinctServers(primariesIn(await Promise.all(probes)), this.#pools?.server);
    await found;
    return servers.length > 1 ? describeRivals(servers) : undefined;
  }

  /** Closes these connections, so that the next call searches for the primary. */
  drop(pools: Pools | undefined): void {
    if (pools === this.#pools) this.#pools = undefined;
    void pools?.close(0);
  }

  /** Allows a primary on any timeline again. */
  forgetTimeline(): void {
    this.#refusal = undefined;
    this.#timeline = undefined;
  }

  async close(): Promise<void> {
    const pools = this.#pools;
    this.#isClosed = true;
    this.#pools = undefined;
    await pools?.close(1);
  }

  get #experience(): Experience {
    return { current: this.#pools?.server, timeline: this.#timeline };
  }

  #probeAll(): Promise<Server | Fault>[] {
    if (this.#isClosed) return [];
    return this.#settings.hosts.map((host) => {
      const probe = this.#probes.get(host) ?? this.#probe(host).finally(() => this.#probes.delete(host));
      this.#probes.set(host, probe);
      return probe;
    });
  }

  async #probe(host: Host): Promise<Server | Fault> {
    const answer = await probeHost(host, this.#guard, this.#pools?.server);
    const current = this.#pools?.server;
    if (current?.host !== host) return answer;
    // A server that has no connection left still serves those that it has.
    const isStillThere = answer instanceof Fault ? answer.kind === 'full' : answer.run === current.run;
    return isStillThere ? current : answer;
  }

  /** Acts on the answers of a search that began while the process had the connections `before`. */
  #decide(answers: Answers, before: Pools | undefined): Pools {
    if (this.#isClosed) throw new Fault('unavailable', 'the connection is closed');
    // Another search has ended meanwhile, and its answers may be newer.
    if (this.#pools !== undefined && this.#pools !== before) return this.#pools;
    this.#refusal = undefined;
    const primaries = primariesIn(answers);
    const faults = answers.filter((answer) => answer instanceof Fault);
    // A host without a free connection may be the newer primary, so a process that has none yet waits for it.
    const mustWait = this.#pools === undefined && faults.some(({ kind }) => kind === 'full');
    if (primaries.length === 0 || mustWait) throw faultOfAll(faults);

    const choice = choosePrimary(primaries, this.#experience);
    if (choice === this.#pools?.server) return this.#pools;
    this.drop(this.#pools);
    if (choice instanceof Fault) {
      this.#refusal = choice;
      throw choice;
    }
    this.#timeline = choice.timeline ?? this.#timeline;
    this.#pools = new Pools(choice, this.#settings.connectionsMax);
    return this.#pools;
  }
}

/** Rejects with the last refusal if the search takes long, so that callers learn the cause instead of timing out. */
function orRefused(search: Promise<Pools>, refusal: Fault): Promise<Pools> {
  return new Promise((resolve, reject) => {
    const timer = runtime.setTimer(refusedWaitMs, () => reject(refusal), { keepAlive: false });
    void search.then(resolve, reject).finally(() => timer.cancel());
  });
}

function primariesIn(answers: Answers): Server[] {
  return answers.filter((answer): answer is Server => !(answer instanceof Fault));
}
