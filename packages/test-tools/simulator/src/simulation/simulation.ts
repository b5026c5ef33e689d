import { joinLicenses, type Ledger, type LedgerResult } from '@lic/core';
import { decodeCommand } from '@lic/core/internal/ledger';
import { errorMessage, type StateMachine } from '@lic/interfaces';
import { createMemoryNetwork, createVirtualWorld, type MemoryNetwork, type VirtualWorld } from '@lic/testkit';
import { IdleSeatChecks } from '../checks/idle-seat-checks.ts';
import { type Feature, nameServers, signFor } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { copiesOf } from '../faults/copies.ts';
import { isAccountAction } from '../faults/fault-kinds.ts';
import { FaultTracker } from '../faults/fault-tracker.ts';
import { Faults } from '../faults/faults.ts';
import { LogPaths } from '../rare-paths/log-paths.ts';
import { operatorPaths } from '../rare-paths/operator-paths.ts';
import { Coverage } from '../rare-paths/rare-paths.ts';
import { ServerPaths } from '../rare-paths/server-paths.ts';
import { Accounts } from '../workload/accounts.ts';
import { askable, owned } from '../workload/covering.ts';
import { addressOf } from '../workload/identities.ts';
import { Operator } from '../workload/operator.ts';
import { OperatorActions } from '../workload/operator-actions.ts';
import { Population } from '../workload/population.ts';
import type { Product } from '../workload/product.ts';
import { addedUp, isPermanent } from '../workload/terms.ts';
import { Liveness } from './liveness.ts';
import { recover } from './recovery.ts';
import { usualLatency, withUsableLeases } from './round-trips.ts';
import { RunChecks } from './run-checks.ts';
import type { RunReport, SimulationOptions } from './run-report.ts';
import type { Schedule } from './schedule.ts';
import { Successors } from './successors.ts';
import { Trace } from './trace.ts';
import { watchedServer } from './watched-server.ts';

/** The interval at which server states are sampled and liveness is checked. */
const sampleMs = 25;
/** More events than this indicate an endless loop. */
const eventsPerMsMax = 100;
/** The delay before a failed start is retried. */
const restartMs = 500;

/** One run of the whole system, by its schedule: the same schedule gives the same run, byte for byte. */
export class Simulation {
  readonly #schedule: Schedule;
  readonly #onHistory: SimulationOptions['onHistory'];
  readonly #world: VirtualWorld;
  readonly #network: MemoryNetwork;
  readonly #trace: Trace;
  readonly #servers: ClusterServer[] = [];
  readonly #population: Population;
  readonly #checks: RunChecks;
  readonly #tracker: FaultTracker;
  readonly #faults: Faults;
  readonly #accounts: Accounts;
  readonly #operator: Operator;
  readonly #successors: Successors;
  readonly #liveness: Liveness;
  readonly #idleSeats: IdleSeatChecks;
  readonly #coverage = new Coverage();
  readonly #logPaths: LogPaths;
  readonly #serverPaths: ServerPaths;
  /** The features of the active license, without the metered ones and those whose seats are all held. */
  #features: readonly Feature[];
  /** The features among them that are always active. */
  #permanent: readonly Feature[] = [];
  /** Whether the policy has rules at the newest entry. */
  #hasRules = false;
  #isRecovering = false;

  constructor(schedule: Schedule, { onHistory }: SimulationOptions = {}) {
    const { seed, plan, faults, actions } = schedule;
    this.#schedule = schedule;
    this.#onHistory = onHistory;
    this.#features = plan.features;
    const world = createVirtualWorld({ seed });
    this.#world = world;
    const nowMs = (): number => world.nowMs;
    const trace = new Trace(nowMs);
    this.#trace = trace;
    const note = (who: string, what: string): void => trace.add(who, what);
    const servers = this.#servers;
    const coverage = this.#coverage;
    this.#logPaths = new LogPaths({ coverage, nowMs, roundMs: plan.timing.roundMs, isAlone: plan.servers === 1 });
    this.#network = createMemoryNetwork({
      world,
      latency: plan.latency,
      addressOf,
      onArrival: (from, to, isLate) => {
        if (isLate && this.#isServer(from) && this.#isServer(to)) coverage.sometimes('oldFramesLate');
        this.#logPaths.heard(from, to);
      },
    });
    const checks = new RunChecks({
      schedule,
      nowMs,
      trace,
      coverage,
      copiesOf: (index, command) => copiesOf(servers, (server) => this.#faults.lostDisk(server), { index, command }),
      calmSinceMs: (hosts) => this.#tracker.calmSinceMs(hosts),
      onProposed: (bytes) => {
        const command = decodeCommand(bytes);
        this.#logPaths.proposed(command);
        this.#idleSeats.proposed(command);
        if (command.kind === 'reclaim') this.#faults.reclaiming();
      },
      watchMachine: (server, machine) => this.#watchMachine(server, machine),
    });
    this.#checks = checks;
    const { fail, log } = checks;
    this.#tracker = new FaultTracker({ nowMs, servers, inquiryMs: plan.raft.witnessWaitMs ?? 0 });
    const products = (): readonly Product[] => this.#population.products;
    const boot = (server: ClusterServer): void => this.#boot(server);
    const tools = {
      world,
      network: this.#network,
      plan,
      servers,
      products,
      tracker: this.#tracker,
      note,
      fail,
      nowMs,
      boot,
    };
    this.#faults = new Faults({
      ...tools,
      seed,
      scheduled: faults,
      clientDied: (product) => {
        checks.died(product.name);
        this.#population.replace(product);
      },
    });
    const standing = (): readonly string[] => log.standing().map(({ id }) => id);
    const pools = (): readonly Feature[] => owned(this.#features);
    this.#accounts = new Accounts({ world, pools, fail });
    this.#operator = new Operator({
      ...tools,
      seed,
      scheduled: actions,
      accounts: this.#accounts,
      answered: (request, outcome) => operatorPaths(coverage, request, outcome),
      actions: new OperatorActions({
        servers,
        standing,
        abandoned: () => standing().filter((id) => !checks.beliefs.isHeld(id)),
        features: () => askable(this.#features),
        pools,
        leaseMs: plan.settings.leaseMs,
        signedFeatures: () => this.#features,
        says: plan.says,
        sign: (id, changes) =>
          signFor(
            servers.map(({ named }) => named),
            {
              id,
              ...changes,
              features: [...withUsableLeases(plan, changes.features ?? this.#features), ...plan.metered, ...plan.held],
            },
          ),
        successorOf: (server) => this.#successors.of(server),
      }),
    });
    this.#successors = new Successors({
      ...tools,
      random: world.random.fork('successors'),
      loseDisk: (server) => this.#faults.loseDisk(server),
    });
    this.#liveness = new Liveness(tools);
    this.#idleSeats = new IdleSeatChecks({ ...tools, isTransferring: (name) => checks.consensus.isTransferring(name) });
    this.#serverPaths = new ServerPaths({
      coverage,
      tracker: this.#tracker,
      servers,
      nowMs,
      marginMs: plan.settings.marginMs,
      newestIndex: () => log.newestIndex,
    });
    this.#population = new Population({
      ...tools,
      features: () => askable(this.#features),
      calls: checks.history,
      meters: checks.meters,
      rightful: checks.rightful,
      holders: checks.holders,
      onGranted: (client, grant) => checks.granted(client, grant),
      believed: (client, seats) => checks.beliefs.add(client, seats),
      standing: () => log.borrowed(),
      licenseTimeMs: () => log.licenseTimeMs,
      reached: (path) => coverage.sometimes(path),
    });
    world.onEvent(() => this.#check());
  }

  /** Runs to the schedule's end, then ends all faults and requires progress. */
  async run(): Promise<RunReport> {
    const forMs = this.#schedule.seconds * 1_000;
    try {
      await this.#setUp();
      await this.#world.run({ untilMs: forMs, eventsMax: forMs * eventsPerMsMax });
      await this.#recover();
      this.#checks.checkHistory();
    } catch (error) {
      this.#checks.caught(error);
    }
    this.#onHistory?.(this.#checks.history.records);
    return {
      schedule: this.#schedule,
      violation: this.#checks.violation,
      events: this.#world.events,
      virtualMs: this.#world.nowMs,
      faults: this.#faults.counts,
      actions: this.#operator.counts,
      rarePaths: this.#coverage.counts,
      entries: this.#checks.log.newestIndex,
      terms: this.#checks.consensus.terms,
      grants: this.#checks.log.grantsEver,
      judged: this.#liveness.judged,
      trace: this.#trace,
    };
  }

  async #setUp(): Promise<void> {
    const { plan, clients, actions } = this.#schedule;
    const all = await nameServers(plan.servers);
    const license = await signFor(all, { features: [...plan.features, ...plan.metered, ...plan.held] });
    const parts = {
      world: this.#world,
      network: this.#network,
      plan,
      accountOptions: actions.some(({ kind }) => isAccountAction(kind)) ? this.#accounts.serverOptions : {},
      fail: this.#checks.fail,
      note: (who: string, what: string) => this.#trace.add(who, what),
      serverPaths: this.#serverPaths,
      consensus: this.#checks.consensus,
      tracker: this.#tracker,
      leapAccepted: () => this.#checks.log.leapAccepted(),
    };
    for (const named of all) {
      const server = watchedServer(named, license, parts);
      this.#servers.push(server);
      for (const { name: to } of all) {
        const link = { from: named.name, to };
        this.#network.setLatency(usualLatency(plan, all, link), link);
      }
      this.#boot(server);
    }
    this.#population.start(clients);
    this.#operator.start();
    this.#faults.start();
    this.#sample();
  }

  #boot(server: ClusterServer): void {
    this.#trace.add(server.name, 'starts');
    const died = (error: unknown): void => {
      const what = `could not start: ${errorMessage(error)}`;
      // A service manager restarts it until its disk allows a start.
      if (this.#tracker.quietSinceMs([server.name]) === undefined) {
        this.#trace.add(server.name, what);
        server.kill();
        this.#world.schedule(restartMs, () => {
          if (!server.isUp) this.#boot(server);
        });
      } else this.#checks.fail('bug', `${server.name} ${what}`);
    };
    server.start().catch(died);
  }

  #watchMachine(name: string, machine: StateMachine<LedgerResult>): StateMachine<LedgerResult> {
    const server = this.#servers.find((each) => each.name === name) as ClusterServer;
    const { ledger } = server.server.inspect();
    const { log, consensus } = this.#checks;
    return {
      prepare: (command) => machine.prepare(command),
      apply: (index, bytes) => {
        const licenseTimeBeforeMs = ledger.summary().licenseTimeMs;
        const isFirst = index > log.newestIndex;
        const result = log.apply(name, ledger, index, bytes, () => machine.apply(index, bytes));
        this.#serverPaths.applied(server, index, result);
        if (!isFirst) return result;
        const command = decodeCommand(bytes);
        this.#logPaths.applied({ command, result, ledger, licenseTimeBeforeMs, by: name, term: consensus.newestTerm });
        if (result.events.some(({ kind }) => kind === 'licenseInstalled')) this.#licenseInstalled(ledger);
        this.#hasRules = (ledger.policy()?.document.rules.length ?? 0) > 0;
        return result;
      },
      snapshot: () => machine.snapshot(),
      restore: (chunks) => {
        this.#serverPaths.restored(server);
        return machine.restore(chunks);
      },
      hash: () => machine.hash(),
    };
  }

  #licenseInstalled(ledger: Ledger): void {
    const license = ledger.license();
    if (license === null) return;
    const features = license.features.filter(({ metered }) => metered === undefined);
    const held = new Set(this.#schedule.plan.held.map(({ name }) => name));
    this.#features = addedUp(features.filter(({ name }) => !held.has(name)));
    this.#permanent = addedUp(features.filter(isPermanent));
    this.#successors.follow(license, joinLicenses(ledger.licenseTexts()));
  }

  /** Called after every event. */
  #check(): void {
    // Samples first, since a fault may remove the state in which a rare path shows.
    this.#serverPaths.check();
    this.#faults.check();
    this.#checks.check();
    this.#idleSeats.check();
    if (this.#servers.every(({ isUp }) => !isUp)) this.#logPaths.allDown();
    this.#checks.throwViolation();
  }

  #sample(): void {
    this.#tracker.sample();
    if (!this.#isRecovering) this.#liveness.sample();
    this.#population.sample();
    this.#world.schedule(sampleMs, () => this.#sample());
  }

  /** Ends all faults and requires a full recovery. */
  async #recover(): Promise<void> {
    this.#trace.add('healed', 'nothing goes wrong any more');
    this.#operator.stop();
    this.#faults.end();
    this.#isRecovering = true;
    const { log, usage, meters } = this.#checks;
    const { holders, travellers, consumers } = this.#population;
    await recover({
      world: this.#world,
      network: this.#network,
      servers: this.#servers,
      products: holders,
      features: () => addedUp(owned(this.#permanent)),
      hasRules: () => this.#hasRules,
      granted: (client, grant) => this.#checks.granted(client, grant),
      operator: this.#operator,
      travellers,
      consumers,
      borrowed: () => log.borrowed(),
      newestIndex: () => log.newestIndex,
      usage,
    });
    meters.end();
    this.#checks.throwViolation();
  }

  #isServer(host: string): boolean {
    return this.#servers.some(({ name }) => name === host);
  }
}
