import type { DiskCall } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { usageFilesOf } from '../checks/usage-checks.ts';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

/** One error for each way in which servers recover: too many open files, no space, and a timeout. */
const codes = ['EMFILE', 'ENOSPC', 'ETIMEDOUT'];
/** So small that a server which was away catches up by a snapshot. */
const raft = { snapshotEntries: 12, keepEntries: 3 };

async function work(cluster: Cluster, times: number): Promise<void> {
  const client = cluster.client();
  for (let time = 0; time < times; time++) {
    const grant = await cluster.during(client.checkout('compare'));
    await cluster.during(grant.checkin());
  }
  await cluster.during(client.close());
}

/** All servers have the same log, state and usage record, have a vote, and report no problem. */
async function areInSync(cluster: Cluster): Promise<boolean> {
  const states = cluster.servers.map(({ state, server }) => {
    const { ledger, consensus } = server.inspect();
    const isIn = state === 'in-control' || state === 'standby';
    return isIn && consensus?.trouble === null ? `${consensus.appliedIndex} ${ledger.hash()}` : '';
  });
  if (states[0] === '' || states.some((each) => each !== states[0])) return false;
  const records = await Promise.all(
    cluster.servers.map(async (each) => [...(await usageFilesOf(each)).values()].join('')),
  );
  const count = cluster.servers[0]!.server.inspect().ledger.usage().records;
  return records.every((text) => text === records[0]) && records[0]!.split('\n').length - 1 === count;
}

/**
 * Runs a triad that loses a server and gets it back. `meets` selects the calls of that server's file system that fail.
 */
async function live(rank: number, meets: (call: DiskCall) => boolean, code: string): Promise<void> {
  const cluster = await Cluster.make({ raft });
  const server = cluster.server(rank);
  const watch = (): void => void server.disk.faults.inject({ meets, code });
  watch();
  await cluster.startAll();
  const kept = await cluster.during(cluster.client().checkout('compare'));
  await work(cluster, 8);
  server.kill({ lose: 'nothing' });
  watch();
  await work(cluster, 12);
  await cluster.during(server.start());
  await work(cluster, 6);
  // The test's own reads of the disk must not fail.
  server.disk.faults.forget();
  for (let tries = 0; !(await areInSync(cluster)); tries++) {
    if (tries === 200) throw new Error(`never in sync: ${cluster.servers.map(say).join(', ')}`);
    await cluster.run(250);
  }
  expect(kept.state).toBe('holding');
}

function say({ name, state, server }: ClusterServer): string {
  return `${name} is ${state} (${server.inspect().consensus?.trouble ?? 'no trouble'})`;
}

const isLong = process.env.LIC_LONG === '1';

/** The purpose of a call, without the numbers in file names. */
const purposeOf = ({ kind, name }: DiskCall): string =>
  `${kind} ${name.replace(/^lock.*/, 'lock').replace(/\d+/g, '#')}`;

describe.each([
  ['the primary', 1, 0],
  ['a standby', 3, 4],
])('a temporary error at the first or last call of its kind that %s makes', (_, rank, offset) => {
  it('leaves all servers in sync, with every grant', { timeout: 600_000 }, async () => {
    const calls: DiskCall[] = [];
    await live(rank, (call) => calls.push(call) === 0, '');
    const spots = new Map<string, number[]>();
    for (const [at, call] of calls.entries()) spots.set(purposeOf(call), [...(spots.get(purposeOf(call)) ?? []), at]);
    expect(spots.size).toBeGreaterThan(20);
    let turn = 0;
    // A short run has a sample of the kinds. `disk/transient-errors.ci.test.ts` fails every call of the log store alone.
    for (const [purpose, at] of [...spots].filter((__, index) => isLong || index % 8 === offset))
      for (const spot of new Set(isLong ? [at[0], at.at(-1)] : [at[0]])) {
        const code = codes[turn++ % codes.length]!;
        let call = 0;
        await live(rank, () => call++ === spot, code).catch((error: unknown) => {
          throw new Error(`${code} at call ${spot}, ${purpose}`, { cause: error });
        });
      }
  });
});
