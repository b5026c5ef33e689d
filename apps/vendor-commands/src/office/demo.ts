import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { typedCommand } from '@lic/common/src/system/own-command.ts';
import { makeTemporaryDirectory } from '@lic/common/src/system/temporary-directories.ts';
import { ed25519Scheme } from '@lic/core';
import { Office } from '@lic/vendor';
import { type CallContext, consoleCommand, fillDemo, roles, runCall } from '@lic/vendor/internal';

/** What somebody needs to try a demo's office. */
export interface DemoAccess {
  /** A token of the staff for each role, and the shop's. */
  readonly tokens: Readonly<Record<string, string>>;
  readonly licenseKey: string;
  /** A key for hosted seats, once their process runs. */
  readonly hostedKey?: string | undefined;
  /** The secret of their first administrator. */
  readonly adminSecret?: string | undefined;
}

/** Makes an office with sample customers, and its key, in a directory that is removed when the process exits. */
export async function makeDemo(): Promise<{ office: string; keyFile: string; access: DemoAccess }> {
  const directory = makeTemporaryDirectory('lic-office-demo-');
  // The service ends with `process.exit`, which runs no disposer.
  process.once('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }));
  const [path, keyFile] = [join(directory, 'office'), join(directory, 'vendor.key')];
  const { privateKeyPem } = await ed25519Scheme.generate();
  await replaceFile(keyFile, privateKeyPem, 'private');
  const office = await Office.create(path, { vendor: 'demo' });
  await using _ = office.store;
  const { key: licenseKey } = await fillDemo(office, privateKeyPem);
  const clerk = { name: 'demo', role: 'admin' } as const;
  const context: CallContext = { office, clerk, order: (...args) => office.issue(...args) };
  const tokens: Record<string, string> = {};
  for (const role of roles) tokens[role] = (await runCall('addStaff', { name: role, role }, context)).token;
  tokens['shop'] = (await runCall('shopToken', {}, context)).token;
  return { office: path, keyFile, access: { tokens, licenseKey } };
}

/** The instructions that follow the service's URLs. `url` is the public one. */
export function demoText({ tokens, licenseKey, hostedKey, adminSecret }: DemoAccess, url: string): string {
  const { shop, ...staff } = tokens;
  return [
    '\nOpen the staff URL in a browser, and sign in with the token for one of these roles:',
    ...Object.entries(staff).map(([role, token]) => `  ${role.padEnd(9)}${token}`),
    `\nThe shop's token is ${shop}`,
    `A customer's license key is ${licenseKey}`,
    `A key for two hosted seats is ${hostedKey}`,
    `To check out one of them: LIC_ACTIVATION=${url} DEMO_LICENSE_KEY=${hostedKey} ${typedCommand()} checkout compare`,
    `The administrator's secret for these seats is ${adminSecret}`,
    `To open their console, run ${consoleCommand.replace('URL', url)}`,
    '\nPress Ctrl-C to stop the demo and delete its office.',
  ].join('\n');
}
