import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { parseLicense } from '@lic/core';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, expect, it, vi } from 'vitest';
import { lic } from '../../../testing/lic.ts';

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

it('leads a new vendor to a first license, and asks before it takes seats away', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  const at = (name: string): string => directory.at(name);
  vi.stubEnv('LIC_OFFICE', at('office'));
  expect(await lic('customers')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('lic office init') as string,
  });
  await lic('office', 'init', '--vendor', 'vendor');
  expect(readFileSync(at('office/.gitignore'), 'utf8')).toContain('*.key');
  await lic('keygen', '-o', directory.path);
  await lic('request', '--identity', at('server'), '--address', 'tls://lic1:7411', '-o', at('request.json'));
  const issue = (...args: string[]) => lic('issue', 'acme', '-k', at('vendor.key'), ...args);
  const order = ['--product', 'studio=25', 'render=1', '--for', 'permanent'];
  const first = ['--request', at('request.json'), '--no-bind-hosts', ...order];

  expect((await issue(...first, '--dry-run')).stdout).toContain('compare 12.0, merge 12.0\n  25 seats permanently');
  for (const kept of ['vendor.key', 'office/catalog.yaml'])
    expect((await issue(...first, '-o', at(kept))).stderr).toContain('is not a license');
  expect((await lic('customers')).stdout).toBe('No customers yet.\n');
  const { path } = JSON.parse((await issue(...first, '--json')).stdout) as { path: string };
  expect(parseLicense(readFileSync(path))).toMatchObject({
    id: 'acme-0001',
    servers: [{ address: 'tls://lic1:7411' }],
  });
  expect((await issue('--add', 'studio=1', '-o', path)).stderr).toContain("the office's own license files");

  const fewer = ['--start-over', '--product', 'studio=20', '--for', 'permanent'];
  expect(JSON.parse((await issue(...fewer, '--json')).stdout)).toMatchObject({ ok: false, code: 'NOT_CONFIRMED' });
  const answering = (answer: string) => {
    const keyboard = Object.assign(new PassThrough().end(`${answer}\n`), { isTTY: true });
    vi.spyOn(process, 'stdin', 'get').mockReturnValue(keyboard as never);
    return issue(...fewer);
  };
  const refused = await answering('no');
  expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining('20 seats instead of 25') as string });
  expect(refused.stdout).toContain('before  25 seats permanently\n  after   20 seats permanently');
  expect((await answering('yes')).stdout).toContain('acme-0002.lic');
  expect((await lic('customers')).stdout).toMatch(/acme +acme +active +- +0 +0 +studio=20\n/);

  const revoke = ['office', 'revoke', 'acme', '--license', 'acme-0001'];
  expect([(await lic(...revoke)).code, (await lic(...revoke, '--yes')).code]).toEqual([2, 0]);
  expect((await lic('customers', '--revoked', '--json')).stdout).toBe('{"licenses":["acme-0001"],"serverKeys":[]}\n');

  await lic('request', '--identity', at('new'), '--address', 'tls://lic1:7411', '-o', at('new.json'));
  const features = [1, 2, 3, 4].map((count) => ({ name: `f${count}`, version: '1', count }));
  appendFileSync(at('office/catalog.yaml'), `  more: ${JSON.stringify({ features })}\n`);
  await issue('--add', 'more=1');
  const { stdout } = await issue('--add', 'compare=1', '--rehost', at('new.json'));
  expect(stdout).toMatch(/after {3}21 seats permanently\n\n5 features are unchanged\.\n.*runs: lic init --license/s);
});

it("shows a customer, writes the last file again, and overwrites nobody else's", { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  vi.stubEnv('LIC_OFFICE', directory.path);
  await lic('office', 'init', '--vendor', 'vendor');
  await lic('keygen', '-o', directory.path);
  const out = directory.at('out.lic');
  const issue = (...args: string[]) => lic('issue', ...args, '-k', directory.at('vendor.key'), '-o', out);
  const seat = ['--host-id', `host:m${'1'.repeat(16)}`, '--product', 'compare=1', '--for', 'permanent'];
  await issue('ann', ...seat, '--maintenance', '2098-12-31', '--reference', 'PO-7', '--note', 'by phone');
  const sold = readFileSync(out, 'utf8');
  expect(await issue('ann', '--renew', '1y', '--reference', 'PO-7')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('REFERENCE_USED') as string,
  });
  expect((await issue('ann', '--renew', '1y', '--dry-run')).stdout).toMatch(
    /before .* until 2098-12-31\n +after .* until 2099-12-31/,
  );
  const trial = ['ann-2', '--trial', '30d', '--product', 'studio=1'];
  expect((await issue(...trial)).stderr).toContain('contains the license ann-0001 of ann, not a license of ann-2');
  expect((await issue(...trial, '--yes')).stdout).toContain('A trial for 30 days from its first use, on any machine');
  expect((await lic('customers', 'ann', '-o', out)).code).toBe(2);
  await lic('customers', 'ann', '-o', out, '--yes');
  expect(readFileSync(out, 'utf8')).toBe(sold);

  expect((await lic('customers', 'ann')).stdout).toMatch(
    /compare=1 permanently\n +maintenance until 2098-12-31\n.*ann-0001 +PO-7 +first: \+1 compare .*note: by phone/s,
  );
  const ending = (date: string) => lic('customers', '--ending', date);
  expect((await ending('2098-12-30')).stdout).toBe('No license expires by 2098-12-30.\n');
  expect((await ending('2098-12-31')).stdout).toMatch(/^ann +ann +active +2098-12-31/m);
  expect((await ending('2098-02-30')).code).toBe(2);
});

it('sells and cancels a single seat, and says which option takes a host id', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  vi.stubEnv('LIC_OFFICE', directory.path);
  await lic('office', 'init', '--vendor', 'vendor');
  await lic('keygen', '-o', directory.path);
  const issue = (...args: string[]) => lic('issue', 'ann', ...args, '-k', directory.at('vendor.key'));
  const hostId = `host:m${'1'.repeat(16)}`;
  const { stdout, stderr } = await issue('--host-id', hostId, '--product', 'compare=1', '--for', 'permanent');
  expect([stdout, stderr]).toEqual([expect.stringContaining('uncounted seats permanently'), '']);
  expect((await issue('--rehost', hostId)).stderr).toContain('--host-id');
  expect((await issue('--reduce', 'compare=1', '--seats', 'rented')).stderr).toContain('has compare=0');
  expect((await issue('--cancel')).code).toBe(2);
  const file = directory.at('cancelled.lic');
  expect(await issue('--cancel', '--yes', '-o', file)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('Cancelled.'),
    stderr: expect.stringContaining('was not written'),
  });
  expect((await lic('customers', 'ann', '-o', file)).stderr).toContain('no file to send');
  expect(existsSync(file)).toBe(false);
  expect((await lic('customers')).stdout).toMatch(/ann +cancelled/);
});

it('suggests a sale that finds the new office', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  const { stdout } = await lic('office', 'init', '--vendor', 'acme', '--office', directory.path);
  const [, options = ''] = /sell CUSTOMER (.*)/.exec(stdout) ?? [];
  expect(await lic('sell', 'example', ...options.split(' '), '--dry-run')).toMatchObject({ code: 0 });
});
