import { joinLicenses } from '@lic/core';
import { licenseLimits } from '@lic/core/internal';
import { commandBytesMax } from '@lic/interfaces';
import { protocolLimits } from '@lic/protocol/internal';
import { describe, expect, it } from 'vitest';
import { borrowStore } from '../cluster/borrow-store.ts';
import { Cluster } from '../cluster/cluster.ts';
import { more, reload } from './license.test.fixture.ts';

describe('licenses with the maximum number of features', () => {
  const count = licenseLimits.featuresMax;
  const features = Array.from({ length: count }, (_, at) => ({
    name: `feature-${at + 1}`,
    version: '12.0',
    count: 25,
    expiresAt: '2029-12-31',
  }));
  const last = { feature: `feature-${count}` };

  it('are loaded from one file through a standby, are active on all and are reported', async () => {
    const cluster = await Cluster.start();
    const license = await cluster.signLicense({ id: 'license-2', features });
    expect(await reload(cluster, cluster.server(2), license)).toMatchObject({ result: { changed: true } });
    await cluster.run(200);
    for (const server of cluster.servers) expect(server.licenseFile).toBe(license);
    expect(await (await cluster.session(cluster.server(1))).checkout(last)).toMatchObject({ t: 'granted' });
    for (const server of cluster.servers) {
      const report = await cluster.status(server);
      expect(report).toMatchObject({ stale: false, pools: { length: count } });
      expect(report.pools.at(-1)).toMatchObject({ ...last, inUse: 1 });
    }
    // A client reads the license that comes with the welcome.
    const client = cluster.client();
    expect(await cluster.during(client.checkout('feature-1'))).toMatchObject({ feature: 'feature-1' });
  });

  it('fit a file with dates and borrowing for each of 5 000', async () => {
    const cluster = await Cluster.start();
    const terms = { startsAt: '2020-01-01', graceDays: 14, overdraft: 2, lingerSeconds: 60 };
    const borrow = { longestSeconds: 604_800, countMax: 10 };
    const ordinary = features.slice(0, 5000).map((feature) => ({ ...feature, ...terms, borrow }));
    const license = await cluster.signLicense({ id: 'license-2', features: ordinary });
    expect(await reload(cluster, cluster.server(2), license)).toMatchObject({ result: { changed: true } });
    const client = cluster.client();
    expect(await cluster.during(client.checkout('feature-5000'))).toMatchObject({ feature: 'feature-5000' });
    const store = borrowStore();
    await cluster.during(client.borrow('feature-4999', { store, for: 3_600_000 }));
    expect(store.text?.length).toBeGreaterThan(protocolLimits.messageBytesMax);
    await cluster.during(client.presentBorrow(store));
    await cluster.during(client.returnBorrow(store));
    expect(store.text).toBeUndefined();
  });

  it('are loaded from several files', async () => {
    const cluster = await Cluster.start();
    const parts = [0, 1, 2, 3].map((part) => features.slice((part * count) / 4, ((part + 1) * count) / 4));
    const licenses = await Promise.all(
      parts.map((some, at) => cluster.signLicense({ id: `part-${at}`, features: some })),
    );
    expect(await reload(cluster, cluster.server(1), joinLicenses(licenses))).toMatchObject({ t: 'adminAnswer' });
    expect(await (await cluster.session(cluster.server(1))).checkout(last)).toMatchObject({ t: 'granted' });
  });

  it('are refused if too long for the log, with the limit in the error', async () => {
    const cluster = await Cluster.start();
    const license = await cluster.signLicense({ id: 'license-2', features: more });
    // JSON escapes each line end, which adds a character.
    const long = license + '\n'.repeat(commandBytesMax / 2);
    expect(await reload(cluster, cluster.server(1), long)).toMatchObject({
      t: 'error',
      message: expect.stringContaining(`the limit is ${commandBytesMax}`),
      details: { reason: 'REJECTED' },
    });
    const longer = license + ' '.repeat(licenseLimits.textBytesMax);
    expect(await reload(cluster, cluster.server(1), longer)).toMatchObject({
      code: 'LICENSE_REFUSED',
      message: expect.stringContaining(`at most ${licenseLimits.textBytesMax} bytes`),
    });
  });

  it('wait until all servers know them', async () => {
    const cluster = await Cluster.make();
    for (const server of cluster.servers) server.ledgerVersions = { min: 1, max: 2 };
    await cluster.startAll();
    const license = await cluster.signLicense({ id: 'license-2', features });
    expect(await reload(cluster, await cluster.leader(), license)).toMatchObject({
      t: 'error',
      details: { reason: 'LEDGER_VERSION' },
    });
  });
});
