import type { AdminRole } from '@lic/core';
import { adminKeyOf } from '@lic/core/internal';
import { roleRefusalsVersion } from '@lic/core/internal/ledger';
import type { AdminMessage } from '@lic/protocol';
import { type ProofScope, withProof } from '@lic/protocol/internal';
import { describe, expect, it, vi } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import type { ScriptedLink } from '../cluster/scripted-link.ts';

const unauthorized = { t: 'error', code: 'UNAUTHORIZED' };

/** The signing context for a request to the server on this connection. */
function scopeOf(link: ScriptedLink): ProofScope {
  const welcome = link.received.find((message) => message.t === 'welcome');
  return { server: welcome!.server.key, challenge: welcome!.challenge };
}

const drain = (id: number): AdminMessage => ({ t: 'admin', id, request: { verb: 'drain', server: '3' } });

const refusals = ({ logger }: ClusterServer) => logger.lines.filter(({ message }) => message.includes('was rejected'));

it('a signed request is carried out once: not on the same connection, another one, or another server', {
  tags: 'guarantee',
}, async () => {
  const cluster = await Cluster.start();
  const leader = await cluster.leader();
  const link = await cluster.link(leader);
  const signed = await withProof(drain(link.nextId()), leader.adminToken, scopeOf(link));
  expect(await link.ask(signed)).toMatchObject({ t: 'adminAnswer', result: { drained: true } });

  const received = link.received.length;
  link.send(signed);
  expect(await link.next('error', { from: received })).toMatchObject(unauthorized);
  expect(await (await cluster.link(leader)).ask(signed)).toMatchObject(unauthorized);
  const standby = cluster.servers.find((server) => server !== leader)!;
  expect(await (await cluster.link(standby)).ask(signed)).toMatchObject(unauthorized);
});

it('a signature is bound to one request, server and connection', { tags: 'slow' }, async () => {
  const cluster = await Cluster.start();
  const leader = await cluster.leader();
  const link = await cluster.link(leader);
  const scope = scopeOf(link);
  const sign = (changes: Partial<ProofScope> = {}, token = leader.adminToken) =>
    withProof(drain(link.nextId()), token, { ...scope, ...changes });
  const signed = await sign();
  const changed = [
    { ...signed, request: { verb: 'drain' as const, server: '1' } },
    { ...signed, id: link.nextId() },
    await sign({ server: cluster.server(leader.rank === 1 ? 2 : 1).key }),
    await sign({ challenge: scope.challenge.split('').reverse().join('') }),
    await sign({}, 'another token'),
  ];
  for (const message of changed) expect(await link.ask(message)).toMatchObject(unauthorized);
  // A burst is logged as one line.
  expect(refusals(leader)).toHaveLength(1);
  expect(await link.ask(await sign())).toMatchObject({ t: 'adminAnswer' });
});

it("another server's token does not count as a failed attempt, however often lic tries it", {
  tags: 'slow',
}, async () => {
  const cluster = await Cluster.start();
  const [first, second] = cluster.servers as readonly [ClusterServer, ClusterServer];
  const link = await cluster.link(first);
  await expect(link.status(second.adminToken)).rejects.toThrow('UNAUTHORIZED');
  for (let times = 0; times < 12; times++) {
    const refusal = {
      ...unauthorized,
      message: expect.stringContaining(`admin.token file on ${second.name}`) as string,
    };
    expect(await link.admin(second.adminToken, { verb: 'time' })).toMatchObject(refusal);
  }
  expect(refusals(first)).toEqual([]);
  expect((await link.status(first.adminToken)).notices).toEqual([]);

  for (let times = 0; times < 12; times++) await link.admin('a guess', { verb: 'time' });
  expect((await link.status(first.adminToken)).notices).toEqual([expect.stringContaining('12 requests from')]);
});

it('a request with the secret itself is refused, even if it needs no role, and the secret is not repeated', async () => {
  const cluster = await Cluster.start();
  const leader = await cluster.leader();
  const link = await cluster.link(leader);
  const logged = (['debug', 'info', 'warn', 'error'] as const).map((level) => vi.spyOn(leader.logger, level));
  const token = leader.adminToken;
  const requests = [drain(1), { t: 'admin', id: 2, request: { verb: 'grants' } }, { t: 'status', id: 3 }];
  for (const request of requests) {
    link.sendText(JSON.stringify({ ...request, token }));
    expect(await link.answer(request.id)).toMatchObject({
      t: 'error',
      code: 'BAD_MESSAGE',
      message: expect.stringMatching(/never accepted as "token"\. Sign the request/),
    });
  }
  expect(JSON.stringify([link.received, logged.map(({ mock }) => mock.calls)])).not.toContain(token);
  expect(await link.ask(drain(4))).toMatchObject({
    ...unauthorized,
    message: expect.stringContaining('must be signed'),
  });
});

/** Adds an administrator whose secret is the name. */
async function add(leader: ClusterServer, link: ScriptedLink, name: string, role: AdminRole, forMs?: number) {
  const { publicKey: key } = await adminKeyOf(name);
  const request = { verb: 'adminAdd' as const, name, key, role, ...(forMs === undefined ? {} : { forMs }) };
  return link.admin(leader.adminToken, request);
}

/** The administrators' entries in the usage record. */
async function actsAt(cluster: Cluster, server: ClusterServer) {
  const usage = await (await cluster.link(server)).admin(server.adminToken, { verb: 'usage' });
  const { lines } = (usage as unknown as { readonly result: { readonly lines: readonly string[] } }).result;
  return lines.map((line) => JSON.parse(line) as { readonly kind: string }).filter(({ kind }) => kind === 'act');
}

it("an administrator's role applies and ends at all servers at once, and all actions are recorded", {
  tags: 'guarantee',
}, async () => {
  const cluster = await Cluster.start();
  const leader = await cluster.leader();
  const link = await cluster.link(leader);
  expect(await add(leader, link, 'ann', 'operator')).toMatchObject({ t: 'adminAnswer', result: { role: 'operator' } });
  await cluster.run(1_000);
  const standby = await cluster.link(cluster.servers.find((server) => server !== leader)!);
  const asAnn = (request: AdminMessage['request']) => standby.admin('ann', request);
  expect(await asAnn({ verb: 'drain', server: '3' })).toMatchObject({ t: 'adminAnswer', result: { drained: true } });
  expect(await standby.status('ann')).toMatchObject({ quorum: true });
  expect(await asAnn({ verb: 'adminRemove', name: 'ann' })).toMatchObject({
    ...unauthorized,
    message: 'ann has the role operator, and "adminRemove" needs admin.',
  });

  await cluster.run(1_000);
  const remove = { verb: 'adminRemove', name: 'ann' } as const;
  expect(await link.admin(leader.adminToken, remove)).toMatchObject({ t: 'adminAnswer' });
  expect(await asAnn({ verb: 'undrain', server: '3' })).toMatchObject(unauthorized);

  const own = `admin.token of ${leader.name}`;
  expect(await actsAt(cluster, leader)).toMatchObject([
    { by: own, verb: 'adminAdd', about: 'name: ann, role: operator' },
    { by: 'ann', verb: 'drain', about: 'server: 3' },
    { by: 'ann', verb: 'forbidden', about: 'request: adminRemove, role: operator, needed: admin' },
    { by: own, verb: 'adminRemove', about: 'name: ann' },
  ]);
});

it.each([
  [roleRefusalsVersion, [{ by: 'hal', verb: 'forbidden', about: 'request: drain, role: helpdesk, needed: operator' }]],
  [roleRefusalsVersion - 1, []],
])(
  'a loop of requests beyond a role leaves at most one record at ledger version %i',
  { tags: 'slow' },
  async (max, records) => {
    const cluster = await Cluster.make();
    for (const server of cluster.servers) {
      server.ledgerVersions = { min: 1, max };
      await cluster.during(server.start());
    }
    const leader = await cluster.leader();
    const link = await cluster.link(leader);
    await add(leader, link, 'hal', 'helpdesk');
    for (let times = 0; times < 5; times++)
      expect(await link.admin('hal', { verb: 'drain', server: '3' })).toMatchObject(unauthorized);
    await cluster.run(1_000);
    expect(await actsAt(cluster, leader)).toMatchObject([{ verb: 'adminAdd' }, ...records]);
  },
);

it('of two simultaneous names that differ only in case, one becomes an administrator', { tags: 'slow' }, async () => {
  const cluster = await Cluster.start();
  const leader = await cluster.leader();
  const link = await cluster.link(leader);
  const ids: number[] = [];
  for (const name of ['olga', 'Olga']) {
    const request = { verb: 'adminAdd', name, key: (await adminKeyOf(name)).publicKey, role: 'viewer' } as const;
    const id = link.nextId();
    link.send(await withProof({ t: 'admin', id, request }, leader.adminToken, scopeOf(link)));
    ids.push(id);
  }
  const answers = [];
  for (const id of ids) answers.push(await link.answer(id));
  expect(answers).toMatchObject([{ t: 'adminAnswer' }, { code: 'ADMIN_FAILED', details: { reason: 'NAME_IN_USE' } }]);
});

it('a role expires on time, even while the log is idle', { tags: 'slow' }, async () => {
  const cluster = await Cluster.start();
  const leader = await cluster.leader();
  const link = await cluster.link(leader);
  await add(leader, link, 'ann', 'viewer', 60_000);
  expect(await link.admin('ann', { verb: 'time' })).toMatchObject({ t: 'adminAnswer' });
  await cluster.run(61_000);
  expect(await link.admin('ann', { verb: 'time' })).toMatchObject(unauthorized);
  const listed = await link.admin(leader.adminToken, { verb: 'admins' });
  expect(listed).toMatchObject({ result: { administrators: [{ name: 'ann', hasEnded: true }] } });
});

describe('an administrative action without a quorum', () => {
  const soonMs = 10_000;
  const ask = async (cluster: Cluster, server: ClusterServer, verb: 'form' | 'recover') =>
    expect(await (await cluster.link(server)).admin(server.adminToken, { verb })).toMatchObject({ t: 'adminAnswer' });
  const done = expect.stringMatching(/Z$/) as string;

  it('is in the usage record once there is one: forming with two servers', { tags: 'slow' }, async () => {
    const cluster = await Cluster.make();
    for (const rank of [2, 3]) await cluster.during(cluster.server(rank).start());
    await cluster.run(2_000);
    await ask(cluster, cluster.server(3), 'form');
    await cluster.leader();
    // Only now is it known that all servers support administrators.
    await cluster.during(cluster.server(1).start());
    await cluster.run(3 * soonMs);
    const act = { verb: 'form', by: `admin.token of ${cluster.server(3).name}`, done };
    expect(await actsAt(cluster, cluster.server(2))).toMatchObject([act]);
  });

  it('is in the usage record once, also where the server stops before and after: recovering', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start();
    const survivor = cluster.server(1);
    for (const rank of [2, 3]) {
      cluster.server(rank).kill();
      cluster.server(rank).disk.wipe();
    }
    await cluster.run(soonMs);
    await ask(cluster, survivor, 'recover');
    // The recovery has begun.
    await cluster.run(200);
    survivor.kill();
    await cluster.during(survivor.start());
    for (let times = 0; times < 2; times++) {
      await cluster.leader();
      await cluster.run(soonMs);
      const act = { verb: 'recover', by: `admin.token of ${survivor.name}`, done };
      expect(await actsAt(cluster, survivor)).toMatchObject([act]);
      survivor.kill();
      await cluster.during(survivor.start());
    }
  });
});
