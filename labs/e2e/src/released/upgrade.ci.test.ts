import { readFile, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import type { Client } from '@lic/client';
import { ledgerVersions } from '@lic/core/internal/ledger';
import { hourMs } from '@lic/runtime/internal/durations';
import { previousRelease } from '@lic/support/releases';
import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { GrantWatch } from '../grant-watch.ts';
import { Load } from '../load.ts';
import { describePreviousRelease } from './previous-release.ts';
import { today, type Version } from './releases.ts';
import { restartAs } from './rolling-upgrade.ts';
import { clientOf, features } from './seats.ts';

/** How long one operation has its seat, ms. */
const holdMs = 20;
const timeoutMs = 60_000;

/** Two clients of each version; each holds a seat. */
async function connectClients(triad: TriadUnderTest, versions: readonly Version[]) {
  const clients: readonly Client[] = versions.flatMap((version) =>
    ['ann', 'ben'].map((user) => clientOf(version, triad, 'tcp', `${user}-${version.name}`)),
  );
  const watch = new GrantWatch();
  for (const client of clients) watch.add(await client.checkout('compare'));
  return { clients, watch, held: watch.grants.map(({ id }) => id).sort() };
}

async function heldIn(triad: TriadUnderTest): Promise<readonly string[]> {
  const { grants } = await triad.status();
  return grants
    .filter(({ feature, state }) => feature === 'compare' && state === 'active')
    .map(({ id }) => id)
    .sort();
}

/** All grants, without their relays, which may change in a restart. */
async function grantsOf(triad: TriadUnderTest): Promise<readonly object[]> {
  return (await triad.status()).grants.map(({ relayedBy: _relayedBy, ...grant }) => grant);
}

/** The ledger version upgrades that the servers have logged. */
async function raisesIn({ servers }: TriadUnderTest): Promise<readonly number[]> {
  const logs = await Promise.all(servers.map(({ config }) => readFile(join(dirname(config), 'server.log'), 'utf8')));
  const lines = logs.flatMap((log) => log.split('\n')).filter((line) => line.includes('upgraded the ledger version'));
  return lines.map((line) => (JSON.parse(line) as { readonly ledgerVersion: number }).ledgerVersion);
}

describePreviousRelease((released) => {
  it('is upgraded server by server, with one rollback, while clients of both versions work', {
    tags: 'long',
    timeout: 120_000,
  }, async () => {
    await using triad = await TriadUnderTest.start(features, ['failback=sticky'], 'tcp', {}, released().lic);
    const { clients, watch, held } = await connectClients(triad, [released(), today]);
    // All clients share one seat, so that any double grant shows.
    const load = new Load(clients, { holdMs, checkout: { wait: timeoutMs } });
    const steps: readonly (readonly [rank: number, version: Version])[] = [
      [1, today],
      [2, today],
      [2, released()],
      [2, today],
      [3, today],
    ];
    for (const [rank, version] of steps) {
      expect(await raisesIn(triad), 'the rules stay those that all servers know').toEqual([]);
      await restartAs(triad, rank, version);
      await load.completes(clients.length);
      expect(await heldIn(triad)).toEqual(held);
      // The state hash covers the usage record, so servers of both versions must record this action alike.
      expect(await runLic(['undrain', 'primary', '--dir', triad.triadPath])).toMatchObject({ code: 0 });
    }
    if (ledgerVersions.max > previousRelease.ledgerVersion) {
      await until('the rules of today are in force', async () =>
        (await raisesIn(triad)).includes(ledgerVersions.max) ? true : undefined,
      );
      await load.completes(clients.length);
    }
    await load.stop();
    expect([watch.losses, load.errors, load.denials, load.atOnceMax]).toEqual([[], [], [], 1]);
    await Promise.all(clients.map((client) => client.close()));
    expect(await triad.agreed()).toMatchObject({ sessions: 0, grants: [] });
  });

  it('leaves stored data that the current version reads completely', { tags: 'long', timeout: 90_000 }, async () => {
    const settings = ['failback=sticky', 'snapshotEntries=20'];
    await using triad = await TriadUnderTest.start(features, settings, 'tcp', {}, released().lic);
    const ask = async (...args: readonly string[]): Promise<unknown> => {
      const { code, stdout, stderr } = await runLic([...args, '--json', '--dir', triad.triadPath]);
      expect(code, `lic ${args.join(' ')}: ${stdout}${stderr}`).toBe(0);
      return JSON.parse(stdout);
    };
    const { clients, watch, held } = await connectClients(triad, [released(), today]);
    const [ann, ben] = clients as [Client, Client];
    for (let times = 0; times < 20; times++) await ben.withLicense('merge', async () => {});
    const file = join(triad.directory, 'laptop', 'compare.borrow');
    await ann.borrow('compare', { store: released().library.fileBorrowStore(file), for: hourMs });
    const policyPath = join(triad.directory, 'policy.yaml');
    await writeFile(policyPath, 'policy: 1\nfeatures:\n  merge:\n    exclude:\n      - { user: eve }\n');
    await ask('policy', 'apply', policyPath);
    const policy = async () => ({ ...((await ask('policy', 'show')) as object), message: 'worded by each release' });
    const before = { policy: await policy(), grants: await grantsOf(triad) };
    const { last } = (await ask('report', 'verify')) as {
      readonly last: { readonly record: number; readonly hash: string };
    };

    watch.forgetResumes();
    await triad.cutPower();
    triad.lic = today.lic;
    await triad.startAll();
    await watch.allResumed();
    expect(await heldIn(triad)).toEqual(held);
    expect({ policy: await policy(), grants: await grantsOf(triad) }).toMatchObject(before);
    expect(await ask('report', 'verify', '--known', `${last.record}:${last.hash}`)).toMatchObject({
      holds: true,
      first: { record: 1 },
    });
    const store = today.library.fileBorrowStore(file);
    const { vendorKey } = triad;
    await (await today.library.openBorrow({ store, vendorKey, host: hostname() })).close();
    await using returning = clientOf(today, triad, 'tcp', 'ann');
    await returning.returnBorrow(store);
    await Promise.all(clients.map((client) => client.close()));
    expect(await triad.agreed()).toMatchObject({ grants: [], degraded: false });
  });
});
