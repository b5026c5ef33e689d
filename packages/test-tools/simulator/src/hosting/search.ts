import { personalKeysVersion } from '@lic/core/internal/ledger';
import { hostingLimits } from '@lic/hosting/internal';
import type { PlantedFault } from '@lic/hosting/internal/testing';
import type { SeededRandom } from '@lic/testkit';
import type { Administrator } from './administrator.ts';
import { type Promised, type Violation, versionRisesMs } from './checker.ts';
import { HostingCluster } from './cluster.ts';
import { checkSeatIsFree, type FaultName, faultNames, faults, freeingMsMax, type Scene } from './faults.ts';
import { Workload } from './workload.ts';

interface SearchOptions {
  readonly plantedFault?: PlantedFault;
  /** Makes this the story's one fault, in its long form, and leaves personal keys out. */
  readonly only?: FaultName;
  readonly trace?: ((line: string) => void) | undefined;
}

export interface Outcome {
  readonly violations: readonly Violation[];
  /** The setbacks that the exception for a full disk has excused. */
  readonly excused: readonly string[];
  /** The faults of each episode. */
  readonly episodes: readonly (readonly FaultName[])[];
  readonly grants: number;
  /** The number of personal keys that people have received. */
  readonly keys: number;
}

/** The time after a fault in which all clients reconnect, and learn what they have lost. */
const calmMs = 45_000;

/** Plays the story of a seed: users come and go, faults strike, and at the end everybody leaves. */
export async function playSeed(seed: number, options: SearchOptions = {}): Promise<Outcome> {
  const cluster = new HostingCluster({ seed, machines: 2 + (seed % 2), ...options });
  const workload = new Workload(cluster);
  const random = cluster.world.random.fork('faults');
  const { only } = options;
  const episodes = only === undefined ? episodesOf(seed, random) : [[only]];
  cluster.balancers.balancing = random.pick(['hash', 'hash', 'standby']);
  if (episodes.flat().includes('upgrade'))
    for (const machine of cluster.machines) machine.ledgerVersionMax = personalKeysVersion - 1;

  await cluster.play(async () => {
    await cluster.start();
    await workload.addCustomer('steady');
    for (const kind of ['busy', 'rare'] as const) await workload.addCustomer(kind, { hasKeys: only === undefined });
    await cluster.pass(random.between(1_000, 30_000));
    let hasSpread = false;
    for (const names of episodes) {
      const isLong = only !== undefined || (names.length === 1 && random.chance(0.3));
      await playEpisode(names, { cluster, workload, random, isLong });
      hasSpread ||= names.includes('spread');
      if (!hasSpread) await checkBalancersAreNotBlamed(cluster);
    }
    await checkEnd(cluster, workload);
  });
  const keys = [...cluster.administrators.values()].flatMap((administrator) => administrator.keys).length;
  const { violations, excused, grants } = cluster.checker;
  return { violations, excused, episodes, keys, grants };
}

/** Any five seeds in a row have all faults. One further fault and the order are random, so each may follow any other. */
function episodesOf(seed: number, random: SeededRandom): FaultName[][] {
  const episodes = [[random.pick(faultNames)]];
  for (const name of faultNames.filter((_name, at) => at % 5 === seed % 5)) {
    const partners = faultNames.filter((other) => other !== name && faults[other].combines);
    const names = faults[name].combines && random.chance(0.4) ? [name, random.pick(partners)] : [name];
    episodes.splice(random.between(0, episodes.length), 0, names);
  }
  return episodes;
}

function promisedUnder(names: readonly FaultName[]): Promised {
  const promises = names.map((name) => faults[name].promised);
  if (promises.includes('count')) return 'count';
  // Two faults together may leave no process that can be reached.
  return promises.includes('seats') || names.length > 1 ? 'seats' : 'service';
}

async function playEpisode(names: readonly FaultName[], scene: Omit<Scene, 'machine' | 'isAlone'>): Promise<void> {
  const { cluster, random } = scene;
  const { checker, machines, logger } = cluster;
  const spared = new Set(machines);
  checker.promised = promisedUnder(names);
  // The seats of dead clients must become free while nobody connects.
  const administrators = names.includes('killWithClients') ? [] : [...cluster.administrators.values()];
  for (const administrator of administrators) administrator.mayLoseChanges = names.includes('loseCommits');
  const changes = administrators.map((administrator) => administrator.work());
  const strikes = names.map(async (name) => {
    const machine = random.pick([...spared]);
    spared.delete(machine);
    await cluster.pass(random.between(0, 10_000));
    logger.info('a fault begins', { name, machine: machine.name });
    await faults[name].strike({ ...scene, machine, isAlone: names.length === 1 });
    logger.info('a fault ends', { name });
  });
  await Promise.all([Promise.all(strikes).then(() => cluster.pass(calmMs)), ...changes]);
  for (const administrator of administrators) administrator.mayLoseChanges = false;
}

async function checkBalancersAreNotBlamed({ machines, checker }: HostingCluster): Promise<void> {
  for (const machine of machines)
    if ((await machine.health())?.problems.includes('spread'))
      checker.report('alarm', `${machine.name} reports spread, though the balancers are right`);
}

/** Tries the latest keys after a sleep of their server and a new license key. The checker judges each denial. */
async function checkKeys(cluster: HostingCluster, administrator: Administrator): Promise<void> {
  const { customer } = administrator;
  if (!(await administrator.introduceKeys())) {
    await cluster.pass(versionRisesMs);
    await administrator.work();
  }
  cluster.office.replaceLicenseKey(customer);
  await cluster.pass(2 * hostingLimits.restMs);
  for (const key of [...administrator.keys.slice(-3), 'licenseKey' as const, administrator.lastingKey]) {
    const user = cluster.addUser(customer, { key });
    const outcome = await user.checkout();
    if (outcome !== 'granted') cluster.checker.onKeyDenied(user, outcome);
    await user.leave();
  }
}

async function checkEnd(cluster: HostingCluster, workload: Workload): Promise<void> {
  const { checker, office, machines } = cluster;
  for (const customer of office.customers) workload.end(customer);
  await Promise.all(office.customers.flatMap((customer) => cluster.usersOf(customer).map((user) => user.leave())));

  // Users who left during a fault could not check in. Their seats are free once no customer is in use.
  const labels = office.customers.map(({ label }) => label);
  const isUnused = (): boolean => cluster.database.tables.describe(labels, 0).every(({ isInUse }) => !isInUse);
  if (!(await cluster.within(freeingMsMax, isUnused)))
    checker.report('seatsFreed', 'a customer without users stays in use');
  for (const customer of office.customers) {
    const holders = await checker.recordedHolders(customer);
    if (holders.length > 0) checker.report('usage', `the record lacks the end of the grants of ${holders.join(', ')}`);
    await checker.checkUsageRecord(customer);
    await checkSeatIsFree(cluster, customer);
  }
  await Promise.all([...cluster.administrators.values()].map((administrator) => checkKeys(cluster, administrator)));

  for (const machine of machines) {
    const health = await machine.health();
    // The alarm about spreading lasts for a while.
    if (!health?.ok || health.problems.some((problem) => problem !== 'spread'))
      checker.report('alarm', `${machine.name} still reports ${JSON.stringify(health)}`);
  }
}
