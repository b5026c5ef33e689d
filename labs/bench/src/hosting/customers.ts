import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { canonicalize, parseLicense, sha256Hex, signLicense } from '@lic/core';
import type { HostedRoute, HostingVendor } from '@lic/support/hosting-vendor';
import { accessSecretOf, hostedIdentityOf, labelOfAccessId, parseHostingSecret } from '@lic/vendor/internal/hosting';
import { journalToCopy, writeJournal } from '../office/generated-office.ts';

/** A hosted customer, as its clients know it. */
export type Access = HostedRoute['access'];

const original = 'original';

const labelOf = (number: number): string => sha256Hex(`${number}`).slice(0, 20);

/** A license key names its sale by the hash of the journal's first entry. */
function saleOf(journal: string): string {
  return sha256Hex(canonicalize(JSON.parse(journal.slice(0, journal.indexOf('\n'))))).slice(0, 12);
}

/**
 * Gives the office `count` hosted customers, because selling to each would take many minutes. They are copies of one
 * sale with other names and labels. The first `served` get their own server key and license file, and are returned.
 */
export async function generateCustomers(vendor: HostingVendor, count: number, served: number): Promise<Access[]> {
  if (served >= count) throw new Error(`This run serves ${served} customers, so --customers must be higher.`);
  const { access } = await vendor.redeem(await vendor.sell(original, '1y'));
  await vendor.stopOffice();
  const secret = await vendor.secret(parseHostingSecret);
  const privateKeyPem = readFileSync(vendor.directory.at('vendor.key'), 'utf8');
  const journal = journalToCopy(vendor.office, original);
  const label = labelOfAccessId(access.id);
  const licenses = join(vendor.office, 'licenses');
  const file = readdirSync(join(licenses, original)).sort().at(-1);
  if (label === undefined || file === undefined) throw new Error('The office has issued no hosted license.');
  const license = parseLicense(readFileSync(join(licenses, original, file), 'utf8'));
  const { publicKey: originalKey } = await hostedIdentityOf(secret, label);

  const accesses: Access[] = [];
  for (let number = 1; number < count; number++) {
    const name = `customer-${number}`;
    const renamed = journal.replaceAll(original, name).replaceAll(label, labelOf(number));
    const copy = renamed.replace(/"sale":"\w+"/, `"sale":"${saleOf(renamed)}"`);
    if (number > served) {
      writeJournal(vendor.office, name, copy);
      continue;
    }
    const { publicKey: key } = await hostedIdentityOf(secret, labelOf(number));
    writeJournal(vendor.office, name, copy.replaceAll(originalKey, key));
    const servers = license.servers.map((server) => ({ ...server, key }));
    const terms = { vendor: license.vendor, licensee: license.licensee, features: license.features, servers };
    const id = license.id.replace(original, name);
    const text = await signLicense({ terms, id, issuedAt: license.issuedAt, privateKeyPem });
    mkdirSync(join(licenses, name));
    writeFileSync(join(licenses, name, file.replace(original, name)), text);
    const accessId = access.id.replace(label, labelOf(number));
    accesses.push({ id: accessId, secret: accessSecretOf(secret, accessId) });
  }
  await vendor.startOffice();
  return accesses;
}

/** Gives the customers that are never served the files of the first one, which must be asleep. */
export function fillDirectory({ data }: HostingVendor, count: number, served: number): void {
  const folderOf = (label: string): string => join(data, 'customers', label.slice(0, 2), label);
  for (let number = served + 1; number <= count; number++)
    cpSync(folderOf(labelOf(1)), folderOf(labelOf(number)), { recursive: true });
}
