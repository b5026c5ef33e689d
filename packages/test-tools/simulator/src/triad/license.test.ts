import { connectTo } from '@lic/client';
import { joinLicenses } from '@lic/core';
import { virtualEpochMs } from '@lic/runtime/internal/virtual';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { keyPair, signFor, vendor } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { more, reload } from './license.test.fixture.ts';

const hashOf = (server: ClusterServer): string | null => server.server.inspect().ledger.summary().licenseHash;

describe('a reload', () => {
  it('is verified by every reachable server, takes effect on all, and updates their files', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start();
    const license = await cluster.signLicense({ id: 'license-2', features: more });
    cluster.server(2).licenseFile = license;
    // Reloads the asked server's file, which is forwarded to the leader.
    expect(await reload(cluster, cluster.server(2))).toMatchObject({
      t: 'adminAnswer',
      result: { changed: true, verifiedBy: ['primary', 'secondary-1', 'secondary-2'] },
    });
    await cluster.run(200);
    expect(new Set(cluster.servers.map(hashOf)).size).toBe(1);
    for (const server of cluster.servers) expect(server.licenseFile).toBe(license);
    expect(await (await cluster.session(cluster.server(1))).checkout({ count: 5 })).toMatchObject({ t: 'granted' });
    expect(await reload(cluster, cluster.server(3), license)).toMatchObject({ result: { changed: false } });
  });

  it('is written later to a file that was temporarily inaccessible', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const third = cluster.server(3);
    const before = third.licenseFile;
    third.licenseFileError = 'EMFILE';
    const license = await cluster.signLicense({ id: 'license-2', features: more });
    expect(await reload(cluster, cluster.server(1), license)).toMatchObject({ t: 'adminAnswer' });
    await cluster.run(60_000);
    expect(third.licenseFile).toBe(before);
    third.licenseFileError = undefined;
    await cluster.until('the file to follow', () => third.licenseFile === license);
  });

  it('is written to a file on a full disk after a restart, when the log no longer has the former license', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ raft: { snapshotEntries: 3, keepEntries: 0 } });
    const [first, third] = [cluster.server(1), cluster.server(3)];
    const former = await cluster.signLicense({ id: 'license-2' });
    await reload(cluster, first, former);
    await cluster.until('the file to follow', () => third.licenseFile === former);
    third.licenseFileError = 'ENOSPC';
    const license = await cluster.signLicense({ id: 'license-3', features: more });
    await reload(cluster, first, license);
    const session = await cluster.session(first);
    for (let round = 0; round < 5; round++) await session.checkin((await session.hold()).id);
    await cluster.run(1_000);
    third.kill();
    await cluster.during(third.start());
    await cluster.run(1_000);
    expect(third.licenseFile).toBe(former);
    third.licenseFileError = undefined;
    await cluster.until('the file to follow', () => third.licenseFile === license);
  });

  it('that one server refuses is refused, naming server and reason, and changes nothing', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.make();
    // The third server's machine is not the one that the next license will name.
    const bound = await cluster.signLicense({ id: 'license-2', hostIds: { 3: 'another-machine' } });
    await cluster.startAll();
    const before = hashOf(cluster.server(1));
    await cluster.until('the license in force everywhere', () =>
      cluster.servers.every((one) => hashOf(one) === before),
    );
    expect(await reload(cluster, cluster.server(1), bound)).toMatchObject({
      t: 'error',
      code: 'LICENSE_REFUSED',
      message: expect.stringContaining('secondary-2'),
      details: { server: 'secondary-2', reason: 'HOST_ID_MISMATCH' },
    });
    expect(cluster.servers.map(hashOf)).toEqual([before, before, before]);
  });

  it('that the asked server itself refuses names that server, too', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const [first, second] = [cluster.server(1), cluster.server(2)];
    const tampered = (await cluster.signLicense({ id: 'license-2' })).replace('"count": 3', '"count": 99');
    expect(await reload(cluster, first, tampered)).toMatchObject({
      code: 'LICENSE_REFUSED',
      details: { server: 'primary', reason: 'LICENSE_SIGNATURE' },
    });
    expect(await reload(cluster, first, await signFor([], { id: 'trial' }))).toMatchObject({
      code: 'LICENSE_REFUSED',
      message: expect.stringContaining('lists no servers'),
    });
    second.licenseFile = 'not a license';
    expect(await reload(cluster, second)).toMatchObject({
      code: 'LICENSE_REFUSED',
      details: { server: 'secondary-1', reason: 'LICENSE_INVALID' },
    });
    second.licenseFile = null;
    expect(await reload(cluster, second)).toMatchObject({
      code: 'LICENSE_REFUSED',
      details: { server: 'secondary-1' },
    });
  });

  it('that names two other keys is refused: ONE_SERVER_AT_A_TIME', async () => {
    const cluster = await Cluster.start();
    const [second, third] = [(await keyPair(98)).publicKey, (await keyPair(99)).publicKey];
    const license = await cluster.signLicense({ id: 'license-2', keys: { 2: second, 3: third } });
    expect(await reload(cluster, cluster.server(1), license)).toMatchObject({
      t: 'error',
      code: 'ONE_SERVER_AT_A_TIME',
    });
  });

  it('from another vendor is refused in the current wording: OTHER_VENDOR', async () => {
    const cluster = await Cluster.start();
    const license = await cluster.signLicense({ id: 'license-2', vendor: 'other' });
    expect(await reload(cluster, cluster.server(1), license)).toMatchObject({
      details: { reason: 'OTHER_VENDOR' },
      message: 'This license is from a different vendor (active license: acme, this license: other).',
    });
  });

  it('evicts nobody where the pool shrinks: new checkouts are denied until it fits', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const leader = await cluster.leader();
    const session = await cluster.session(leader);
    const grants = [await session.hold(), await session.hold()];
    const one = [{ name: 'compare', version: '12.0', count: 1, leaseSeconds: 10 }];
    await reload(cluster, leader, await cluster.signLicense({ id: 'license-2', features: one }));
    expect(leader.server.inspect().ledger.pools()[0]).toMatchObject({ count: 1, inUse: 2, free: 0 });
    await session.checkin(grants[0]?.id ?? '');
    expect(await session.checkout()).toMatchObject({ t: 'denied', denial: { code: 'NO_SEATS' } });
    await session.checkin(grants[1]?.id ?? '');
    expect(await session.checkout()).toMatchObject({ t: 'granted' });
  });
});

describe('several license files', () => {
  const merge = [{ name: 'merge', version: '1.0', count: 2, leaseSeconds: 10 }];

  it('are active as one set, on all servers and in their files, and prove servers to clients', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start();
    const [one, two] = [
      await cluster.signLicense({ id: 'license-2', features: more }),
      await cluster.signLicense({ id: 'license-3', features: [...more, ...merge] }),
    ];
    const both = joinLicenses([one, two]);
    expect(await reload(cluster, cluster.server(1), both)).toMatchObject({ result: { changed: true } });
    await cluster.run(200);
    for (const server of cluster.servers) {
      expect(server.licenseFile).toBe(both);
      expect(server.server.inspect().ledger.pools()).toMatchObject([{ count: 10 }, { count: 2 }]);
    }
    expect(await reload(cluster, cluster.server(2), joinLicenses([two, one]))).toMatchObject({
      result: { changed: false },
    });
    const third = cluster.server(3);
    third.kill();
    await cluster.during(third.start());
    await cluster.run(1_000);
    expect(hashOf(third)).toBe(hashOf(cluster.server(1)));
    expect((await cluster.status(cluster.server(1))).notices).toEqual([]);
    const connecting = connectTo(third.address, {
      transports: [cluster.network.transport('client')],
      vendorKey: vendor.publicKey,
      runtime: cluster.world.runtime('client'),
    });
    (await cluster.during(connecting)).close();
  });

  it('that conflict are refused', async () => {
    const cluster = await Cluster.start();
    const [one, two] = [
      await cluster.signLicense({ id: 'license-2', features: more }),
      await cluster.signLicense({ id: 'license-3', keys: { 2: (await keyPair(98)).publicKey } }),
    ];
    expect(await reload(cluster, cluster.server(1), joinLicenses([one, two]))).toMatchObject({
      code: 'LICENSE_REFUSED',
      details: { reason: 'LICENSE_SET' },
    });
  });
});

it('a dry run of a reload says what would change and who holds it, and changes nothing', async () => {
  const cluster = await Cluster.start();
  const leader = await cluster.leader();
  await (await cluster.session(leader)).hold();
  const before = hashOf(leader);
  const features = [{ name: 'merge', version: '1.0', count: 2 }];
  const license = await cluster.signLicense({ id: 'license-2', features });
  const link = await cluster.link(cluster.server(2));
  expect(await link.admin(cluster.server(2).adminToken, { verb: 'reload', license, dryRun: true })).toMatchObject({
    t: 'adminAnswer',
    result: {
      changed: false,
      dryRun: true,
      added: ['license-2'],
      removed: ['license-1'],
      pools: [
        { feature: 'compare', before: 3, after: 0, inUse: 1, over: 1, ends: true },
        { feature: 'merge', before: 0, after: 2, inUse: 0, over: 0 },
      ],
      holders: [{ feature: 'compare', version: '12.0', count: 1 }],
    },
  });
  expect(hashOf(leader)).toBe(before);
});

it('says in the status and in the log of each server that a feature expires, and has expired', {
  tags: 'slow',
}, async () => {
  const cluster = await Cluster.start({
    features: [{ name: 'compare', version: '12.0', count: 3, expiresAt: '2026-01-01T00:01:00Z' }],
  });
  const isLogged = (text: string) =>
    cluster.servers.map(({ logger }) => logger.lines.filter(({ message }) => message.includes(text)).length);
  await cluster.run(15_000);
  const soon = 'These features expire within a day: compare 12.0 (3 seats until 2026-01-01 00:01 UTC)';
  expect((await cluster.status(cluster.server(2))).notices).toEqual([expect.stringContaining(soon)]);
  expect(isLogged(soon)).toEqual([1, 1, 1]);
  await cluster.run(70_000);
  const over = "can't be checked out: compare 12.0";
  expect((await cluster.status(cluster.server(2))).notices).toEqual([expect.stringContaining(over)]);
  expect(isLogged(over)).toEqual([1, 1, 1]);
});

describe('a license file', () => {
  it('that the log has never had changes nothing; status and log say so until it is loaded', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start();
    const second = cluster.server(2);
    const inForce = hashOf(cluster.server(1));
    const license = await cluster.signLicense({ id: 'license-2', features: more });
    second.kill();
    second.licenseFile = license;
    await cluster.during(second.start());
    await cluster.run(5_000);
    expect(hashOf(second)).toBe(inForce);
    expect(second.licenseFile).toBe(license);
    expect(
      second.logger.lines.filter(({ message }) => message.includes('does not match the active license')),
    ).toHaveLength(1);
    const notice = 'secondary-1: The license file on disk does not match the active license';
    expect((await cluster.status(cluster.server(1))).notices).toEqual([expect.stringContaining(notice)]);
    await reload(cluster, second);
    await cluster.run(6_000);
    expect((await cluster.status(cluster.server(1))).notices).toEqual([]);
    for (const server of cluster.servers) expect(server.licenseFile).toBe(license);
  });

  it('that is changed under a running server is reported within seconds', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    cluster.server(3).licenseFile = await cluster.signLicense({ id: 'license-2' });
    await cluster.run(6_000);
    expect((await cluster.status(cluster.server(1))).notices).toEqual([expect.stringMatching(/^secondary-2: /)]);
  });

  it('older than the log is updated when its server catches up', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const third = cluster.server(3);
    third.kill();
    const [next, last] = [
      await cluster.signLicense({ id: 'license-2' }),
      await cluster.signLicense({ id: 'license-3', features: more }),
    ];
    await reload(cluster, cluster.server(1), next);
    await reload(cluster, cluster.server(1), last);
    await cluster.during(third.start());
    await cluster.run(1_000);
    expect(third.licenseFile).toBe(last);
  });

  it('is not needed by a server whose log has the license, nor can a broken one stop it', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ raft: { snapshotEntries: 10, keepEntries: 2 } });
    const second = cluster.server(2);
    second.kill();
    second.licenseFile = 'not a license';
    await cluster.during(second.start());
    await cluster.run(6_000);
    expect(second.state).toBe('standby');
    expect(second.licenseFile).toBe('not a license');
    const session = await cluster.session(cluster.server(1));
    for (let turn = 0; turn < 20; turn++) await session.checkin((await session.hold()).id);
    // Now the license is in a snapshot only.
    second.kill();
    second.licenseFile = null;
    await cluster.during(second.start());
    await cluster.run(6_000);
    expect(second.state).toBe('standby');
    expect(hashOf(second)).toBe(hashOf(cluster.server(1)));
  });

  it('that is missing stops a first start, which leaves no files behind', async () => {
    const cluster = await Cluster.make({ servers: 1 });
    const only = cluster.server(1);
    const license = only.licenseFile;
    only.licenseFile = null;
    await expect(cluster.during(only.start())).rejects.toThrow('There is no license file');
    await cluster.during(only.stop());
    only.licenseFile = license;
    await cluster.startAll();
  });
});

describe('a server that was formed without --new', () => {
  it('denies with NOT_OPEN_YET and the time left until it has waited one longest hold', async () => {
    const cluster = await Cluster.start({ isNew: false, settings: { leaseMs: 10_000 } });
    const openedMs = cluster.world.nowMs;
    const leader = await cluster.leader();
    const session = await cluster.session(leader);
    const denied = await session.checkout();
    expect(denied).toMatchObject({ t: 'denied', denial: { code: 'NOT_OPEN_YET' } });
    expect('denial' in denied ? denied.denial.leftMs : 0).toBeGreaterThan(10_000);
    expect((await cluster.status(leader)).open).toBe(false);
    await cluster.run(10_500);
    expect(await session.checkout()).toMatchObject({ t: 'denied', denial: { code: 'NOT_OPEN_YET' } });
    await cluster.until('the opening', () => leader.server.inspect().ledger.summary().isOpen);
    expect(cluster.world.nowMs - openedMs).toBeGreaterThan(11_000);
    expect(cluster.world.nowMs - openedMs).toBeLessThan(11_300);
    expect(await session.checkout()).toMatchObject({ t: 'granted' });
  });

  it('continues the wait from the committed 5 s if the leader changes', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ isNew: false, failback: 'sticky', settings: { leaseMs: 10_000 } });
    await cluster.run(9_000);
    (await cluster.leader()).kill();
    const leader = await cluster.leader();
    await cluster.run(4_000);
    expect(leader.server.inspect().ledger.summary().isOpen).toBe(false);
    await cluster.until('the opening', () => leader.server.inspect().ledger.summary().isOpen, 3_000);
  });

  it('names the time of the continued wait, in a denial and in an explanation', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ isNew: false, failback: 'sticky', settings: { leaseMs: 10_000 } });
    await cluster.run(9_000);
    (await cluster.leader()).kill();
    const leader = await cluster.leader();
    await cluster.run(3_500);
    const [session, link] = [await cluster.session(leader), await cluster.link(leader)];
    const denied = await session.checkout();
    const deniedMs = cluster.world.nowMs;
    const request = { verb: 'explain', user: 'ann', host: 'pc', feature: 'compare', count: 1 } as const;
    const explained = await link.admin(leader.adminToken, request);
    await cluster.until('the opening', () => leader.server.inspect().ledger.summary().isOpen);

    const times = {
      message: expect.stringContaining('Checkouts open in about 3 s.'),
      leftMs: expect.closeTo(cluster.world.nowMs - deniedMs, -3),
      earliestMs: expect.closeTo(virtualEpochMs + cluster.world.nowMs, -3),
    };
    expect(denied).toMatchObject({ denial: times });
    expect(explained).toMatchObject({ result: times });
  });
});

it('accepts the newest license file on a server that has not applied the reload yet', { tags: 'slow' }, async () => {
  const cluster = await Cluster.start();
  const third = cluster.server(3);
  await cluster.run(500);
  cluster.network.partition([third.name], ['primary', 'secondary-1']);
  cluster.network.resetAll(third.name);
  await cluster.run(6_000);
  third.licenseFile = await cluster.signLicense({ id: 'license-2', features: more });
  expect(await reload(cluster, cluster.server(1), third.licenseFile)).toMatchObject({ result: { changed: true } });
  expect((await cluster.status(third)).notices).toEqual([]);
  third.kill();
  cluster.network.heal();
  await cluster.during(third.start());
  await cluster.run(6_000);
  expect(hashOf(third)).toBe(hashOf(cluster.server(1)));
  expect(third.logger.lines.filter(({ message }) => message.includes('license file'))).toEqual([]);
});
