import { ledgerVersions } from '@lic/core/internal/ledger';
import type { HostingProblem } from '@lic/hosting';
import type { MemoryTables } from '@lic/hosting/internal/testing';
import type { SeededRandom } from '@lic/testkit';
import { balancerNames } from './balancers.ts';
import type { Promised } from './checker.ts';
import type { HostingCluster } from './cluster.ts';
import type { Machine } from './machine.ts';
import { type Customer, holdMs } from './office.ts';
import type { Workload } from './workload.ts';

export interface Scene {
  readonly cluster: HostingCluster;
  readonly workload: Workload;
  readonly random: SeededRandom;
  /** The machine that the fault strikes, if it strikes one. No other fault strikes it meanwhile. */
  readonly machine: Machine;
  /** Whether no other fault runs meanwhile. Only then are its alarms checked. */
  readonly isAlone: boolean;
  /** Whether the fault outlasts a hold, if the other processes can serve meanwhile. */
  readonly isLong: boolean;
}

interface Fault {
  readonly promised: Promised;
  /** Whether it may run together with another such fault. */
  readonly combines: boolean;
  /** Resolves once the fault is repaired. */
  strike(scene: Scene): Promise<void>;
}

interface Backup {
  readonly tables: MemoryTables;
  readonly atMs: number;
}

/** The time for an alarm, of which most is for a call of the database that hangs. */
const alarmMsMax = 20_000;
/** The time from a process's death until the seats of clients that died with it are free. */
export const freeingMsMax = 2 * holdMs + 30_000;

function durationOf({ random, isLong }: Scene): number {
  if (isLong) return random.between(holdMs, holdMs + 120_000);
  return random.between(500, random.pick([8_000, 30_000, 70_000]));
}

/** Lets the time of a fault pass, and checks that it raises its alarm. */
async function passWithAlarm(scene: Scene, forMs: number, problem: HostingProblem): Promise<void> {
  const { cluster, machine, isAlone } = scene;
  const passing = cluster.pass(forMs);
  if (isAlone && forMs > alarmMsMax) {
    await cluster.pass(alarmMsMax);
    const health = await machine.health();
    if (!health?.problems.includes(problem))
      cluster.checker.report('alarm', `${machine.name} does not report ${problem}`);
    if (problem === 'storage' && health?.ok)
      cluster.checker.report('alarm', `${machine.name} is healthy without a database`);
  }
  await passing;
}

async function kill(scene: Scene): Promise<void> {
  scene.machine.kill(scene.random.pick(['reset', 'orderly', 'silence']));
  await scene.cluster.pass(durationOf(scene));
  await scene.machine.start();
}

async function freeze(scene: Scene): Promise<void> {
  scene.machine.runtime.pause();
  await scene.cluster.pass(durationOf(scene));
  scene.machine.runtime.resume();
}

async function cutOff(scene: Scene): Promise<void> {
  const forMs = durationOf(scene);
  scene.cluster.database.cutOff(scene.machine.runtime, forMs);
  await passWithAlarm(scene, forMs, 'storage');
}

async function killWithClients({ cluster, workload, machine }: Scene): Promise<void> {
  const { office, balancers, checker } = cluster;
  const customers = office.customers.filter(({ label }) => balancers.route(label) === machine);
  for (const customer of customers) {
    workload.end(customer);
    for (const user of cluster.usersOf(customer)) user.runtime.kill();
  }
  machine.kill('silence');
  await cluster.pass(10_000);
  await machine.start();
  await cluster.pass(freeingMsMax);
  for (const customer of customers) {
    const holders = await checker.recordedHolders(customer);
    if (holders.length > 0) checker.report('seatsFreed', `${holders.join(', ')} died, and kept their seats`);
    await checkSeatIsFree(cluster, customer);
    workload.begin(customer);
  }
}

/** Checks that a user who is alone gets a seat immediately. */
export async function checkSeatIsFree(cluster: HostingCluster, customer: Customer): Promise<void> {
  const user = cluster.addUser(customer);
  const outcome = await user.checkout();
  if (outcome !== 'granted') cluster.checker.report('seatsFreed', `${user.name} is alone, and got ${outcome}`);
  await user.leave();
}

async function killBalancer(scene: Scene): Promise<void> {
  const { cluster, random } = scene;
  const balancer = random.pick(balancerNames);
  cluster.balancers.separate(balancer, cluster.machines, random.pick(['reset', 'silence']));
  await cluster.pass(durationOf(scene));
  cluster.balancers.separate(balancer, []);
}

async function killStandby(scene: Scene): Promise<void> {
  const forMs = scene.random.between(1_000, 60_000);
  scene.cluster.database.killStandby(forMs);
  await passWithAlarm(scene, forMs, 'storage');
}

async function killPrimary(scene: Scene): Promise<void> {
  scene.cluster.database.killPrimary(60_000);
  await passWithAlarm(scene, 60_000, 'storage');
}

/** One site is cut off with the old primary, a process and a balancer. Clients reach both sites. */
async function deposePrimary(scene: Scene): Promise<void> {
  const { cluster, machine } = scene;
  const { balancers, database, machines, office } = cluster;
  const forMs = durationOf(scene);
  database.deposePrimary([machine.runtime], forMs);
  balancers.separate('west', [machine]);
  balancers.separate(
    'east',
    machines.filter((other) => other !== machine),
  );
  // Somebody at the other site wants the seats that the old primary still shows as taken.
  const rivals = office.customers.map((customer) => cluster.addUser(customer, { preferred: 'west' }));
  for (const rival of rivals) void rival.checkout({ queues: true });
  await passWithAlarm(scene, forMs, 'storage');
  for (const balancer of balancerNames) balancers.separate(balancer, []);
  await Promise.all(rivals.map((rival) => rival.leave()));
}

async function slowDatabase(scene: Scene): Promise<void> {
  const { database } = scene.cluster;
  const { commitMs } = database;
  database.commitMs = 1_000;
  await scene.cluster.pass(durationOf(scene));
  database.commitMs = commitMs;
}

async function fillDisk(scene: Scene): Promise<void> {
  const { cluster, random, isAlone } = scene;
  const { database } = cluster;
  database.noRoomChance = random.pick([1, 1, 0.8, 0.3]);
  const passing = cluster.pass(durationOf(scene));
  if (isAlone && database.noRoomChance === 1) await checkFullDiskAlarm(scene);
  await passing;
  database.noRoomChance = 0;
}

/** Only a refused write shows that the disk is full, so somebody asks for a seat. */
async function checkFullDiskAlarm({ cluster, random }: Scene): Promise<void> {
  const { checker, machines, office } = cluster;
  const user = cluster.addUser(random.pick(office.customers));
  void user.checkout().then(() => user.leave());
  await cluster.pass(alarmMsMax);
  const checks = await Promise.all(machines.map((machine) => machine.health()));
  if (!checks.some((health) => health?.problems.includes('storageFull')))
    checker.report('alarm', 'no process reports storageFull');
  if (!checks.every((health) => health?.ok)) checker.report('alarm', 'a full disk fails a health check');
}

/** A promotion of a standby that lags, or a restore, and then one start with `isRestored`. */
async function loseCommits(scene: Scene): Promise<void> {
  const { cluster, random } = scene;
  const backup = { tables: cluster.database.tables.copy(), atMs: cluster.world.nowMs };
  // An operator may restore the same backup again, which also takes back the first restored start.
  for (let times = random.pick([1, 1, 2]); times > 0; times--) {
    await cluster.pass(random.between(3_000, random.pick([10_000, 200_000])));
    await goBackTo(backup, scene);
  }
}

async function goBackTo(backup: Backup, { cluster, random, machine }: Scene): Promise<void> {
  const { database, checker, world, machines } = cluster;
  const downForMs = random.pick([1, 3_000, 60_000]);
  database.goBackTo(backup.tables, downForMs);
  const loss = checker.beginLoss(backup.atMs);
  await cluster.pass(downForMs);

  if (!(await cluster.within(alarmMsMax, () => database.tables.hasLostCommits)))
    checker.report('recovery', 'no process has noticed the loss');
  // A grant that was committed just before is still on its way.
  await cluster.pass(100);
  loss.noticedAtMs = world.nowMs;
  await cluster.pass(alarmMsMax);
  for (const one of machines)
    if (!(await one.health())?.problems.includes('lostCommits'))
      checker.report('alarm', `${one.name} does not report lostCommits`);

  await cluster.pass(random.between(0, 60_000));
  await machine.stop();
  loss.restoredAtMs = world.nowMs;
  await machine.start({ isRestored: true });
  await cluster.pass(random.pick([0, holdMs]));
}

async function spread({ cluster, random }: Scene): Promise<void> {
  const { balancers } = cluster;
  const { balancing } = balancers;
  balancers.balancing = 'spread';
  for (let round = random.between(2, 8); round > 0; round--) {
    cluster.network.resetAll(random.pick(balancerNames));
    await cluster.pass(random.between(1_000, 20_000));
  }
  balancers.balancing = balancing;
}

/** Installs the newest release on one machine after the other. A customer is new in the middle of that. */
async function upgrade({ cluster, workload, random }: Scene): Promise<void> {
  for (const machine of cluster.machines) {
    await machine.stop();
    machine.ledgerVersionMax = ledgerVersions.max;
    await machine.start();
    if (machine === cluster.machines[0]) await workload.addCustomer('rare');
    await cluster.pass(random.between(3_000, 60_000));
  }
}

function clockErrorOf(random: SeededRandom): number {
  return random.pick([-1, 1]) * random.between(2, 90) * 60_000;
}

async function startWithWrongClock(scene: Scene): Promise<void> {
  const { machine, random } = scene;
  const wallOffsetMs = clockErrorOf(random);
  await machine.stop();
  await machine.start({ wallOffsetMs });
  await passWithAlarm(scene, durationOf(scene), 'clockDiffers');
  machine.runtime.stepWall(-wallOffsetMs);
}

async function stepClock(scene: Scene): Promise<void> {
  const byMs = clockErrorOf(scene.random);
  scene.machine.runtime.stepWall(byMs);
  await passWithAlarm(scene, durationOf(scene), 'clockDiffers');
  scene.machine.runtime.stepWall(-byMs);
}

async function reconnectAll({ cluster }: Scene): Promise<void> {
  for (const balancer of balancerNames) cluster.network.resetAll(balancer);
}

/** What can happen to hosting processes on a database. */
export const faults = {
  kill: { promised: 'service', combines: true, strike: kill },
  freeze: { promised: 'service', combines: true, strike: freeze },
  cutOff: { promised: 'service', combines: true, strike: cutOff },
  killWithClients: { promised: 'service', combines: false, strike: killWithClients },
  killBalancer: { promised: 'service', combines: true, strike: killBalancer },
  killStandby: { promised: 'seats', combines: true, strike: killStandby },
  killPrimary: { promised: 'seats', combines: true, strike: killPrimary },
  deposePrimary: { promised: 'seats', combines: true, strike: deposePrimary },
  slowDatabase: { promised: 'service', combines: true, strike: slowDatabase },
  loseCommits: { promised: 'count', combines: false, strike: loseCommits },
  spread: { promised: 'count', combines: true, strike: spread },
  upgrade: { promised: 'service', combines: false, strike: upgrade },
  startWithWrongClock: { promised: 'service', combines: true, strike: startWithWrongClock },
  stepClock: { promised: 'service', combines: true, strike: stepClock },
  reconnectAll: { promised: 'service', combines: true, strike: reconnectAll },
  fillDisk: { promised: 'seats', combines: true, strike: fillDisk },
} as const satisfies Record<string, Fault>;

export type FaultName = keyof typeof faults;
export const faultNames = Object.keys(faults) as FaultName[];
