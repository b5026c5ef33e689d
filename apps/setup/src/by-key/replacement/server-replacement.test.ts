import { seededRandom } from '@lic/runtime/internal/virtual';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { AnswerDelay } from '@lic/testkit/internal';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { adviceText } from './advice-text.ts';
import type { MachineFacts, Survey } from './facts.ts';
import { ServerReplacement } from './server-replacement.ts';
import type { Advice } from './steps.ts';
import { FakeMachine } from './testing/fake-machine.ts';
import { type File, fileOf, type Host, Site } from './testing/site.ts';
import { Vendor } from './testing/vendor.ts';

const address = (n: number): string => `tls://lic${n}.example.com:7411`;
let directory: TemporaryDirectory;
let delay: AnswerDelay;
let vendor: Vendor;
let site: Site;
let sample: File;
/** The kinds of the steps and of the advice, in order. */
let events: string[];
let printed: Advice[];

beforeEach(async () => {
  directory = await TemporaryDirectory.make();
  delay = AnswerDelay.withoutWorld(onTestFinished);
  vendor = await Vendor.open(directory.at('secret.key'), {
    random: seededRandom(0),
    now: () => Date.UTC(2026, 0, 11),
    delay,
  });
  site = new Site();
  events = [];
  printed = [];
});
afterEach(() => directory[Symbol.asyncDispose]());

async function machine(n: number, given: Partial<Host> = {}): Promise<Host> {
  const place = { address: address(n), hostId: `host:m${String(n).repeat(16)}`, identity: await site.newIdentity() };
  const host = { ...place, isService: true, hasBackup: false, server: undefined, foreign: undefined, ...given };
  site.hosts.add(host);
  return host;
}

/** Sets up the servers of the first license. */
async function licensed(...hosts: Host[]): Promise<void> {
  const servers = hosts.map((host) => host.address);
  for (const [at, host] of hosts.entries()) {
    const { issued } = await vendor.post(host, 'register', { servers, rank: at + 1 }, '0');
    if (issued !== undefined) sample = fileOf(issued.license);
  }
  for (const host of hosts) host.server = { file: sample, ledger: undefined, isRunning: true, isReplacing: false };
  site.settle();
}

/** A triad of the machines 1 to 3, of which only these remain. */
async function triadWith(...remaining: number[]): Promise<void> {
  await licensed(await machine(1), await machine(2), await machine(3));
  for (const host of site.hosts) if (!remaining.map(address).includes(host.address)) site.hosts.delete(host);
}

function command(host: Host, list: number[], Kind = FakeMachine): ServerReplacement {
  const note = (line: string): void => void events.push(line.replace(/.*: /, ''));
  const tell = (_: Host, advice: Advice): void => {
    printed.push(advice);
    events.push(advice.kind);
  };
  const around = { site, vendor, sample, delay, random: seededRandom(1), strikes: () => false, note, tell };
  return new ServerReplacement(new Kind(host, list.map(address), around));
}

/** What one round of each command does. */
async function round(...commands: ServerReplacement[]): Promise<string[]> {
  events = [];
  for (const one of commands) await one.advance();
  site.settle();
  return events;
}

it('starts beside two old servers', async () => {
  await triadWith(1, 2);
  const setup = command(await machine(4), [1, 2, 4]);
  expect(await round(setup)).toEqual(['identity', 'vendorSays']);
  await vendor.accept(false);
  expect(await round(setup)).toEqual(['configure', 'start', 'admit', 'changeAddress', 'waitingToJoin']);
  expect(await round(setup)).toEqual([]);
});

it('starts its server again if that has stopped before it could join', async () => {
  await triadWith(1, 2);
  const host = await machine(4);
  const setup = command(host, [1, 2, 4]);
  await round(setup);
  await vendor.accept(false);
  await round(setup);
  if (host.server !== undefined) host.server.isRunning = false;
  expect(await round(setup)).toEqual(['stopService', 'configure', 'start']);
});

it('names lic recover before the admissions if one old server remains', async () => {
  await triadWith(1);
  const fourth = command(await machine(4), [1, 4, 5]);
  expect(await round(fourth)).toContain('recover');
  await round(command(await machine(5), [1, 4, 5]));
  await vendor.accept(false);
  await round(fourth);
  const text = printed.flatMap((advice) => adviceText(advice, { config: '/srv/config.yaml', dir: '/srv' })).join('\n');
  const keys = [4, 5].map((n) => site.at(address(n))?.identity.publicKey);
  expect(text).toMatch(new RegExp(`recover --yes --servers .*admit ${keys[0]} .*admit ${keys[1]} `, 's'));
  expect(text).toContain('on every other server that still has the old address');
});

it('says beforehand what a new triad loses, and restores the backup on one machine only', async () => {
  await triadWith();
  const setups: ServerReplacement[] = [];
  for (const n of [6, 5, 4]) setups.push(command(await machine(n, { hasBackup: true }), [4, 5, 6]));
  expect((await round(...setups)).slice(0, 3)).toEqual(['identity', 'newLedger', 'vendorSays']);
  await vendor.accept(false);
  const steps = [...(await round(...setups)), ...(await round(...setups))];
  expect(steps.filter((step) => step === 'restoreBackup')).toHaveLength(1);
  expect(site.granting()).toMatchObject([{ voters: { length: 3 } }]);
  const text = printed.flatMap((advice) => adviceText(advice, { config: '/srv/config.yaml', dir: '/srv' })).join('\n');
  expect(text).toContain('Waiting to join');
  expect(text).not.toContain('has been admitted');
});

it('moves the data of an unfinished restore aside, if the command is repeated without the backup', async () => {
  class HalfRestored extends FakeMachine {
    override async inspect(): Promise<MachineFacts> {
      const facts = await super.inspect();
      return { ...facts, servers: facts.servers.map((one) => ({ ...one, isHalfRestored: true })) };
    }
  }
  await triadWith();
  const host = await machine(4);
  const first = command(host, [4, 5, 6]);
  await round(first, command(await machine(5), [4, 5, 6]), command(await machine(6), [4, 5, 6]));
  await vendor.accept(false);
  await round(first);
  if (host.server !== undefined) host.server.isRunning = false;
  expect(await round(command(host, [4, 5, 6], HalfRestored))).toContain('moveDataAside');
});

it('does not move the data of a running server that is no service, but waits until it has stopped', async () => {
  await triadWith();
  const host = await machine(4, { isService: false });
  const first = command(host, [4, 5, 6]);
  await round(first, command(await machine(5), [4, 5, 6]), command(await machine(6), [4, 5, 6]));
  await vendor.accept(false);
  expect(await round(first)).toContain('start');
  expect(await round(first)).toEqual([]);

  Object.assign(host, { hasBackup: true });
  const withBackup = command(host, [4, 5, 6]);
  expect(await round(withBackup)).toEqual(['newLedger', 'keepStopped', 'stopOwnServer', 'setUpOthers']);
  if (host.server !== undefined) host.server.isRunning = false;
  expect(await round(withBackup)).toEqual(expect.arrayContaining(['moveDataAside', 'restoreBackup', 'start']));
});

it('waits until a single server has stopped, and saves its data before it grows', async () => {
  const single = await machine(1);
  await licensed(single);
  const first = command(single, [1, 2, 3]);
  const second = command(await machine(2), [1, 2, 3]);
  expect(await round(first, second, command(await machine(3), [1, 2, 3]))).not.toContain('newLedger');
  await vendor.accept(false);
  expect(await round(first, second)).toEqual(['stopOwnServer', 'stopOldServers']);
  if (single.server !== undefined) single.server.isRunning = false;
  expect(await round(first)).toEqual([
    'carriesOver',
    'stopService',
    'saveOwnData',
    'moveDataAside',
    'configure',
    'restoreOwnData',
    'start',
    'setUpOthers',
  ]);
});

const flags: Partial<Host>[] = [{}, { hasBackup: true }, { isLossConfirmed: true }];

/** What the command does on a single server with a shared log before the vendor accepts, and once the server has stopped. */
async function growFrom(
  sharedLog: 'etcd' | 'plugIn',
  given: Partial<Host>,
): Promise<Record<'before' | 'after', string[]>> {
  const single = await machine(1);
  await licensed(single);
  Object.assign(single, given);
  single.server!.sharedLog = sharedLog;
  const before = await round(command(single, [1, 2, 3]));
  await round(command(await machine(2), [1, 2, 3]), command(await machine(3), [1, 2, 3]));
  await vendor.accept(false);
  single.server!.isRunning = false;
  return { before, after: await round(command(single, [1, 2, 3])) };
}

it.for(flags)("carries a single server's data over from etcd, given %o", async (given) => {
  const { before, after } = await growFrom('etcd', given);
  expect(before.slice(0, 2)).toEqual(['carriesOver', 'leavesEtcd']);
  expect(after.slice(2, -1)).toEqual([
    'saveOwnData',
    'moveDataAside',
    'leaveEtcd',
    'configure',
    'restoreOwnData',
    'start',
  ]);
});

it.for(flags)("changes nothing while a single server's log is in a plug-in engine, given %o", async (given) => {
  const { before, after } = await growFrom('plugIn', given);
  expect(before[0]).toBe('leavePlugInLog');
  expect(after).toEqual(['leavePlugInLog']);
});

const orders = [
  [1, 2, 3],
  [1, 3, 2],
  [2, 1, 3],
  [2, 3, 1],
  [3, 1, 2],
  [3, 2, 1],
];

/** Grows a single server into the machines 1 to 3, which act in this order. Returns those, by rank. */
async function grow(old: number, order: number[], given: Record<number, Partial<Host>> = {}): Promise<Host[]> {
  const single = await machine(old, given[old]);
  await licensed(single);
  const hosts: Host[] = [];
  for (const n of [1, 2, 3]) hosts.push(n === old ? single : await machine(n, given[n]));
  const commands = order.map((n) => command(hosts[n - 1]!, [1, 2, 3]));
  await round(...commands);
  await vendor.accept(false);
  if (single.server !== undefined) single.server.isRunning = false;
  for (let rounds = 0; rounds < 4; rounds++) for (const one of commands) await round(one);
  return hosts;
}

const founders = (): (string | undefined)[] => site.granting().map(({ founder }) => founder);

it.for(orders)(
  'continues with the data of the old machine, not with a backup, in the order %i %i %i',
  async (order) => {
    const hosts = await grow(2, order, { 1: { hasBackup: true } });
    expect(founders()).toEqual([hosts[1]?.identity.publicKey]);
    expect(hosts.map(({ server }) => server?.isRunning)).toEqual([true, true, true]);
  },
);

it.for([1, 2, 3])('grows without the old machine from a backup on machine %i', async (n) => {
  const hosts = await grow(4, [3, 2, 1], { [n]: { hasBackup: true } });
  expect(founders()).toEqual([hosts[n - 1]?.identity.publicKey]);
  expect(hosts.map(({ server }) => server?.isRunning)).toEqual([true, true, true]);
});

it('forms no triad without the old machine and without a backup, until the loss is confirmed', async () => {
  const [, , last] = await grow(4, [1, 2, 3]);
  expect(founders()).toEqual([]);
  expect(printed).toContainEqual({ kind: 'backupOrLoss', isOldMachine: false });
  await round(command(Object.assign(last!, { isLossConfirmed: true }), [1, 2, 3]));
  expect(founders()).toEqual([undefined]);
});

it.for([
  { what: 'a triad', from: [1, 2, 3], to: [4, 5, 6] },
  { what: 'a single server', from: [1], to: [2] },
])('moves $what without a backup only once the loss is confirmed', async ({ from, to }) => {
  const old = await Promise.all(from.map((n) => machine(n)));
  await licensed(...old);
  for (const { server } of old) server!.isRunning = false;
  const hosts = await Promise.all(to.map((n) => machine(n)));
  const setups = hosts.map((host) => command(host, to));
  await round(...setups);
  await vendor.accept(false);
  for (let rounds = 0; rounds < 3; rounds++) await round(...setups);
  expect(founders()).toEqual([]);
  await round(command(Object.assign(hosts.at(-1)!, { isLossConfirmed: true }), to));
  expect(founders()).toEqual([undefined]);
});

it('restores no backup while a server is stalled', async () => {
  await triadWith();
  let busy = [address(2)];
  class BesideStalled extends FakeMachine {
    override async survey(addresses: readonly string[]): Promise<Survey> {
      return { ...(await super.survey(addresses)), busy };
    }
  }
  const setup = command(await machine(4, { hasBackup: true }), [4, 5, 6], BesideStalled);
  await round(setup, command(await machine(5), [4, 5, 6]), command(await machine(6), [4, 5, 6]));
  await vendor.accept(false);
  for (const stalled of [2, 5]) {
    busy = [address(stalled)];
    expect(await round(setup)).not.toContain('restoreBackup');
  }
  busy = [];
  expect(await round(setup)).toContain('restoreBackup');
});

it('asks with a new identity key on a copy of a machine', async () => {
  const original = await machine(1);
  await licensed(original);
  const { identity, server } = original;
  const copy = await machine(2, { identity, server: server && { ...server, isRunning: false } });
  const setup = command(copy, [2]);
  expect(await round(setup)).toEqual(['stopService', 'renewIdentity']);
  await round(setup);
  expect(printed).toContainEqual({ kind: 'identity', key: copy.identity.publicKey });
  expect(copy.identity).not.toBe(identity);
});

/** Machine 4 has restored a backup and stopped, while the old servers were down. Now machine 3 is back with newer data. */
async function restoredBesideSurvivor(): Promise<{ restored: Host; survivor: Host; setup: ServerReplacement }> {
  await triadWith(2, 3);
  const survivor = site.at(address(3))!;
  const restored = await machine(4, { hasBackup: true });
  const setup = command(restored, [4, 2, 3]);
  await round(setup);
  await vendor.accept(false);
  for (const n of [2, 3]) site.at(address(n))!.server!.isRunning = false;
  expect(await round(setup)).toContain('restoreBackup');
  restored.server!.isRunning = false;
  survivor.server!.isRunning = true;
  return { restored, survivor, setup };
}

it.each([
  ['has been recovered', true],
  ['has no quorum', false],
])('does not start a restored server beside a survivor that %s', async (_, isRecovered) => {
  const { restored, survivor, setup } = await restoredBesideSurvivor();
  if (isRecovered) site.recover(survivor);
  expect(await round(setup)).toEqual(['chooseLedger']);
  expect(adviceText(printed.at(-1)!, { config: '/srv/config.yaml', dir: '/srv' }).join('\n')).toMatch(
    /differs from the data at lic3.example.com:7411.*move the log.*rerun this command.*stop lic3.*move the log/s,
  );

  restored.server!.ledger = undefined;
  expect(await round(setup)).toEqual(expect.arrayContaining(['backupUnused', 'admit']));
});

it('waits for a replaced server to stop before it starts a restored server again', async () => {
  await triadWith(1);
  const old = site.at(address(1))!;
  old.server!.isRunning = false;
  const restored = await machine(4, { hasBackup: true });
  const setups = [restored, await machine(5), await machine(6)].map((host) => command(host, [4, 5, 6]));
  await round(...setups);
  await vendor.accept(false);
  expect(await round(setups[0]!)).toContain('restoreBackup');
  restored.server!.isRunning = false;
  old.server!.isRunning = true;
  expect(await round(setups[0]!)).toEqual(['stopOldServers']);
});

it('does not start a restored server while the survivor is too busy to answer', async () => {
  class BesideBusyServer extends FakeMachine {
    override async survey(): Promise<Survey> {
      return { sightings: [], busy: [address(3), address(4)] };
    }
  }
  const { restored } = await restoredBesideSurvivor();
  expect(await round(command(restored, [4, 2, 3], BesideBusyServer))).toEqual(['waitingForAnswer']);
  expect(adviceText(printed.at(-1)!, { config: '/srv/config.yaml', dir: '/srv' }).join('\n')).toMatch(
    /^Waiting for lic3.example.com:7411 to respond.* serve -c acme.config.yaml$/s,
  );
});

it('starts a restored server again once the survivor has been stopped', async () => {
  const { survivor, setup } = await restoredBesideSurvivor();
  await round(setup);
  survivor.server!.isRunning = false;
  expect(await round(setup)).toEqual(['start']);
});

it('starts only one of two servers that have missed a recovery', async () => {
  await triadWith();
  const hosts = [await machine(4), await machine(5), await machine(6, { isLossConfirmed: true })];
  const setups = hosts.map((host) => command(host, [4, 5, 6]));
  await round(...setups);
  await vendor.accept(false);
  await round(...setups);
  for (const { server } of hosts.slice(0, 2)) server!.isRunning = false;
  site.recover(hosts[2]!);
  expect(await round(setups[0]!, setups[1]!)).toEqual(['start', 'chooseLedger']);
});

it('starts a restored server again beside the servers that have joined it', async () => {
  await triadWith();
  const restored = await machine(4, { hasBackup: true });
  const setups = [restored, await machine(5), await machine(6)].map((host) => command(host, [4, 5, 6]));
  await round(...setups);
  await vendor.accept(false);
  await round(...setups);
  expect(site.granting()).toMatchObject([{ voters: { length: 3 } }]);
  for (const n of [4, 5]) site.at(address(n))!.server!.isRunning = false;
  expect(await round(command(restored, [4, 5, 6]))).toEqual(['start']);
});

it('starts a server whose triad already has a quorum, even if an old server is running', async () => {
  await triadWith(1);
  const old = site.at(address(1))!;
  old.server!.isRunning = false;
  const hosts = [await machine(4), await machine(5), await machine(6, { isLossConfirmed: true })];
  const setups = hosts.map((host) => command(host, [4, 5, 6]));
  await round(...setups);
  await vendor.accept(false);
  await round(...setups);
  hosts[0]!.server!.isRunning = false;
  old.server!.isRunning = true;
  expect(await round(setups[0]!)).toEqual(['start']);
});
