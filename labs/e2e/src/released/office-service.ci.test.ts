// A vendor and its customers upgrade at different times, so each release's command meets the other's office.
import { freeBasePort } from '@lic/support/free-ports';
import { RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { outputOf } from './command-output.ts';
import { describePreviousRelease } from './previous-release.ts';
import { today, type Version } from './releases.ts';

const start = ({ lic }: Version, ...args: readonly string[]): RunningProcess =>
  new RunningProcess(process.execPath, lic, ...args);

/** The customer sets up a server with a license key, pulls an add-on, and activates a desktop. */
async function serveCustomer(vendor: Version, customer: Version): Promise<void> {
  await using directory = await TemporaryDirectory.make();
  const office = ['--office', directory.at('office')];
  const signer = ['-k', directory.at('vendor.key')];
  const trust = ['--vendor-key', directory.at('vendor.pub')];
  const sell = async (...terms: readonly string[]): Promise<string> =>
    JSON.parse(await outputOf(vendor, ['sell', ...terms, '--for', '1y', '--json', ...office])).key;
  await outputOf(vendor, ['office', 'init', '--vendor', 'acme', ...office]);
  await outputOf(vendor, ['keygen', '-o', directory.path]);
  await using service = start(vendor, 'office', 'serve', '--listen', '127.0.0.1:0', '--json', ...office, ...signer);
  const { url } = JSON.parse(await service.line('"ready"')) as { readonly url: string };

  const siteKey = await sell('site', '--product', 'studio=2');
  const address = `127.0.0.1:${await freeBasePort()}`;
  const site = ['--dir', directory.at('site')];
  await using server = start(customer, 'setup', url, siteKey, ...site, '--as', address);
  await server.line('Ctrl-C stops it');
  await outputOf(vendor, ['issue', 'site', '--add', 'studio=3', ...office, ...signer]);
  await outputOf(customer, ['license', 'pull', ...site]);
  const { pools } = JSON.parse(
    await outputOf(customer, ['status', '--json', '--servers', `tls://${address}`, ...trust]),
  );
  expect(pools).toContainEqual(expect.objectContaining({ feature: 'compare', count: 5 }));

  const desktopKey = await sell('solo', '--product', 'studio=1', '--machines', '1');
  const home = directory.at('home');
  const user = { HOME: home, XDG_CONFIG_HOME: home, XDG_STATE_HOME: home, APPDATA: home };
  await outputOf(customer, ['activate', url, desktopKey, '--user'], user);
  const seat = ['--feature', 'compare', '--local-licenses', '--vendor', 'acme', ...trust];
  expect(await outputOf(customer, ['run', ...seat, '--', process.execPath, '--version'], user)).toContain(
    process.version,
  );
}

describePreviousRelease((released) => {
  it("as the office, with today's command", () => serveCustomer(released(), today));
  it("as the command, with today's office", () => serveCustomer(today, released()));
});
