import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ed25519Scheme, type LicenseFeature, parseLicense, signLicense } from '@lic/core';
import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { expect, it } from 'vitest';
import { GrantWatch } from '../grant-watch.ts';
import { describeEarlyReleases } from './each-release.ts';
import { today } from './releases.ts';
import { clientOf } from './seats.ts';

const compare = { name: 'compare', version: '12.0', count: 1 };

/** Signs a license for the triad's servers, by default with the vendor's key, and returns its path. */
async function sign(triad: TriadUnderTest, id: string, features: LicenseFeature[], key?: string): Promise<string> {
  const { vendor, licensee, servers } = parseLicense(await readFile(join(triad.triadPath, 'license.json'), 'utf8'));
  const privateKeyPem = key ?? (await readFile(join(triad.triadPath, 'vendor', 'vendor.key'), 'utf8'));
  const terms = { vendor, licensee, servers, features };
  const path = join(triad.directory, `${id}.lic`);
  await writeFile(path, await signLicense({ terms, privateKeyPem, id, issuedAt: '2026-01-01T00:00:00Z' }));
  return path;
}

async function load(triad: TriadUnderTest, id: string, features: LicenseFeature[], key?: string): Promise<void> {
  const path = await sign(triad, id, features, key);
  expect(await runLic(['reload', path, '--dir', triad.triadPath, '--yes'])).toMatchObject({ code: 0 });
}

describeEarlyReleases((released) => {
  it("as servers, which name no license: today's client follows their reloads", { timeout: 120_000 }, async () => {
    await using triad = await TriadUnderTest.start([compare], ['failback=sticky'], 'tls', {}, released().lic);
    await using client = clientOf(today, triad, 'tls', 'ann');
    const watch = new GrantWatch();
    watch.add(await client.checkout('compare'));

    const scan = { name: 'scan', version: '1.0', count: 5, metered: 'day' } as const;
    await load(triad, 'larger', [{ ...compare, count: 5 }]);
    watch.add(await client.checkout('compare', { count: 3 }));
    await load(triad, 'metered', [{ ...compare, count: 5 }, scan]);
    expect(await client.consume('scan', { count: 5 })).toMatchObject({ count: 5 });
    await load(triad, 'gold', [{ ...compare, count: 5, vendorData: 'gold' }]);
    const gold = await client.checkout('compare');
    expect(gold).toMatchObject({ vendorData: 'gold', licenseId: 'gold' });
    watch.add(gold);

    await load(triad, 'smaller', [compare]);
    triad.killServer(await triad.healthyLeader());
    await watch.allResumed();
    expect(watch.losses).toEqual([]);
    expect(watch.grants.map(({ holds }) => holds)).toEqual([true, true, true]);
  });

  it('as servers of a mixed triad: licenses are added once a new server is in control', {
    timeout: 120_000,
  }, async () => {
    await using triad = await TriadUnderTest.start([compare], ['failback=sticky'], 'tls', {}, released().lic);
    const lic = (...args: string[]) => runLic([...args, '--dir', triad.triadPath]);
    const later = await sign(triad, 'later', [{ ...compare, startsAt: '2099-01-01' }]);
    const tooOld = {
      code: 1,
      stderr: expect.stringContaining('Update all servers first. As a workaround'),
    };
    const refused = await lic('license', 'add', later);
    expect(refused, refused.stderr).toMatchObject(tooOld);
    expect(await lic('reload', later)).toMatchObject({ code: 2, stderr: expect.stringContaining('lic license add') });
    const first = join(triad.directory, 'first.lic');
    expect(await lic('license', 'get', '-o', first)).toMatchObject({ code: 0 });

    await triad.stopServer(3);
    triad.lic = today.lic;
    triad.startServer(3);
    await triad.healthyLeader();
    expect(await lic('license', 'add', later)).toMatchObject(tooOld);
    expect(await lic('transfer', '3')).toMatchObject({ code: 0 });
    await triad.healthyLeader();
    expect(await lic('license', 'add', later)).toMatchObject({ code: 0, stdout: expect.stringContaining('is added') });
    // An older server is asked first.
    expect(await lic('reload', first)).toMatchObject({ code: 0, stderr: expect.stringContaining('2099-01-01') });
  });

  it("as clients of today's servers, which load a self-signed license for a moment", { timeout: 120_000 }, async () => {
    await using triad = await TriadUnderTest.start([compare], ['failback=sticky'], 'tls');
    const own = await ed25519Scheme.generate();
    const clients = ['ann', 'ben', 'cem'].map((user) => clientOf(released(), triad, 'tls', user));
    await appendFile(join(triad.triadPath, 'vendor', 'vendor.pub'), `${own.publicKey}\n`);
    for (const { rank } of triad.servers) {
      await triad.stopServer(rank);
      triad.startServer(rank);
      await triad.healthyLeader();
    }
    for (const client of clients) await client.withLicense('compare', () => {});

    const features = ['compare', 'enterprise'].map((name) => ({ ...compare, name, count: 500 }));
    await load(triad, 'own', features, own.privateKeyPem);
    const results = await Promise.allSettled(clients.map((client, at) => client.checkout(features[at % 2]!.name)));
    expect(results).toMatchObject(clients.map(() => ({ reason: { code: 'SERVER_NOT_TRUSTED' } })));
    expect((await triad.status()).grants).toEqual([]);
    await Promise.all(clients.map((client) => client.close()));
  });
});
