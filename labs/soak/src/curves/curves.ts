import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type CommandBytes, commandBytes } from '@lic/bench/scale/disk-usage';
import { connectIdle, connectionsAllowed } from '@lic/bench/scale/idle-clients';
import { heldFeature, plant, workUntilSnapshot } from '@lic/bench/scale/million-grants';
import type { Client } from '@lic/client';
import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { sleep, until } from '@lic/support/waiting';
import { watchProcess } from '../watch/process-watch.ts';
import { type CurveName, measureWork, type Point } from './point.ts';

/** The quantities that are varied, and their limits. Many machines allow a process only 20 000 connections. */
export const curveSizes: Readonly<Record<CurveName, readonly number[]>> = {
  grants: [1_000, 10_000, 100_000, 1_000_000],
  // Zero measures the server's base cost.
  clients: [0, 100, 1_000, 5_000, 20_000],
  // The limit of one license.
  features: [1, 10, 100, 1_000, 10_000],
};

type OnMeasured = (measured: Point | CommandBytes) => void;

const version = '12.0';
const seats = { name: 'compare', version, count: 1_000 };
const settings = ['failback=sticky', 'profile=lan'];
/** How long a server is observed while it only answers heartbeats, ms. Longer than their interval. */
const idleMs = 20_000;
const licensedMsMax = 120_000;

/** Measures a triad while one quantity grows and all others stay the same. */
export const measureCurve: Readonly<Record<CurveName, (onMeasured: OnMeasured) => Promise<void>>> = {
  grants: async (onMeasured) => {
    const held = { name: heldFeature, version, count: 1_000_000, leaseSeconds: 86_400 };
    await using triad = await TriadUnderTest.start([seats, held], settings);
    await workUntilSnapshot(triad);
    onMeasured(await commandBytes(triad));
    for (const size of curveSizes.grants) {
      await triad.stopAll();
      const snapshotBytes = await plant(triad, size);
      await triad.startAll();
      const pid = await leaderPid(triad);
      const work = await measureWork(triad, ['compare']);
      onMeasured({ curve: 'grants', size, ...work, residentBytes: residentOf(pid), snapshotBytes });
    }
  },

  clients: async (onMeasured) => {
    await using triad = await TriadUnderTest.start([{ ...seats, count: 100_000 }], settings);
    const pid = await leaderPid(triad);
    const clients: Client[] = [];
    for (const size of curveSizes.clients) {
      await connectIdle(triad, 'tcp', clients, connectionsAllowed(size));
      const beforeMs = cpuMsOf(pid);
      await sleep(idleMs);
      const idleShare = (cpuMsOf(pid) - beforeMs) / idleMs;
      const residentBytes = residentOf(pid);
      const work = await measureWork(triad, ['compare']);
      onMeasured({ curve: 'clients', size: clients.length, ...work, residentBytes, idleShare });
    }
    await Promise.all(clients.map((client) => client.close()));
  },

  features: async (onMeasured) => {
    await using triad = await TriadUnderTest.start([seats], settings);
    const pid = await leaderPid(triad);
    for (const size of curveSizes.features) {
      const names = Array.from({ length: size }, (_, at) => `feature-${at + 1}`);
      await license(triad, names);
      const work = await measureWork(triad, names);
      onMeasured({ curve: 'features', size, ...work, residentBytes: residentOf(pid) });
    }
  },
};

/** Signs a license with these features, and has the servers load it. */
async function license(triad: TriadUnderTest, names: readonly string[]): Promise<void> {
  const paths = {
    license: join(triad.triadPath, 'license.json'),
    vendorKey: join(triad.triadPath, 'vendor', 'vendor.key'),
  };
  const { vendor, licensee, servers } = JSON.parse(await readFile(paths.license, 'utf8')) as Record<string, unknown>;
  const features = names.map((name) => ({ ...seats, name }));
  const terms = join(triad.directory, 'terms.json');
  const file = join(triad.directory, 'license.json');
  await writeFile(terms, JSON.stringify({ vendor, licensee, servers, features }));
  await lic('sign', terms, '-k', paths.vendorKey, '-o', file);
  const { code, stderr } = await runLic(['reload', file, '--yes', '--dir', triad.triadPath]);
  // With thousands of features a busy machine takes longer than the command waits.
  if (code !== 0 && !stderr.includes('TIMEOUT')) throw new Error(`lic reload failed: ${stderr}`);
  await until(
    'the license is in force',
    async () => (await triad.status()).pools.length === names.length || undefined,
    { boundMs: licensedMsMax },
  );
}

async function lic(...args: readonly string[]): Promise<void> {
  const { code, stderr } = await runLic(args);
  if (code !== 0) throw new Error(`lic ${args[0]} failed: ${stderr}`);
}

async function leaderPid(triad: TriadUnderTest): Promise<number> {
  return triad.pidOf(await triad.healthyLeader());
}

const residentOf = (pid: number): number => watchProcess(pid, '')?.residentBytes ?? Number.NaN;
const cpuMsOf = (pid: number): number => watchProcess(pid, '')?.processorMs ?? Number.NaN;
