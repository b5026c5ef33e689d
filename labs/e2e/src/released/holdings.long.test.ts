import { readFile } from 'node:fs/promises';
import { lic } from '@lic/server/src/testing/printed.ts';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { describeUniformOffice } from './each-release.ts';

describeUniformOffice((released) => {
  const old = (...args: string[]) => runLic(args, {}, '', released().lic);

  it("continues holdings that today's office has recorded, and brings no cancelled seats back", async () => {
    await using directory = await TemporaryDirectory.make();
    const office = ['--office', directory.path];
    const issue = ['issue', 'ann', ...office, '-k', directory.at('vendor.key'), '--yes'];
    await old('office', 'init', '--vendor', 'vendor', ...office);
    await lic('keygen', '-o', directory.path);
    const seats = ['--host-id', `host:m${'1'.repeat(16)}`, '--product', 'compare=5', '--for', 'permanent'];
    await lic(...issue, ...seats, '--maintenance', '2097-12-31');
    await lic(...issue, '--add', 'compare=1', '--maintenance', '2098-12-31');
    expect(await old(...issue, '--add', 'compare=2')).toMatchObject({ code: 0 });
    expect((await lic('customers', ...office)).stdout).toContain('compare=8 permanently; maintenance until 2098-12-31');
    await lic(...issue, '--cancel');
    expect(await old(...issue, '--add', 'compare=1', '--for', 'permanent')).toMatchObject({ code: 0 });
    expect((await lic('customers', ...office)).stdout).toMatch(/active .* compare=1\n/);
  }, 120_000);

  it("runs several processes on a new office's trial", async () => {
    await using directory = await TemporaryDirectory.make();
    const office = ['--office', directory.path];
    await lic('office', 'init', '--vendor', 'vendor', ...office);
    await lic('keygen', '-o', directory.path);
    const files = ['-k', directory.at('vendor.key'), '-o', directory.at('out.lic')];
    await lic('issue', 'ann', '--product', 'studio=1', '--trial', '30d', ...office, ...files);
    const { openLicense, fileLicenseStore } = released().library;
    const [text, vendorKey] = [
      await readFile(directory.at('out.lic')),
      await readFile(directory.at('vendor.pub'), 'utf8'),
    ];
    const open = () => openLicense({ text, vendorKey, store: fileLicenseStore(directory.at('store')) });
    await using first = await open();
    await using second = await open();
    for (const product of [first, second]) await expect(product.checkout('compare')).resolves.toBeDefined();
  });
});
