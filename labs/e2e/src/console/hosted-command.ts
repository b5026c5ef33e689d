import type { HostingVendor } from '@lic/support/hosting-vendor';
import { licCommand, RunningProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { expect } from 'vitest';

/** Sells hosted seats, logs in as their administrator, and starts `lic console`, which prints its URL as JSON. */
export async function startHostedConsole(vendor: HostingVendor): Promise<RunningProcess> {
  const { key, adminSecret } = await vendor.sellWithAdmin('example');
  const home = { HOME: vendor.directory.at('desk'), XDG_STATE_HOME: vendor.directory.at('desk/state') };
  const secrets = { ACME_LICENSE_KEY: key, LIC_ADMIN_TOKEN: adminSecret };
  const login = await runLic(['login', '--activation', vendor.officeUrl], { ...home, ...secrets });
  expect(login.code, login.stderr).toBe(0);
  const variables = Object.entries(home).map(([name, value]) => `${name}=${value}`);
  return new RunningProcess('env', ...variables, ...licCommand, 'console', '--no-open', '--json');
}
