import { readFile, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { VendorKeys } from '@lic/core';
import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { expect, it } from 'vitest';
import { GrantWatch } from '../grant-watch.ts';
import { describePreviousRelease } from './previous-release.ts';
import { today, type Version } from './releases.ts';

const features = [{ name: 'compare', version: '12.0', count: 5 }];
/** How long a client looks for a server that it trusts, ms. */
const timeoutMs = 20_000;

const productOf = ({ library }: Version, triad: TriadUnderTest, user: string, vendorKey: VendorKeys) =>
  library.createClient({
    servers: triad.addresses('tcp'),
    transports: [library.tcp()],
    vendorKey,
    identity: { user, host: hostname() },
    controlWaitMs: timeoutMs,
  });

/** Rewrites the file of vendor keys that the configurations name, and restarts each server. */
async function teachServers(triad: TriadUnderTest, keys: readonly string[]): Promise<void> {
  await writeFile(join(triad.triadPath, 'vendor', 'vendor.pub'), keys.map((key) => `${key}\n`).join(''));
  for (const { rank } of triad.servers) {
    await triad.stopServer(rank);
    triad.startServer(rank);
    await triad.healthyLeader();
  }
}

/** The current license, signed again with another key. */
async function signAgain(triad: TriadUnderTest, key: string): Promise<string> {
  const {
    vendor,
    licensee,
    servers,
    features: licensed,
  } = JSON.parse(await readFile(join(triad.triadPath, 'license.json'), 'utf8'));
  const [terms, license] = [join(triad.directory, 'next.json'), join(triad.directory, 'next.lic')];
  await writeFile(terms, JSON.stringify({ vendor, licensee, servers, features: licensed }));
  expect(await runLic(['sign', terms, '-k', key, '-o', license])).toMatchObject({ code: 0 });
  return license;
}

describePreviousRelease((released) => {
  it('its products keep working while the vendor rotates the key as docs/sell/keys.md describes', {
    timeout: 180_000,
  }, async () => {
    await using triad = await TriadUnderTest.start(features, ['failback=sticky'], 'tcp');
    const old = triad.vendorKey;
    const made = await runLic(['keygen', '-o', join(triad.directory, 'next'), '--json']);
    const { key: next, privateKeyFile } = JSON.parse(made.stdout) as { key: string; privateKeyFile: string };
    const watch = new GrantWatch();

    // Products learn the new key first: one product is updated, and the product of the release is not.
    await using before = productOf(released(), triad, 'ann', old);
    await using updated = productOf(today, triad, 'ben', [old, next]);
    for (const product of [before, updated]) watch.add(await product.checkout('compare'));
    await teachServers(triad, [old, next]);
    await watch.allResumed();

    // All products are updated, and the vendor signs with the new key.
    await before.close();
    watch.losses.length = 0;
    const reload = await runLic(['reload', await signAgain(triad, privateKeyFile), '--dir', triad.triadPath]);
    expect(reload).toMatchObject({ code: 0 });
    await using late = productOf(released(), triad, 'cem', old);
    await expect(late.checkout('compare')).rejects.toMatchObject({ code: 'SERVER_NOT_TRUSTED' });

    // The old key is retired. The servers' logs begin with a license that it signed.
    await teachServers(triad, [next]);
    for (const version of [released(), today]) {
      await using product = productOf(version, triad, `dee-${version.name}`, next);
      expect(await product.checkout('compare')).toMatchObject({ holds: true });
    }
    expect(watch.grants[1]).toMatchObject({ holds: true });
    expect(watch.losses).toEqual([]);
    expect((await triad.status()).notices).toEqual([]);
    const verify = (...keys: readonly string[]) =>
      runLic(['report', 'verify', '--dir', triad.triadPath, '--vendor-key', keys.join('\n')]);
    expect(await verify(old, next)).toMatchObject({ code: 0 });
    expect(await verify(next)).toMatchObject({ code: 1, stdout: expect.stringContaining('LICENSE_NOT_VALID') });
  });
});
