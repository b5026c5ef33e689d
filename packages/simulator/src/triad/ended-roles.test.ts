import { type AdminRole, adminKeyOf } from '@lic/core';
import type { AdminRequest } from '@lic/protocol';
import { describe, expect, it } from 'vitest';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

const unauthorized = { t: 'error', code: 'UNAUTHORIZED' };
const answered = { t: 'adminAnswer' };
const hourMs = 3_600_000;
const snapshotEntries = 40;

/** The request that adds an administrator. By default the secret is the name. */
async function adding(
  name: string,
  role: AdminRole,
  { secret = name, ...more }: { secret?: string; forMs?: number } = {},
) {
  return { verb: 'adminAdd', name, role, key: (await adminKeyOf(secret)).publicKey, ...more } as const;
}

/** A triad whose administrators are all `admin`, and in the snapshot of each server. The role of `temp` lasts two hours. */
async function triadWith(names: readonly string[], options: ClusterOptions = {}) {
  const cluster = await Cluster.start({ raft: { snapshotEntries }, ...options });
  const leader = await cluster.control();
  const link = await cluster.link(leader);
  const run = (request: AdminRequest) => link.admin(leader.adminToken, request);
  for (const name of names)
    expect(await run(await adding(name, 'admin', name === 'temp' ? { forMs: 2 * hourMs } : {}))).toMatchObject(
      answered,
    );
  // Each command is two entries.
  for (let entries = 0; entries < snapshotEntries; entries += 2) await run({ verb: 'undrain', server: '3' });
  await cluster.run(1_000);
  return { cluster, leader, run };
}

/** Kills all servers, and starts only this one. */
async function restartAlone(cluster: Cluster, server: ClusterServer): Promise<void> {
  await cluster.run(1_000);
  for (const one of cluster.servers) if (one.isUp) one.kill();
  await cluster.during(server.start());
  await cluster.run(3_000);
}

/** The role of a secret at a server. Signed requests, sent secrets and the status have to agree on it. */
async function roleAt(cluster: Cluster, server: ClusterServer, secret: string): Promise<unknown> {
  const link = await cluster.link(server);
  const answers = [
    await link.admin(secret, { verb: 'me' }),
    await link.ask({ t: 'admin', id: link.nextId(), token: secret, request: { verb: 'me' } }),
  ];
  const [signed, sent] = answers.map((answer) => (answer.t === 'adminAnswer' ? answer.result['role'] : null));
  expect(sent).toBe(signed);
  const status = await link.ask({ t: 'status', id: link.nextId(), token: secret });
  expect(status).toMatchObject(signed === null ? unauthorized : { t: 'statusAnswer' });
  return signed;
}

async function rolesAt(cluster: Cluster, server: ClusterServer, secrets: readonly string[]) {
  const roles: Record<string, unknown> = {};
  for (const secret of secrets) roles[secret] = await roleAt(cluster, server, secret);
  return roles;
}

const recover = async (cluster: Cluster, server: ClusterServer, secret: string) =>
  (await cluster.link(server)).admin(secret, { verb: 'recover' });

describe('a server that restarts without a quorum', () => {
  it('refuses roles that ended after its snapshot, gives none from later entries, and is recovered by a rightful admin', async () => {
    const { cluster, leader, run } = await triadWith(['ann', 'removed', 'replaced', 'lowered', 'shortened']);
    for (const request of [
      { verb: 'adminRemove', name: 'removed' } as const,
      await adding('replaced', 'admin', { secret: 'replacement' }),
      await adding('lowered', 'viewer'),
      await adding('lowered', 'operator'),
      await adding('shortened', 'admin', { forMs: 3_000 }),
      await adding('late', 'admin'),
    ])
      expect(await run(request)).toMatchObject(answered);
    await restartAlone(cluster, leader);

    const ended = { removed: null, replaced: null, shortened: null };
    const roles = { ...ended, ann: 'admin', lowered: 'viewer', replacement: null, late: null };
    expect(await rolesAt(cluster, leader, Object.keys(roles))).toEqual(roles);
    for (const secret of [...Object.keys(ended), 'lowered', 'late'])
      expect(await recover(cluster, leader, secret)).toMatchObject(unauthorized);

    expect(await recover(cluster, leader, 'ann')).toMatchObject(answered);
    await cluster.control();
    const committed = { ...roles, lowered: 'operator', replacement: 'admin', late: 'admin' };
    expect(await rolesAt(cluster, leader, Object.keys(roles))).toEqual(committed);
  });

  it('refuses a role that expired while it was down', async () => {
    const { cluster, leader } = await triadWith(['ann', 'temp']);
    await restartAlone(cluster, leader);
    expect(await roleAt(cluster, leader, 'temp')).toBe('admin');
    leader.clock = { wallOffsetMs: 2 * hourMs };
    await restartAlone(cluster, leader);
    expect(await rolesAt(cluster, leader, ['ann', 'temp'])).toEqual({ ann: 'admin', temp: null });
  });

  it('refuses a role that expired by the time in its log, although its clock was set back', async () => {
    const { cluster, leader, run } = await triadWith(['ann', 'temp']);
    for (const { runtime } of cluster.servers) runtime.stepWall(2 * hourMs);
    await cluster.run(3_000);
    expect(await run({ verb: 'timeAccept' })).toMatchObject(answered);
    await restartAlone(cluster, leader);
    expect(await rolesAt(cluster, leader, ['ann', 'temp'])).toEqual({ ann: 'admin', temp: null });
  });

  it('keeps the role of the last admin, whose removal is in the log but was rejected', async () => {
    const { cluster, leader, run } = await triadWith(['ann']);
    expect(await run({ verb: 'adminRemove', name: 'ann' })).toMatchObject({
      details: { reason: 'LAST_ADMINISTRATOR' },
    });
    await restartAlone(cluster, leader);
    expect(await recover(cluster, leader, 'ann')).toMatchObject(answered);
  });

  it('accepts only its admin.token if its log is damaged, since a removal may be unreadable', async () => {
    const { cluster, leader, run } = await triadWith(['ann', 'removed']);
    await run({ verb: 'adminRemove', name: 'removed' });
    for (const server of cluster.servers) server.kill();
    expect(leader.disk.damage()).toBeDefined();
    await restartAlone(cluster, leader);
    const refusal = { ...unauthorized, message: expect.stringContaining("can't read all of its log") as string };
    for (const secret of ['removed', 'ann']) expect(await recover(cluster, leader, secret)).toMatchObject(refusal);
    expect(await recover(cluster, leader, leader.adminToken)).toMatchObject(answered);
  });
});

it('a role whose removal was never committed counts again once the entry is replaced', async () => {
  const { cluster, leader } = await triadWith(['ann', 'ben'], { failback: 'sticky' });
  const others = cluster.servers.filter((server) => server !== leader);
  const { consensus: before } = leader.server.inspect();
  const link = await cluster.link(leader);
  link.send({ t: 'admin', id: link.nextId(), token: 'ann', request: { verb: 'adminRemove', name: 'ben' } });
  // The first entry records the act, the second one removes.
  await cluster.until('the removal', () => leader.server.inspect().consensus?.lastIndex === before!.lastIndex + 2);
  for (const server of others) server.kill();
  await restartAlone(cluster, leader);
  expect(await roleAt(cluster, leader, 'ben')).toBe(null);

  leader.kill();
  await cluster.during(Promise.all(others.map((server) => server.start())));
  await cluster.control();
  await cluster.during(leader.start());
  await cluster.run(3_000);
  expect(await roleAt(cluster, leader, 'ben')).toBe('admin');
});

it('the leader checks the role of a forwarded request again', async () => {
  const cluster = await Cluster.start();
  const leader = await cluster.control();
  await (await cluster.link(leader)).admin(leader.adminToken, await adding('ann', 'viewer', { forMs: 30_000 }));
  await cluster.run(500);
  const standby = await cluster.link(cluster.server(3));
  expect(await standby.admin('ann', { verb: 'admins' })).toMatchObject(answered);
  leader.runtime.stepWall(40_000);
  expect(await standby.admin('ann', { verb: 'me' })).toMatchObject(answered);
  expect(await standby.admin('ann', { verb: 'admins' })).toMatchObject(unauthorized);
});

it('with an engine that does not show its unapplied commands, named roles count only with a leader', async () => {
  const wrapConsensus: ClusterOptions['wrapConsensus'] = (factory) => (context) =>
    Object.defineProperty(factory(context), 'unappliedCommands', { value: undefined });
  const { cluster, leader, run } = await triadWith(['ann', 'removed'], { wrapConsensus });
  await run({ verb: 'adminRemove', name: 'removed' });
  expect(await roleAt(cluster, leader, 'ann')).toBe('admin');
  await restartAlone(cluster, leader);
  expect(await roleAt(cluster, leader, 'removed')).toBe(null);
});

it('with a shared log, a server that is cut off refuses a role that its own clock has ended', async () => {
  const { cluster, leader } = await triadWith(['ann', 'temp'], { log: 'shared' });
  cluster.service.cutOff(leader.name);
  await cluster.run(3_000);
  leader.runtime.stepWall(2 * hourMs);
  expect(await rolesAt(cluster, leader, ['ann', 'temp'])).toEqual({ ann: 'admin', temp: null });
});
