import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { createClient } from '@lic/client';
import { startLocalCluster, whyNoLocalCluster } from '@lic/consensus-etcd/local-cluster';
import type { UsageLine } from '@lic/core';
import { runtime } from '@lic/runtime';
import { tcp } from '@lic/transport-tcp';
import { describe, expect, it } from 'vitest';
import { Load } from './load.ts';
import { runLic } from './run-lic.ts';
import { TriadUnderTest } from './triad-under-test.ts';
import { until } from './waiting.ts';

const clientCount = 8;
const features = [
  { name: 'compare', version: '12.0', count: clientCount },
  { name: 'merge', version: '12.0', count: clientCount },
];
const names = ['primary', 'secondary-1', 'secondary-2'];
const clientsOf = (triad: TriadUnderTest) =>
  Array.from({ length: clientCount }, (_, at) =>
    createClient({
      servers: triad.addresses('tcp'),
      transports: [tcp()],
      vendorKey: triad.vendorKey,
      identity: { user: `user-${at}`, host: 'test' },
    }),
  );

/** The files of one server's record, by name. */
async function filesOf(triad: TriadUnderTest, name: string): Promise<Readonly<Record<string, string>>> {
  const folder = join(triad.triadPath, name, 'data', 'usage');
  const files = (await readdir(folder)).filter((file) => file.endsWith('.jsonl')).sort();
  return Object.fromEntries(
    await Promise.all(files.map(async (file) => [file, await readFile(join(folder, file), 'utf8')])),
  );
}

/** Waits until all have the same record, with every grant's end. */
async function sameOnAll(triad: TriadUnderTest): Promise<readonly UsageLine[]> {
  return until(
    'one record on all servers',
    async () => {
      const [first, ...others] = await Promise.all(names.map((name) => filesOf(triad, name)));
      const text = Object.values(first!).join('');
      if (others.some((files) => JSON.stringify(files) !== JSON.stringify(first)) || text === '') return undefined;
      const lines = text
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line) as UsageLine);
      const isOver = grantsOf(lines, 'granted').length === grantsOf(lines, 'ended').length;
      return isOver ? lines : undefined;
    },
    60_000,
  );
}

function grantsOf(lines: readonly UsageLine[], kind: 'granted' | 'ended'): readonly string[] {
  return lines.flatMap((line) => (line.kind === kind ? line.grant : [])).sort();
}

/** `lic report verify` finds nothing wrong, and every grant began and ended once. */
async function expectOneHistory(triad: TriadUnderTest, lines: readonly UsageLine[]): Promise<void> {
  const folder = join(triad.triadPath, 'primary', 'data', 'usage');
  const { code, stdout } = await runLic(['report', 'verify', folder, '--vendor-key', triad.vendorKey, '--json']);
  expect(JSON.parse(stdout)).toMatchObject({ holds: true, records: lines.length, first: { record: 1 } });
  expect(code).toBe(0);
  const granted = grantsOf(lines, 'granted');
  expect(new Set(granted).size).toBe(granted.length);
  expect(grantsOf(lines, 'ended')).toEqual(granted);
}

describe('the usage record', () => {
  it('has one history across kill -9 of the server in control and a wiped disk', {
    timeout: 240_000,
  }, async () => {
    await using triad = await TriadUnderTest.start(features, ['failback=sticky', 'snapshotEntries=50']);
    const inControl = () => until('control', async () => (await triad.status()).inControl ?? undefined);
    const clients = clientsOf(triad);
    const load = new Load(clients);
    for (let times = 0; times < 2; times++) {
      await load.goesOn(100);
      const rank = await inControl();
      triad.killServer(rank);
      await load.goesOn(100);
      triad.startServer(rank);
      await until('it to be back', async () =>
        (await triad.status()).servers[rank - 1]?.state === 'standby' ? true : undefined,
      );
    }
    const emptied = (await inControl()) === 3 ? 2 : 3;
    triad.killServer(emptied);
    await rm(join(triad.triadPath, names[emptied - 1]!, 'data'), { recursive: true });
    triad.startServer(emptied);
    await load.goesOn(100);
    await load.stop();
    await Promise.all(clients.map((client) => client.close()));
    await expectOneHistory(triad, await sameOnAll(triad));
  });

  const missing = whyNoLocalCluster();
  it.skipIf(missing !== undefined)(
    `is the same with the log in etcd${missing === undefined ? '' : ` (${missing})`}`,
    {
      timeout: 240_000,
    },
    async () => {
      await using cluster = await startLocalCluster({ runtime });
      const consensus = `consensus={kind: etcd, endpoints: [${cluster.endpoints.join(', ')}]}`;
      await using triad = await TriadUnderTest.start(features, [consensus, 'failback=sticky', 'snapshotEntries=50']);
      const clients = clientsOf(triad);
      const load = new Load(clients);
      await load.goesOn(100);
      const rank = await until('control', async () => (await triad.status()).inControl ?? undefined);
      triad.killServer(rank);
      await load.goesOn(100);
      triad.startServer(rank);
      await load.stop();
      await Promise.all(clients.map((client) => client.close()));
      await expectOneHistory(triad, await sameOnAll(triad));
    },
  );
});
