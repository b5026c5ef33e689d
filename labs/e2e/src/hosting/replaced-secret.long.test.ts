import { connectTo } from '@lic/client';
import { createClient, fileBorrowStore } from '@lic/client/node';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { askHttp } from '@lic/support/http-client';
import { licCommand, RunningProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { tls } from '@lic/transport-tcp';
import { hostedIdentityOf, labelOfAccessId, parseHostingSecret, pullTokenOf } from '@lic/vendor/internal/hosting';
import { expect, it, onTestFinished, vi } from 'vitest';

const features = [
  { name: 'compare', version: '1' },
  { name: 'print', version: '1' },
  { name: 'travel', version: '1', borrow: { longestSeconds: 86_400, countMax: 1 } },
  { name: 'pages', version: '1', count: 5, metered: 'once' },
];

/** Activates a key in a home directory of its own, and returns the variables that lead there. */
async function activate(vendor: HostingVendor, key: string, machine: string): Promise<Record<string, string>> {
  const home = vendor.directory.at(machine);
  const environment = { HOME: home, XDG_STATE_HOME: `${home}/state`, XDG_CONFIG_HOME: `${home}/config` };
  expect(await runLic(['activate', vendor.officeUrl, key, '--user'], environment)).toMatchObject({ code: 0 });
  return environment;
}

it('a product and lic keep their seats when the hosting secret is replaced, and the old secret opens nothing', async () => {
  await using vendor = await HostingVendor.start(features);
  const key = await vendor.sell('example', '1y');
  for (const [name, value] of Object.entries(await activate(vendor, key, 'home'))) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  const trust = { vendorKey: vendor.vendorKey, transports: [tls()] };
  await using product = createClient({ ...trust, vendor: 'acme', activation: vendor.officeUrl });
  const grant = await product.checkout('compare');
  const store = fileBorrowStore(vendor.directory.at('travel.borrow'));
  await product.borrow('travel', { store, for: 3_600_000 });
  await product.consume('pages', { count: 3 });

  // With an activation's id, lic gives its client the access itself. Its record is that of another machine.
  const other = await activate(vendor, key, 'other');
  const variables = Object.entries(other).map(([name, value]) => `${name}=${value}`);
  const { licenseId } = (await product.activations())[0]!;
  const checkout = ['checkout', 'print', '--activation', licenseId];
  await using command = new RunningProcess('env', ...variables, ...licCommand, ...checkout);
  await command.line('Ctrl-C gives');

  const leaked = await vendor.secret(parseHostingSecret);
  const { access: oldAccess } = await vendor.redeem(key);
  const label = labelOfAccessId(oldAccess.id)!;
  const { publicKey: oldKey } = await hostedIdentityOf(leaked, label);
  const outcome = new Promise((resolve) => {
    for (const type of ['resumed', 'lost', 'ended'] as const) grant.on(type, resolve);
  });
  await vendor.replaceSecret();
  // The old process serves its clients until its restart, although the office refuses it.
  expect(await product.consume('pages')).toMatchObject({ left: 1 });
  await vendor.stopHosting();
  await vendor.startHosting();
  expect(await outcome).toEqual({ type: 'resumed' });
  await command.line('resumed with the same seats');

  // A release that revokes the old key is served, and finds everything as it was.
  const { access } = await vendor.redeem(key);
  await using updated = createClient({
    ...trust,
    servers: [vendor.address],
    access,
    revoked: { serverKeys: [oldKey] },
  });
  await expect(updated.checkout('compare')).rejects.toMatchObject({ code: 'NO_SEATS' });
  await expect(updated.checkout('travel')).rejects.toMatchObject({ code: 'NO_SEATS' });
  expect(await updated.consume('pages')).toMatchObject({ left: 0 });
  await product.returnBorrow(store);
  await updated.checkout('travel');
  expect(grant.holds).toBe(true);

  await expect(connectTo(vendor.address, { ...trust, access: oldAccess })).rejects.toMatchObject({
    code: 'ACCESS_REFUSED',
  });
  const pull = { headers: { authorization: `Bearer ${pullTokenOf(leaked)}` }, body: { label, identity: oldKey } };
  expect(await askHttp(`${vendor.officeUrl}/v1/hosting/pull`, pull)).toMatchObject({ status: 401 });
}, 120_000);
