import type { AdminRequest } from '@lic/protocol';
import { verbResults } from '@lic/protocol/internal/api';
import { dayMs, hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import { type ClusterServer, usageDirectory } from '../cluster/cluster-server.ts';
import { adding, answered, rolesAt } from './ended-roles.test.fixture.ts';

async function ask(cluster: Cluster, server: ClusterServer, request: AdminRequest) {
  const answer = await (await cluster.link(server)).admin(server.adminToken, request);
  if (answer.t !== 'adminAnswer') throw new Error(JSON.stringify(answer));
  return answer;
}

const copiesOf = async ({ disk }: ClusterServer): Promise<string[]> =>
  (await disk.fileSystem().list('/')).filter((name) => name.startsWith('store-'));

/** Flips a bit in the first entry that matches. */
function damageEntry({ disk }: ClusterServer, text: RegExp): void {
  for (const name of disk.names().filter((one) => one.endsWith('.seg'))) {
    const offset = Buffer.from(disk.read(name)).toString('latin1').search(text);
    if (offset < 0) continue;
    disk.flip(name, offset);
    return;
  }
  throw new Error(`No entry matches ${text}.`);
}

async function loseUsageFiles({ disk }: ClusterServer): Promise<void> {
  for (const name of await disk.fileSystem().list(usageDirectory)) disk.lose(name);
}

/** A stopped single server, whose administrator bob has succeeded ann. */
async function stoppedServer(options: ClusterOptions = {}) {
  const cluster = await Cluster.start({ servers: 1, ...options });
  const server = await cluster.leader();
  await ask(cluster, server, await adding('ann', 'admin'));
  await (await cluster.session(server)).hold();
  await ask(cluster, server, await adding('bob', 'admin'));
  await ask(cluster, server, { verb: 'adminRemove', name: 'ann' });
  await cluster.run(2_000);
  await cluster.during(server.stop());
  return { cluster, server };
}

async function previewOf(cluster: Cluster, server: ClusterServer) {
  await cluster.during(server.start());
  await cluster.run(2_000);
  return verbResults.recoveryPreview.parse((await ask(cluster, server, { verb: 'recoveryPreview' })).result).loss;
}

describe('the recovery of a damaged log', { tags: 'slow' }, () => {
  const checkout = /"kind":"checkout"/;

  it('says what is lost, and keeps one copy, which it names', async () => {
    const { cluster, server } = await stoppedServer();
    damageEntry(server, checkout);
    const loss = await previewOf(cluster, server);
    expect(loss?.summary).toMatch(/^Log entries \d+ to \d+ are lost/);
    expect(loss?.lines.join('\n')).toMatch(/Lost seats \(1\).*ann was removed.*after the recovery: bob \(admin\)\n/s);
    expect(await copiesOf(server)).toEqual([]);
    const { message, result } = await ask(cluster, server, { verb: 'recover' });
    await cluster.leader();
    expect(message).toContain(result['copy']);
    expect(await copiesOf(server)).toEqual([String(result['copy']).replace('log', 'store')]);
  });

  it.for([
    ['an earlier entry', checkout, true, 'admin'],
    ['an earlier entry, without usage files', checkout, false, 'admin'],
    ['the removal', /"kind":"admin"[^}]*"name":"ann"(?!,"right")/, true, 'admin'],
    ["the successor's entry", /"name":"bob","right"/, true, 'admin'],
    ["the successor's entry, without usage files", /"name":"bob","right"/, false, null],
  ] as const)('brings no removed administrator back if the damage is in %s', async ([, text, hasUsage, bob]) => {
    const { cluster, server } = await stoppedServer();
    damageEntry(server, text);
    if (!hasUsage) await loseUsageFiles(server);
    await previewOf(cluster, server);
    await ask(cluster, server, { verb: 'recover' });
    await cluster.leader();
    expect(await rolesAt(cluster, server, ['ann', 'bob'])).toEqual({ ann: null, bob });
  });

  it('keeps a policy that was applied after the damage', async () => {
    const { cluster, server } = await stoppedServer();
    const text = 'policy: 1\nfeatures:\n  compare:\n    exclude: [{ user: mallory }]\n';
    await cluster.during(server.start());
    await cluster.leader();
    await ask(cluster, server, { verb: 'policyApply', text });
    await cluster.during(server.stop());
    damageEntry(server, checkout);
    await previewOf(cluster, server);
    await ask(cluster, server, { verb: 'recover' });
    await cluster.leader();
    expect(JSON.stringify((await ask(cluster, server, { verb: 'policyShow' })).result)).toContain('mallory');
  });

  it('loses nothing if a snapshot covers the damaged entry', async () => {
    const { cluster, server } = await stoppedServer({ raft: { snapshotEntries: 4 } });
    damageEntry(server, checkout);
    expect(await previewOf(cluster, server)).toMatchObject({ summary: expect.stringContaining('intact'), lines: [] });
    await ask(cluster, server, { verb: 'recover' });
    await cluster.leader();
    expect([...server.server.inspect().ledger.grants()]).toHaveLength(1);
  });

  it('has the copy or the damaged log after a power cut at any moment, and ann never returns', async () => {
    for (let afterMs = 100; afterMs < 160; afterMs += 6) {
      const { cluster, server } = await stoppedServer();
      damageEntry(server, checkout);
      await previewOf(cluster, server);
      await ask(cluster, server, { verb: 'recover' });
      await cluster.run(afterMs);
      server.kill();
      if ((await previewOf(cluster, server)) !== null) await ask(cluster, server, { verb: 'recover' });
      await cluster.leader();
      expect(await copiesOf(server)).not.toEqual([]);
      expect(await rolesAt(cluster, server, ['ann', 'bob'])).toEqual({ ann: null, bob: 'admin' });
    }
  });
});

describe('a damaged server of a triad', { tags: 'slow' }, () => {
  async function damagedThird() {
    const cluster = await Cluster.start();
    await (await cluster.session(await cluster.leader())).hold();
    await cluster.run(2_000);
    const third = cluster.server(3);
    await cluster.during(third.stop());
    expect(third.disk.damage()).toBeDefined();
    return { cluster, third };
  }

  it('keeps a copy when it is repaired, and is not repaired without room for it', async () => {
    const { cluster, third } = await damagedThird();
    await previewOf(cluster, third);
    third.disk.isFull = true;
    await expect(ask(cluster, third, { verb: 'repair' })).rejects.toThrow('STORE_FULL');
    third.disk.isFull = false;
    const { result } = await ask(cluster, third, { verb: 'repair' });
    await cluster.until('the resync', () => third.state === 'standby', 20_000);
    expect(await copiesOf(third)).toEqual([String(result['copy']).replace('log', 'store')]);
  });

  it('does not keep restarting beside another instance', async () => {
    const { cluster, third } = await damagedThird();
    cluster.server(2).kill();
    await cluster.run(12_000);
    expect(await ask(cluster, cluster.server(1), { verb: 'recover' })).toMatchObject(answered);
    await cluster.leader();
    const restarts: unknown[] = [];
    third.onLogLine = (line) => void (JSON.stringify(line).includes('restarting this server') && restarts.push(line));
    await cluster.during(third.start());
    await cluster.run(10_000);
    expect([third.state, restarts]).toEqual(['learner', []]);
  });
});

it('a server that is restarted more often than daily takes its daily snapshot', { tags: 'slow' }, async () => {
  const { cluster, server } = await stoppedServer();
  const snapshots: boolean[] = [];
  for (let downMs = 0; downMs < dayMs; downMs += 8 * hourMs) {
    await cluster.run(8 * hourMs);
    await cluster.during(server.start());
    await cluster.run(2_000);
    await cluster.during(server.stop());
    snapshots.push(server.disk.snapshotIndex > 0);
  }
  expect(snapshots).toEqual([false, false, true]);
});
