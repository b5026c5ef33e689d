import { readFile } from 'node:fs/promises';
import { hostHere } from '@lic/client/node';
import { lic } from '@lic/server/src/testing/printed.ts';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { describeCountingOffices } from './each-release.ts';

describeCountingOffices((released, { version }) => {
  it("accepts the files of today's office, which takes over from its own, even if that has run out of ids", async () => {
    await using directory = await TemporaryDirectory.make();
    const at = (name: string): string => directory.at(name);
    const old = (...args: string[]) => runLic(args, {}, '', released().lic);
    const issue = (customer: string) => [
      'issue',
      customer,
      '--office',
      directory.path,
      '-k',
      at('vendor.key'),
      '-o',
      at('out.lic'),
      '--yes',
    ];
    await old('office', 'init', '--vendor', 'vendor', '--office', directory.path);
    await lic('keygen', '-o', directory.path);
    for (const name of ['first', 'second'])
      await lic('request', '--identity', at(name), '--address', 'tls://lic1:7411', '-o', at(`${name}.json`));
    await old(
      ...issue('acme'),
      '--request',
      at('first.json'),
      '--no-bind-hosts',
      '--product',
      'studio=5',
      '--for',
      '3y',
    );
    const addOn = (months: number) => ['--add', 'studio=2', '--for', `${months}m`];
    // Only 0.3.0 runs out of ids, because each of its files supersedes all earlier licenses.
    const runsOut = version === '0.3.0';
    const ownAddOns = runsOut ? 13 : 1;
    for (let months = 1; months <= ownAddOns; months++) await old(...issue('acme'), ...addOn(months));
    if (runsOut) expect((await old(...issue('acme'), ...addOn(14))).stderr).toContain('supersedes at most 100');

    for (const order of [['--rehost', at('second.json')], ['--renew', '1y'], addOn(14)])
      expect(await lic(...issue('acme'), ...order)).toMatchObject({ code: 0 });
    expect(await old('inspect', at('out.lic'), '--key', at('vendor.pub'))).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`${5 + 2 * (ownAddOns + 1)} seats until`) as string,
    });

    const { openLicense, fileLicenseStore } = released().library;
    const vendorKey = await readFile(at('vendor.pub'), 'utf8');
    const { hostId = '' } = await hostHere();
    for (const order of [
      ['--trial', '30d'],
      ['--host-id', hostId, '--for', '1y'],
    ]) {
      expect(await lic(...issue('ann'), '--product', 'studio=1', ...order)).toMatchObject({ code: 0 });
      await using seats = await openLicense({
        text: await readFile(at('out.lic')),
        vendorKey,
        store: fileLicenseStore(at('store')),
      });
      await seats.checkout('compare');
      await expect(seats.checkout('compare')).rejects.toMatchObject({ code: 'NO_SEATS' });
    }
  }, 600_000);
});
