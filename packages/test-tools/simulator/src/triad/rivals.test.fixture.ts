import { encodeConfiguration } from '@lic/consensus/internal';
import { simulatedLogStore } from '@lic/consensus/internal/testing';
import { ed25519Scheme, joinLicenses, type UsageLine, verifyLicenses } from '@lic/core';
import { createLedger } from '@lic/core/internal/ledger';
import type { Notice } from '@lic/protocol';
import { restoreDataFolder } from '@lic/server-app/internal';
import type { CrashLoss } from '@lic/testkit';
import { usageFilesOf } from '../checks/usage-checks.ts';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import { keyPair, vendor } from '../cluster/cluster-license.ts';
import { type ClusterServer, usageDirectory } from '../cluster/cluster-server.ts';

/** With a lease of 2 s the longest hold is shorter than this time, after which a silent rival counts as gone, ms. */
export const quietMs = 10_000;
/** The longest hold, and time for an election, ms. */
export const openingMs = 5_000;

/** Options of a triad with two seats and short holds. */
export const twoSeats = {
  settings: { leaseMs: 2_000 },
  features: [
    { name: 'compare', version: '12.0', count: 2, borrow: { longestSeconds: 7_200, countMax: 2 } },
    { name: 'render', version: '1.0', count: 100, metered: 'month' },
  ],
} as const satisfies ClusterOptions;

/**
 * Takes a backup, and returns a function that restores it on a server that is down, as `lic restore` does.
 * `replacement` is a license that replaces the backup's.
 */
export async function backUp(
  cluster: Cluster,
  replacement?: string,
): Promise<(server: ClusterServer) => Promise<void>> {
  const leader = await cluster.leader();
  // The usage record is written and signed by then.
  await cluster.run(1_500);
  const lines = await usageLinesOf(leader);
  const source = leader.server.inspect().ledger;
  const ledger = createLedger({ verifyLicense: () => {} });
  await ledger.restore(source.snapshot());
  const license = await verifyLicenses(replacement ?? joinLicenses(ledger.licenseTexts()), vendor.publicKey);
  return async (server) => {
    server.disk.wipe();
    const runtime = cluster.world.runtime(`restore of ${server.name} at ${cluster.world.nowMs}`);
    const usage = { fileSystem: server.disk.fileSystem({ runtime }), folder: usageDirectory };
    const store = simulatedLogStore(server.disk, { runtime });
    const usageLines = (async function* () {
      yield lines;
    })();
    const options = { runtime, store, encodeConfiguration, usage, license, ledger, usageLines };
    await cluster.during(restoreDataFolder({ ...options, self: server.key }));
  };
}

/** Stops a triad, and restores one backup on each of its servers. None is started. */
export async function restoreOnAll(cluster: Cluster): Promise<void> {
  const restore = await backUp(cluster);
  for (const server of cluster.servers) server.kill();
  for (const server of cluster.servers) await restore(server);
}

/** Three instances from one backup. The third server starts first, so its instance continues. */
export async function restoredThrice(cluster: Cluster): Promise<Cluster> {
  await restoreOnAll(cluster);
  for (const rank of [3, 2, 1]) {
    await start(cluster, cluster.server(rank));
    await cluster.run(2_000);
  }
  await cluster.run(openingMs);
  return cluster;
}

/** Starts servers at the same moment. */
export async function start(cluster: Cluster, ...servers: readonly ClusterServer[]): Promise<void> {
  await cluster.during(Promise.all(servers.map((server) => server.start())));
}

/** Starts the first two servers on their stale data, and waits until one of them is the leader. */
export async function startStale(cluster: Cluster): Promise<void> {
  const stale = [cluster.server(1), cluster.server(2)];
  await start(cluster, ...stale.filter(({ isUp }) => !isUp));
  await cluster.until('a stale leader', () => stale.some(({ state }) => state === 'in-control'));
}

/** `lic recover`. */
export async function recover(cluster: Cluster, server: ClusterServer): Promise<void> {
  const answer = await (await cluster.link(server)).admin(server.adminToken, { verb: 'recover' });
  if (answer.t !== 'adminAnswer') throw new Error(`not recovered: ${JSON.stringify(answer)}`);
}

/** `lic recover --other-gone`. Returns the answer or the refusal. */
export async function confirmOtherGone(cluster: Cluster, server: ClusterServer) {
  return (await cluster.link(server)).admin(server.adminToken, { verb: 'otherGone' });
}

/** `lic repair SERVER --join OTHER`, by ranks. Returns the answer or the refusal. */
export async function rejoin(cluster: Cluster, rank: number, other: number, { dryRun = false } = {}) {
  const server = cluster.server(rank);
  const request = { verb: 'rejoin', server: server.name, join: cluster.server(other).name, dryRun } as const;
  return (await cluster.link(server)).admin(server.adminToken, request);
}

/** Cuts each server off from the others. Clients still reach them. */
export function isolateAll(cluster: Cluster): void {
  const names = cluster.servers.map(({ name }) => name);
  for (const name of names) for (const other of names) if (other !== name) cluster.network.block(name, other);
}

/** A triad whose third server was recovered while the two others were down. They are still down. */
export async function recoveredOnThird(
  options: ClusterOptions = {},
  lose: CrashLoss = 'all-unsynced',
): Promise<Cluster> {
  const cluster = await Cluster.start({ ...twoSeats, ...options });
  await cluster.run(500);
  for (const rank of [1, 2]) cluster.server(rank).kill({ lose });
  await cluster.run(3_000);
  await recover(cluster, cluster.server(3));
  await cluster.run(openingMs);
  return cluster;
}

/** For each leader: `granted`, or the code of its denial. The seat is given back. */
export async function answers(cluster: Cluster): Promise<Record<number, string>> {
  const found: Record<number, string> = {};
  for (const server of cluster.leaders()) {
    const session = await cluster.session(server);
    const answer = await session.checkout();
    if (answer.t === 'granted') await session.goodbye();
    session.link.close();
    found[server.rank] = answer.t === 'denied' ? answer.denial.code : answer.t;
  }
  return found;
}

/** The notices about other instances in the report of a server. */
export async function rivalNotices(cluster: Cluster, server: ClusterServer): Promise<readonly Notice[]> {
  return (await cluster.status(server)).noticeDetails.filter(({ code }) => code === 'OTHER_INSTANCE');
}

/** Replaces usage files of a server that is down. */
export async function writeUsageFiles({ disk }: ClusterServer, files: ReadonlyMap<string, string>): Promise<void> {
  for (const [name, text] of files) {
    const file = await disk.fileSystem().open(`${usageDirectory}/${name}`, 'replace');
    await file.write(Buffer.from(text), 0, Buffer.byteLength(text), 0);
    await file.close();
  }
}

export async function usageLinesOf(server: ClusterServer): Promise<readonly string[]> {
  return [...(await usageFilesOf(server)).values()].join('').split('\n').slice(0, -1);
}

/** The incidents in the usage record of a server. */
export async function incidents(server: ClusterServer): Promise<readonly UsageLine[]> {
  const lines = await usageLinesOf(server);
  return lines.map((line) => JSON.parse(line) as UsageLine).filter(({ kind }) => kind === 'incident');
}

/**
 * Claims to be the server `as` of another instance, which has served for years. It sends all frames of a handshake
 * (docs/internals/server-protocol.md, Handshake), signed with a key that the license does not name.
 */
export async function impersonate(cluster: Cluster, as: ClusterServer, to: ClusterServer): Promise<void> {
  const link = await cluster.link(to, { host: 'stranger', hello: false });
  const random = (bytes: number): string => Buffer.from(link.runtime.random(bytes)).toString('base64url');
  const frame = (head: readonly number[], body: Uint8Array | string): Uint8Array =>
    Buffer.concat([Buffer.from(head), Buffer.from(body)]);
  const hello = { from: as.key, to: to.key, nonce: random(32), bootId: random(16), instance: random(16) };
  const signature = await ed25519Scheme.sign((await keyPair(99)).privateKeyPem, Buffer.from(JSON.stringify(hello)));
  const standing = { vendor: '', instance: hello.instance, serial: 1, rank: 1, servedMs: 1e11, isYielding: false };
  const signed = { text: JSON.stringify(standing), signature: Buffer.from(signature).toString('base64url') };
  link.sendText(frame([0x01, ...Buffer.from('LICP'), 1], JSON.stringify(hello)));
  link.sendText(frame([0x02], signature));
  link.sendText(frame([0x0b], JSON.stringify(signed)));
}
