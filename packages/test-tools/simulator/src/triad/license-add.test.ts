import type { AdminRequest } from '@lic/protocol';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { type Feature, keyPair, type LicenseChanges } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

const compare = { name: 'compare', version: '12.0', count: 3 };

async function start(log: 'own' | 'shared' = 'own') {
  const cluster = await Cluster.start({ features: [compare], log });
  const ask = async (request: AdminRequest, at?: ClusterServer) => {
    const server = at ?? (await cluster.leader());
    return (await cluster.link(server)).admin(server.adminToken, request);
  };
  const sign = (id: string, feature: Partial<Feature> = {}, changes: LicenseChanges = {}) =>
    cluster.signLicense({ id, features: [{ ...compare, ...feature }], ...changes });
  const add = (...texts: string[]) => ask({ verb: 'licenseAdd', license: texts.join('\n') });
  const inForce = async (): Promise<string[]> => {
    const answer = await ask({ verb: 'licenseFiles' });
    return answer.t === 'adminAnswer' ? (answer.result['files'] as { id: string }[]).map(({ id }) => id) : [];
  };
  return { cluster, ask, sign, add, inForce };
}

describe.each(['own', 'shared'] as const)('with the %s log', (log) => {
  it('administrators who add simultaneously through different servers lose nothing', { tags: 'slow' }, async () => {
    const { cluster, sign, inForce } = await start(log);
    const administrators = [];
    for (const server of cluster.servers)
      administrators.push({
        token: server.adminToken,
        link: await cluster.link(server),
        license: await sign(server.name),
      });
    for (const { link, token, license } of administrators) await link.sendAdmin(token, { verb: 'licenseAdd', license });
    const answers = [];
    for (const { link } of administrators) answers.push(await link.answer(1));
    expect(answers).toMatchObject(answers.map(() => ({ result: { changed: true } })));
    expect((await inForce()).sort()).toEqual(['license-1', 'primary', 'secondary-1', 'secondary-2']);
  });
});

it('a leader that has lost control and regained it does not propose the set that it read before', {
  tags: 'slow',
}, async () => {
  const { cluster, ask, sign, inForce } = await start();
  const [first, second] = [cluster.server(1), cluster.server(2)];
  const slow = await sign('slow');
  const link = await cluster.link(first);
  // The third server's answer to the license check is delayed.
  cluster.network.partition([first.name], [cluster.server(3).name]);
  const id = await link.sendAdmin(first.adminToken, { verb: 'licenseAdd', license: slow });
  await cluster.run(50);
  await ask({ verb: 'transfer', to: '2' }, first);
  await ask({ verb: 'licenseAdd', license: await sign('quick') }, second);
  await ask({ verb: 'transfer', to: '1' }, second);
  cluster.network.heal();
  expect(await link.answer(id)).toMatchObject({ code: 'NOT_IN_CONTROL' });
  await ask({ verb: 'licenseAdd', license: slow });
  expect(await inForce()).toEqual(['license-1', 'quick', 'slow']);
});

it('a loss needs a confirmation, which is valid only for the previewed change', async () => {
  const { ask, sign, add, inForce } = await start();
  const license = await sign('less', { count: 1 }, { supersedes: ['license-1'] });
  expect(await add(license)).toMatchObject({
    message: expect.stringContaining('"compare" 12.0 has 1 seat instead of 3 from now on'),
    details: { reason: 'NOT_CONFIRMED', consequence: expect.stringMatching(/^With this change, .* instead of 3/) },
  });
  const previewed = async (verb: 'licenseAdd' | 'reload') => {
    const answer = await ask({ verb, license, dryRun: true });
    return { verb, license, changeId: answer.t === 'adminAnswer' ? String(answer.result['changeId']) : '' };
  };
  const outdated = [await previewed('licenseAdd'), await previewed('reload')];
  await add(await sign('more'));
  for (const request of outdated) expect(await ask(request)).toMatchObject({ details: { reason: 'LICENSES_CHANGED' } });
  expect(await ask(await previewed('licenseAdd'))).toMatchObject({
    result: { changed: true, replaced: ['license-1'] },
  });
  expect(await inForce()).toEqual(['less', 'more']);
});

it('superseded and expired files are not added, and the last license is not removed', { tags: 'slow' }, async () => {
  const { ask, sign, add, inForce } = await start();
  const [first, second] = [await sign('license-1'), await sign('second', {}, { supersedes: ['license-1'] })];
  await add(second);
  await add(await sign('third', {}, { supersedes: ['second'] }));
  expect(await add(first, second)).toMatchObject({
    message:
      'There is nothing to add. License license-1 is superseded by second. License second is superseded by third.',
    result: { changed: false },
  });
  const ended = await sign('ended', { expiresAt: '2001-01-01' });
  expect(await add(ended)).toMatchObject({ code: 'LICENSE_REFUSED', details: { reason: 'LICENSE_ENDED' } });
  const remove = (id: string) => ask({ verb: 'licenseRemove', ids: [id], yes: true });
  expect(await remove('third')).toMatchObject({ details: { reason: 'LAST_LICENSE' } });
  expect(await remove('first')).toMatchObject({ details: { reason: 'UNKNOWN_LICENSE' } });
  expect(await add(...Array.from({ length: 33 }, () => ended))).toMatchObject({ details: { reason: 'LICENSE_SET' } });

  await ask({ verb: 'reload', license: [first, second, ended, await sign('other')].join('') });
  await remove('second');
  expect(await inForce()).toEqual(['ended', 'other']);
  await add(await sign('new'));
  expect(await inForce()).toEqual(['other', 'new']);
});

it('a rehost is added in place of the licenses that it supersedes, one server at a time', {
  tags: 'slow',
}, async () => {
  const { sign, add, inForce } = await start();
  const keys = { 2: (await keyPair(72)).publicKey, 3: (await keyPair(73)).publicKey };
  const supersedes = ['license-1'];
  expect(await add(await sign('both', {}, { keys, supersedes }))).toMatchObject({ code: 'ONE_SERVER_AT_A_TIME' });
  expect(await add(await sign('beside', {}, { keys: { 3: keys[3] } }))).toMatchObject({
    details: { reason: 'LICENSE_SET' },
  });
  const others = { ...keys, 1: (await keyPair(71)).publicKey };
  expect(await add(await sign('foreign', {}, { keys: others }))).toMatchObject({
    message: expect.stringMatching(
      /^License foreign \(issued to .*\) lists none of the servers in the active licenses\.$/,
    ),
    details: { reason: 'LICENSE_SET' },
  });
  await add(await sign('license-1'), await sign('rehost', {}, { keys: { 3: keys[3] }, supersedes }));
  expect(await inForce()).toEqual(['rehost']);
});

it('a license of a retired vendor key stays active beside new ones, and none is added', {
  tags: 'slow',
}, async () => {
  const { cluster, ask, sign, add, inForce } = await start();
  const signedBy = await keyPair(99);
  for (const server of cluster.servers) {
    server.kill();
    server.vendorKey = signedBy.publicKey;
  }
  await cluster.startAll();
  expect(await add(await sign('old key'))).toMatchObject({ details: { reason: 'LICENSE_SIGNATURE' } });
  expect(await add(await sign('new key', {}, { signedBy }))).toMatchObject({
    message: expect.stringContaining('signed with a retired vendor key'),
    result: { changed: true },
  });
  expect(await inForce()).toEqual(['license-1', 'new key']);
  await ask({ verb: 'licenseRemove', ids: ['license-1'], yes: true });
  await cluster.run(10_000);
  // The servers have replaced their files, which they could no longer verify.
  expect((await cluster.status(await cluster.leader())).notices).toEqual([]);
});
