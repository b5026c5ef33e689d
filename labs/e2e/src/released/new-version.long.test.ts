import { readFile, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { parseLicense, signLicense } from '@lic/core';
import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect, it, onTestFinished, vi } from 'vitest';
import { GrantWatch } from '../grant-watch.ts';
import { describeExactVersionReleases } from './each-release.ts';
import { today } from './releases.ts';
import { clientOf } from './seats.ts';

const [hourMs, dayMs] = [3_600_000, 86_400_000];
const compare = { name: 'compare', count: 3, graceDays: 14, borrow: { longestSeconds: 86_400, countMax: 1 } };

/** Loads version 13.0 in place of the triad's license, which must need no confirmation. */
async function update({ triadPath, directory }: TriadUnderTest): Promise<void> {
  const { id, vendor, licensee, servers, issuedAt } = parseLicense(
    await readFile(join(triadPath, 'license.json'), 'utf8'),
  );
  const privateKeyPem = await readFile(join(triadPath, 'vendor', 'vendor.key'), 'utf8');
  const features = [{ ...compare, version: '13.0', expiresAt: '2999-12-31' }];
  const terms = { vendor, licensee, servers, features, supersedes: [id] };
  const path = join(directory, 'update.lic');
  await writeFile(path, await signLicense({ terms, privateKeyPem, id: 'update', issuedAt }));
  expect(await runLic(['license', 'add', path, '--dir', triadPath])).toMatchObject({ code: 0 });
}

describeExactVersionReleases((released) => {
  it('keeps its seat under a new version until two days after the old grace period', { timeout: 180_000 }, async () => {
    const { now } = Date;
    const expiryMs = now() + 10 * dayMs;
    const features = [{ ...compare, version: '12.0', expiresAt: new Date(expiryMs).toISOString() }];
    await using triad = await TriadUnderTest.start(features, ['failback=sticky'], 'tcp');
    await using oldClient = clientOf(released(), triad, 'tcp', 'ann');
    await using newClient = clientOf(today, triad, 'tcp', 'ben');
    const [oldSeat, newSeat] = [await oldClient.checkout('compare'), await newClient.checkout('compare')];
    const { library } = released();
    const store = library.fileBorrowStore(join(triad.directory, 'compare.borrow'));
    await oldClient.borrow('compare', { store, for: hourMs });
    const watch = new GrantWatch();
    for (const seat of [oldSeat, newSeat]) watch.add(seat);

    await update(triad);
    await watch.resumeAfter(async () => triad.killServer(await triad.healthyLeader()));
    await expect(oldClient.checkout('compare')).rejects.toMatchObject({ code: 'NO_SEATS', denial: { inUse: 3 } });
    {
      await using open = await library.openBorrow({ store, vendorKey: triad.vendorKey, host: hostname() });
      expect(open).toMatchObject({ holds: true, borrow: { version: '12.0' } });
    }
    await oldClient.returnBorrow(store);

    const clock = vi.spyOn(Date, 'now');
    onTestFinished(() => clock.mockRestore());
    /** Sets the clocks of the products. A checkout makes each notice that, and shows that it gets the new version. */
    const setClocks = async (toMs: number): Promise<void> => {
      const aheadMs = toMs - now();
      clock.mockImplementation(() => now() + aheadMs);
      for (const client of [oldClient, newClient])
        expect(await client.withLicense('compare', ({ version }) => version)).toBe('13.0');
    };
    const endMs = expiryMs + (compare.graceDays + 2) * dayMs;
    await setClocks(endMs - hourMs);
    await until('both seats are held', async () => (oldSeat.holds && newSeat.holds) || undefined);
    await setClocks(endMs);
    await until('only the new client holds', async () => (oldSeat.state === 'ended' && newSeat.holds) || undefined);
    expect(watch.losses).toContain(`${oldSeat.id} ended: removed`);
  });
});
