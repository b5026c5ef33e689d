// A detour is an issued file with other servers, by which a triad reaches that file one server at a time. It keeps the
// ids of the licenses, so any later file replaces it and a revocation covers it. It sells nothing, so the journal lacks it.
import {
  canonicalize,
  joinLicenses,
  type License,
  type LicenseServer,
  type LicenseSigner,
  parseLicense,
  sha256Hex,
  splitLicenses,
} from '@lic/core';
import { licenseFileText, signLicenseWith } from '@lic/core/internal';
import { type LicenseEntry, nameOf } from '../journal/entries.ts';
import { keyOf } from '../journal/forks.ts';
import { folders } from '../store/documents.ts';
import type { OfficeStore } from '../store/office-store.ts';

const mark = '.detour-';

const licensesIn = (text: string): License[] => splitLicenses(text).map((one) => parseLicense(one));

/** The text of a detour. It is signed once, and stored beside the customer's files. */
export async function detourText(
  { entry, servers }: { readonly entry: LicenseEntry; readonly servers: readonly LicenseServer[] },
  store: OfficeStore,
  signer: LicenseSigner,
): Promise<string> {
  const hash = sha256Hex(keyOf(entry) + canonicalize(servers)).slice(0, 12);
  const document = `${folders.licenses}/${entry.customer}/${nameOf(entry)}${mark}${hash}.lic`;
  const stored = await store.read(document);
  if (stored !== undefined) return stored.toString();

  const texts: string[] = [];
  for (const { id, issuedAt, lic: _lic, signature: _signature, ...terms } of licensesIn(
    await store.readFile(entry.file),
  ))
    texts.push(await signLicenseWith(signer, { id, issuedAt, terms: { ...terms, servers: [...servers] } }));
  const text = licenseFileText(joinLicenses(texts));
  await store.exclusively(() => store.write(document, text), entry.customer);
  return text;
}

/** The licenses of each detour that a customer has got. */
export async function detoursOf(store: OfficeStore, customer: string): Promise<License[][]> {
  const folder = `${folders.licenses}/${customer}`;
  const detours: License[][] = [];
  for (const name of await store.list(folder))
    if (name.includes(mark)) detours.push(licensesIn(await store.readFile(`${folder}/${name}`)));
  return detours;
}
