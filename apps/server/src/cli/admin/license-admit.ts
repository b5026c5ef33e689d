import { dirname } from 'node:path';
import { endpointOf, joinLicenses, type License, verifyLicenses } from '@lic/core';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { withProof } from '@lic/vendor/internal';
import { configuredServers } from '../../config/configured-servers.ts';
import { plain, print, printError } from '../../output/print.ts';
import { describeFailure } from '../../remote/requests.ts';
import { firstConfigIn, localServers } from '../../site/by-key/local-site.ts';
import { OwnServer } from '../../site/by-key/own-server.ts';
import { addressChange } from '../../site/by-key/take-over/advice-text.ts';
import { callVendor, laterProxy } from '../../site/by-key/vendor-calls.ts';
import { Questions } from '../../site/setup/questions.ts';
import { actAsOwnerOf } from '../../system/as-owner.ts';
import { usageError } from '../../system/usage-error.ts';
import { previewSchema, showPreview } from './license-preview.ts';

/** Options of `lic license admit`. */
export interface AdmitOptions {
  readonly dir?: string;
  readonly proxy?: string;
  readonly yes?: boolean;
}

/** `lic license admit KEY`: loads the vendor's file that names a new server. Exits with 2 unless that is confirmed. */
export async function admitServer(key: string, options: AdmitOptions): Promise<number> {
  const first = firstConfigIn(options.dir);
  const exitCodes: number[] = [];
  // One machine can replace the servers of several vendors, and one vendor's outage must not stop the others.
  for (const { path, vendor, record } of await localServers(first)) {
    if (record === undefined) continue;
    try {
      using _account = await actAsOwnerOf(dirname(path));
      const server = await OwnServer.of(path);
      const body = await withProof('pull', { vendor, customer: record.customer, atMs: runtime.now() }, server.identity);
      const { license: text } = await callVendor({ ...record, ...laterProxy(options, record) }, 'pull', body);
      const { license } = await verifyLicenses(text, server.vendorKeys);
      if (license.servers.some((one) => one.key === key))
        exitCodes.push(await admit(server, { key, license, text }, options));
    } catch (error) {
      printError(plain(`${vendor}: ${describeFailure(error)}`));
      exitCodes.push(1);
    }
  }
  if (exitCodes.length > 0) return Math.max(...exitCodes);
  throw usageError(
    `No vendor of the servers that lic setup has configured in ${dirname(first)} has issued a file with this identity key. Check the key and --dir.`,
  );
}

async function admit(
  server: OwnServer,
  { key, license, text }: { readonly key: string; readonly license: License; readonly text: string },
  { yes }: AdmitOptions,
): Promise<number> {
  const { files } = (await server.ask({ verb: 'licenseFiles' })).result;
  const { license: inForce } = await verifyLicenses(joinLicenses(files.map((one) => one.text)), server.vendorKeys);
  const without = ({ servers }: License, other: License) =>
    servers.filter((one) => !other.servers.some((each) => each.key === one.key));
  const joining = without(license, inForce);
  if (joining.some((one) => one.key !== key))
    throw new LicError(
      'LICENSE_REFUSED',
      `The vendor's file for ${license.licensee} brings in another server's key too. Only one server can join at a time: ask the vendor for a file with only this one.`,
    );
  if (joining.length === 0) print('The licenses in force name this server already.');
  else {
    const request = { verb: 'licenseAdd', license: text } as const;
    const tried: Readonly<Record<string, unknown>> = (await server.ask({ ...request, dryRun: true })).result;
    for (const [verb, servers] of Object.entries({ Leaves: without(inForce, license), Joins: joining }))
      for (const one of servers) print(plain(`${verb}: ${one.name} at ${endpointOf(one.address)}, ${one.key}`));
    showPreview(previewSchema.parse(tried));
    if (yes !== true && !(await isConfirmed())) {
      printError('Nothing has changed. To confirm without a question, repeat the command with --yes.');
      return 2;
    }
    print(plain((await server.ask({ ...request, changeId: String(tried['changeId']) })).message));
  }
  const own = configuredServers(server.config, license).find((one) => one.key === key);
  if (own !== undefined && !own.addresses.map(endpointOf).includes(endpointOf(own.address)))
    for (const line of addressChange(own)) print(plain(line));
  return 0;
}

async function isConfirmed(): Promise<boolean> {
  using questions = new Questions(process.stdin);
  return process.stdin.isTTY && (await questions.confirm('Replace the server?'));
}
