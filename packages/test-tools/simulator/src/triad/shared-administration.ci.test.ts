import { adminKeyOf } from '@lic/core/internal';
import { acknowledgementsVersion } from '@lic/core/internal/ledger';
import type { AdminRequest } from '@lic/protocol';
import { describeActions, verbResults } from '@lic/protocol/internal/api';
import { expect, it } from 'vitest';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';

const compare = { name: 'compare', version: '12.0', count: 1, leaseSeconds: 3_600 };
const lapsed = { name: 'cad', version: '1.0', count: 2, expiresAt: '2025-12-30' };
const features = [compare, lapsed];
const acknowledge = { verb: 'acknowledge', notice: 'FEATURE_ENDED' } as const;

async function triad(options: ClusterOptions = {}, prepare = (_cluster: Cluster) => {}) {
  const cluster = await Cluster.make({ features, ...options });
  prepare(cluster);
  await cluster.startAll();
  const ask = async (request: AdminRequest, secret?: string) => {
    const leader = await cluster.leader();
    return (await cluster.link(leader)).admin(secret ?? leader.adminToken, request);
  };
  const find = async (code: string) =>
    (await cluster.status(await cluster.leader())).noticeDetails.find((one) => one.code === code);
  const actions = async () => {
    const answer = await ask({ verb: 'usage' });
    const records = verbResults.usage.parse('result' in answer && answer.result).lines.map((line) => JSON.parse(line));
    return [...describeActions(records.filter(({ kind }) => kind === 'act'))].map(({ text }) => text);
  };
  return { cluster, ask, find, actions };
}

it('an operator acknowledges a notice for everybody, through a failover and a loss of power', async () => {
  const { cluster, ask, find, actions } = await triad();
  for (const role of ['viewer', 'operator'] as const)
    await ask({ verb: 'adminAdd', name: role, role, key: (await adminKeyOf(role)).publicKey });
  expect(await ask(acknowledge, 'viewer')).toMatchObject({ code: 'UNAUTHORIZED' });
  await ask({ ...acknowledge, note: 'cancelled' }, 'operator');

  (await cluster.leader()).kill();
  const link = await cluster.link(await cluster.leader());
  const forEverybody = (await link.status()).noticeDetails.find(({ code }) => code === 'FEATURE_ENDED');
  expect(forEverybody?.acknowledged).toEqual({ at: expect.any(String) });
  for (const server of cluster.servers) if (server.state !== 'down') server.kill();
  await cluster.startAll();
  expect((await find('FEATURE_ENDED'))?.acknowledged).toMatchObject({ by: 'operator', note: 'cancelled' });

  await ask({ ...acknowledge, undo: true });
  expect(await find('FEATURE_ENDED')).not.toHaveProperty('acknowledged');
  expect((await actions()).slice(2)).toEqual([
    expect.stringMatching(/^tried to run .* \(refused: FORBIDDEN\)$/),
    expect.stringMatching(/^acknowledged the notice "These features have expired.*cad 1\.0.*": "cancelled"$/),
    expect.stringMatching(/^withdrew the acknowledgement of the notice "These features/),
  ]);
});

it('a notice counts again if another feature joins it, although its id stays', async () => {
  const { cluster, ask, find } = await triad();
  await ask(acknowledge);
  const before = await find('FEATURE_ENDED');
  await ask({
    verb: 'reload',
    license: await cluster.signLicense({ features: [...features, { ...lapsed, name: 'cam' }] }),
  });
  const after = await find('FEATURE_ENDED');
  expect([before?.acknowledged !== undefined, after?.id, after?.acknowledged]).toEqual([true, before?.id, undefined]);
});

it('an acknowledgement is forgotten once its cause is gone', async () => {
  const timing = { roundMs: 1_000, electionTimeoutMinMs: 5_000, electionTimeoutMaxMs: 10_000 };
  const { cluster, ask, find } = await triad({ timing });
  await ask(acknowledge);
  cluster.server(3).kill();
  await ask({ verb: 'acknowledge', notice: 'SERVER_LOST' });
  expect(await find('SERVER_LOST')).toHaveProperty('acknowledged');
  await cluster.startAll();
  await cluster.run(90_000);
  cluster.server(3).kill();
  expect(await find('SERVER_LOST')).not.toHaveProperty('acknowledged');
  expect(await find('FEATURE_ENDED')).toHaveProperty('acknowledged');
});

it('says why a notice cannot be acknowledged, and records the refusal', async () => {
  const older = await triad({}, ({ servers }) => {
    servers[2]!.ledgerVersions = { min: 1, max: acknowledgementsVersion - 1 };
  });
  expect(await older.ask(acknowledge)).toMatchObject({
    message: expect.stringContaining('Update all servers first'),
    details: { reason: 'LEDGER_VERSION' },
  });
  const { ask, actions } = await triad({ servers: 1 });
  expect(await ask({ ...acknowledge, notice: 'NO_TLS' })).toMatchObject({ details: { reason: 'UNKNOWN_NOTICE' } });
  expect(await actions()).toEqual(['tried to acknowledge the notice NO_TLS (refused: UNKNOWN_NOTICE)']);
});

it('a code that several notices have is refused with their ids', async () => {
  const { ask } = await triad({
    servers: 1,
    features: [...features, { ...lapsed, name: 'old', expiresAt: '2025-01-01' }],
  });
  const refusal = await ask(acknowledge);
  expect(refusal).toMatchObject({ details: { reason: 'NOTICE_AMBIGUOUS' } });
  const [, id = ''] = /"(FEATURE_ENDED\/ended.*?)"/.exec('message' in refusal ? refusal.message : '') ?? [];
  expect(await ask({ ...acknowledge, notice: id })).toMatchObject({ result: { id, acknowledged: true } });
});

it("a policy's preview names the prices that change", async () => {
  const { ask } = await triad({ servers: 1 });
  const priced = (amount: number) =>
    `policy: 1\nprices: { currency: EUR, features: { cad: { perYear: ${amount} } } }\n`;
  await ask({ verb: 'policyApply', text: priced(100) });
  const prices = { added: ['cad: price 120 EUR per year'], removed: ['cad: price 100 EUR per year'] };
  expect(await ask({ verb: 'policyCheck', text: priced(120) })).toMatchObject({ result: { prices } });
});

it('failovers are known to a server that has restarted, also when it is the only witness left', async () => {
  const { cluster } = await triad({ failback: 'sticky' });
  const first = await cluster.leader();
  expect(await cluster.status(first)).not.toHaveProperty('controlChanges');
  first.kill();
  const second = await cluster.leader();
  await cluster.startAll();
  await cluster.run(2_000);
  for (const server of cluster.servers) if (server !== first) server.kill();
  const { controlChanges } = await cluster.status(first);
  expect(controlChanges).toMatchObject([{ server: second.name, reason: 'failover', from: first.name }]);
});

it('of two policies that were edited from the same revision and arrive together, one is applied', async () => {
  const { cluster, ask, actions } = await triad();
  const leader = await cluster.leader();
  const link = await cluster.link(leader);
  const requests = ['ann', 'bob'].map(
    (user) => ({ verb: 'policyApply', text: `policy: 1\ngroups:\n  design: [${user}]\n`, ifRevision: 'none' }) as const,
  );
  for (const request of requests) await link.sendAdmin(leader.adminToken, request);
  const answers = [await link.answer(1), await link.answer(2)];
  const winner = answers.findIndex(({ t }) => t === 'adminAnswer');
  expect(answers[1 - winner]).toMatchObject({ code: 'ADMIN_FAILED', details: { reason: 'POLICY_CHANGED' } });
  expect(await ask({ verb: 'policyShow' })).toMatchObject({ result: { text: requests[winner]?.text } });
  expect((await actions()).filter((text) => text.endsWith('(refused: POLICY_CHANGED)'))).toHaveLength(1);
  expect(await ask(requests[winner]!), 'a repeat overwrites nothing').toMatchObject({ t: 'adminAnswer' });
});
