import { errorMessage } from '@lic/interfaces';
import { lic } from '@lic/support/lic-process';
import type { ClientUnderTest } from '../clients/client-under-test.ts';
import { HostedServer } from '../servers/hosted-server.ts';
import type { NamedTerms, Servers } from '../servers/servers.ts';
import { Triad, type TriadKind } from '../servers/triad.ts';
import { Entrant } from './entrant.ts';
import type { Player } from './player.ts';
import { Rendezvous } from './rendezvous.ts';
import { playDespiteStalls } from './replays.ts';
import type { HostedScenario, Scenario, Site, Subject, TriadScenario } from './scenario.ts';
import { Trace } from './trace.ts';

/** How one client did in one scenario. */
export interface Result {
  readonly client: ClientUnderTest;
  readonly scenario: Subject;
  readonly outcome: 'passed' | 'failed' | 'skipped';
  /** Why it failed or was skipped. */
  readonly reason: string;
  /** Of a failure: the last lines that were exchanged, and the driver's standard error. */
  readonly evidence: readonly string[];
  /** The failures after which the scenario started again, each with the stall that was measured. */
  readonly replays?: readonly string[];
}

/** Options of {@link runSuite}. */
export interface SuiteOptions {
  readonly clients: readonly ClientUnderTest[];
  readonly scenarios: readonly Scenario[];
  /** The path of the `lic` that runs the servers of triads. Default: that of the working tree. */
  readonly triadLic?: string;
  /** How many scenarios run simultaneously, of those that bring their own servers. */
  readonly fakesAtOnce?: number;
  /** The limit of each wait. */
  readonly timeoutMs?: number;
  /** Gets the results of all clients whenever a scenario has ended. */
  readonly onResults?: (results: readonly Result[]) => void;
  readonly onLine?: (line: string, client: ClientUnderTest) => void;
}

type RealScenario = TriadScenario | HostedScenario;

/** Enough for a busy machine. */
export const timeoutMsDefault = 60_000;
/** How many scenarios against fake servers, or against the shared triad, run simultaneously. */
const concurrency = 5;
const evidenceLines = 14;

/** The subject of the extra result that a client gets if its driver fails at the very end. */
export const exit: Subject = { name: 'the driver exits cleanly' };

/** Builds the clients' drivers, and lets all of them play each scenario at the same time. */
export async function runSuite(options: SuiteOptions): Promise<readonly Result[]> {
  const run = new Run(options);
  try {
    await run.build();
    await run.play();
    return run.results;
  } finally {
    await run.stop();
  }
}

/** The features that servers need for these scenarios. Each player has its own in each scenario. */
function termsFor(scenarios: readonly RealScenario[], players: number): NamedTerms[] {
  return scenarios.flatMap(({ features }, scenario) =>
    Object.entries(features).flatMap(([key, terms]) =>
      namesOf(key, scenario, players).map((name) => ({ ...terms, name })),
    ),
  );
}

function namesOf(feature: string, scenario: number, players: number): string[] {
  return Array.from({ length: players }, (_, player) => `${feature}-${scenario}-${player}`);
}

class Run {
  readonly results: Result[] = [];
  readonly #options: SuiteOptions;
  readonly #entrants: Entrant[] = [];

  constructor(options: SuiteOptions) {
    this.#options = options;
  }

  async build(): Promise<void> {
    const { clients, scenarios } = this.#options;
    const built = await Promise.allSettled(clients.map(async (one) => (one.missing === '' ? one.build() : undefined)));
    for (const [at, client] of clients.entries()) {
      const build = built[at];
      if (build?.status === 'fulfilled' && build.value !== undefined)
        this.#entrants.push(new Entrant(client, build.value));
      else if (build?.status === 'rejected')
        this.#conclude([client], scenarios, 'failed', `The driver was not built: ${errorMessage(build.reason)}`);
      else this.#conclude([client], scenarios, 'skipped', client.missing);
    }
  }

  /**
   * Scenarios mostly wait, so they run side by side. The fake servers follow the shared triad: they keep this process
   * busy, and its gates must pass a hello within the servers' timeout.
   */
  async play(): Promise<void> {
    if (this.#entrants.length === 0) return;
    const { scenarios, fakesAtOnce = concurrency } = this.#options;
    const onFakes = scenarios.filter((one) => one.triad === undefined);
    const onTriads = scenarios.filter((one) => one.triad !== undefined && one.triad !== 'hosted');
    const onHostedSeats = scenarios.filter((one) => one.triad === 'hosted');
    const playOn = (kind: TriadKind) => this.#playOnTriad(kind, onTriads);
    const playOnFakes = () =>
      inParallel(onFakes, fakesAtOnce, (scenario) =>
        this.#playAll(scenario, this.#entrants, (player) => scenario.play(player)),
      );
    await Promise.all([
      playOn('shared')
        .then(() => this.#playOnHostedSeats(onHostedSeats))
        .then(playOnFakes),
      playOn('exclusive'),
    ]);
  }

  async stop(entrants: readonly Entrant[] = this.#entrants): Promise<void> {
    const stop = (entrant: Entrant) =>
      entrant.stop().catch((error: unknown) => this.#conclude([entrant.client], [exit], 'failed', errorMessage(error)));
    await Promise.all(entrants.map(stop));
  }

  async #playOnTriad(kind: TriadKind, all: readonly TriadScenario[]): Promise<void> {
    const scenarios = all.filter(({ triad }) => triad === kind);
    await this.#withServers(scenarios, async (terms) => {
      await using triad = await Triad.start(kind, terms, this.#options.triadLic ?? lic);
      await inParallel(scenarios, kind === 'shared' ? concurrency : 1, async (scenario) => {
        if (kind !== 'shared') await triad.restore();
        await this.#playOn(triad, scenario, scenarios.indexOf(scenario), this.#entrants);
      });
    });
  }

  async #playOnHostedSeats(scenarios: readonly HostedScenario[]): Promise<void> {
    await this.#withServers(scenarios, async (terms) => {
      await using server = await HostedServer.start(terms);
      const entrants = this.#entrants.map((entrant) => entrant.with({ ACME_LICENSE_KEY: server.key }));
      const play = (scenario: HostedScenario) => this.#playOn(server, scenario, scenarios.indexOf(scenario), entrants);
      await inParallel(scenarios, concurrency, play).finally(() => this.stop(entrants));
    });
  }

  /** `play` starts servers with these terms. If those fail, so do the scenarios that are left. */
  async #withServers(scenarios: readonly RealScenario[], play: (terms: NamedTerms[]) => Promise<void>): Promise<void> {
    if (scenarios.length === 0) return;
    const clients = this.#entrants.map(({ client }) => client);
    try {
      await play(termsFor(scenarios, clients.length));
    } catch (error) {
      const played = this.results.filter(({ client }) => clients.includes(client)).map(({ scenario }) => scenario);
      const unplayed = scenarios.filter((scenario) => !played.includes(scenario));
      this.#conclude(clients, unplayed, 'failed', `The suite's own servers failed: ${errorMessage(error)}`);
    }
  }

  /** `position` is that of the scenario among those that share the servers. */
  #playOn<Kind extends Servers>(
    triad: Kind,
    scenario: Subject & { readonly play: (player: Player, site: Site<Kind>) => Promise<void> },
    position: number,
    entrants: readonly Entrant[],
  ): Promise<void> {
    const features = (name: string) => namesOf(name, position, entrants.length);
    return this.#playAll(scenario, entrants, (player, at, rendezvous) =>
      scenario.play(player, {
        triad,
        feature: (name) => features(name)[at] ?? name,
        features,
        together: (step) => rendezvous.together(step),
      }),
    );
  }

  async #playAll(
    scenario: Subject,
    entrants: readonly Entrant[],
    play: (player: Player, at: number, rendezvous: Rendezvous) => Promise<void>,
  ): Promise<void> {
    const { timeoutMs = timeoutMsDefault, onLine, onResults } = this.#options;
    const rendezvous = new Rendezvous(entrants.length);
    const results = await Promise.all(
      entrants.map(async (entrant, at): Promise<Result> => {
        const { client } = entrant;
        const player = entrant.newPlayer(new Trace(timeoutMs, (line) => onLine?.(line, client)));
        const { replays } = player;
        const playing = playDespiteStalls(() => play(player, at, rendezvous), replays).finally(() =>
          rendezvous.leave(),
        );
        return { client, scenario, replays, ...(await judge(player, playing)) };
      }),
    );
    this.results.push(...results);
    onResults?.(results);
  }

  #conclude(clients: readonly ClientUnderTest[], all: readonly Subject[], outcome: Result['outcome'], reason: string) {
    for (const client of clients)
      for (const scenario of all) this.results.push({ client, scenario, outcome, reason, evidence: [] });
  }
}

async function judge(player: Player, playing: Promise<void>): Promise<Omit<Result, 'client' | 'scenario'>> {
  const failed = (error: unknown) => {
    const written = player.errorOutput === '' ? [] : ['standard error:', ...player.errorOutput.split('\n')];
    const evidence = [...player.trace.lines.slice(-evidenceLines), ...written];
    return { outcome: 'failed', reason: errorMessage(error), evidence } as const;
  };
  const inPlay = await playing.then(() => undefined, failed);
  const atEnd = await player.finish().then(() => player.trace.failure && failed(player.trace.failure), failed);
  return inPlay ?? atEnd ?? { outcome: 'passed', reason: '', evidence: [] };
}

async function inParallel<Item>(items: readonly Item[], atOnce: number, work: (item: Item) => Promise<void>) {
  const queue = items.values();
  const worker = async (): Promise<void> => {
    for (const item of queue) await work(item);
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
}
