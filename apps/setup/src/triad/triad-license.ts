import { access, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { failureCause } from '@lic/common/src/files/failure-cause.ts';
import { makeDirectory } from '@lic/common/src/files/make-directory.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { loadOrMakeIdentity, makeVendorKey, readIdentity, readVendorKey } from '@lic/common/src/keys/key-files.ts';
import { generateLicenseId, issuedNow, readLicenses, readTermsFile } from '@lic/common/src/keys/license-input.ts';
import { readSigningKey } from '@lic/common/src/keys/signing-key.ts';
import { typedCommand } from '@lic/common/src/system/own-command.ts';
import { typed } from '@lic/common/src/system/shell-words.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import {
  canonicalize,
  type License,
  type LicenseSigner,
  parseTerms,
  splitLicenses,
  type Terms,
  verifyLicenses,
} from '@lic/core';
import { signLicenseWith } from '@lic/core/internal';
import { sampleTerms } from './sample-terms.ts';
import { parseJsonText, type TermsDraft, termsDraft } from './terms-draft.ts';

/** The paths in the directory of a triad. */
export const triadPaths = (directory: string) => ({
  license: join(directory, 'license.json'),
  nextLicense: join(directory, 'next.license.json'),
  /** Exists only in the directory of a demo. */
  demoMark: join(directory, 'DEMO.txt'),
  vendor: join(directory, 'vendor'),
  vendorPub: join(directory, 'vendor', 'vendor.pub'),
  vendorKey: join(directory, 'vendor', 'vendor.key'),
  server: (name: string) => join(directory, name),
  config: (name: string) => join(directory, name, 'config.yaml'),
  identity: (name: string) => join(directory, name, 'identity.key'),
  serverLicense: (name: string) => join(directory, name, 'license.json'),
});

/** Options that determine the license of a directory. */
export interface LicenseChoice {
  readonly directory: string;
  readonly terms?: string;
  readonly license?: readonly string[];
  /** The vendor key that signed `license`, or its file. */
  readonly vendorKey?: string;
  /** The default address of a server, for a license that is signed here. */
  readonly addressOf: (rank: number) => string;
}

/** The license that a directory serves. */
export interface TriadLicense {
  readonly license: License;
  readonly text: string;
  readonly vendorKey: string;
  /** Notes for the user. */
  readonly remarks: readonly string[];
}

export const exists = (path: string): Promise<boolean> =>
  access(path).then(
    () => true,
    () => false,
  );

/**
 * Determines the license of a triad's directory. An existing license stays active; if another was requested, a remark
 * gives the command that loads it. Without an existing license, the terms are signed with new keys, or an externally
 * signed license is adopted.
 */
export async function chooseLicense(choice: LicenseChoice): Promise<TriadLicense> {
  const paths = triadPaths(choice.directory);
  if (!(await exists(paths.license))) {
    if (choice.license !== undefined) await adoptLicense(choice.license, choice);
    else await signTerms(choice);
    return { ...(await readTriadLicense(choice.directory)), remarks: [] };
  }
  await followServers(choice.directory);
  const current = await readTriadLicense(choice.directory);
  await checkIdentities(choice.directory, current.license);
  const remark = await compare(choice, current);
  return { ...current, remarks: remark === undefined ? [] : [remark] };
}

async function readTriadLicense(directory: string): Promise<Pick<TriadLicense, 'license' | 'text' | 'vendorKey'>> {
  const paths = triadPaths(directory);
  const vendorKey = await readVendorKey(paths.vendorPub);
  const text = await readFile(paths.license, 'utf8');
  return { license: (await verifyLicenses(text, vendorKey)).license, text, vendorKey };
}

/**
 * A reload changes the license files of the servers, not the one in the directory, so this copies the license that most
 * servers have.
 */
async function followServers(directory: string): Promise<void> {
  const paths = triadPaths(directory);
  const text = await readFile(paths.license, 'utf8');
  const { servers } = parseJsonText(splitLicenses(text)[0]) as License;
  const own = await Promise.all(
    servers.map(({ name }) => readFile(paths.serverLicense(name), 'utf8').catch(() => undefined)),
  );
  const inForce = own.find((one) => 2 * own.filter((other) => other === one).length > own.length);
  if (inForce === undefined || inForce === text) return;
  const isSigned = await verifyLicenses(inForce, await readVendorKey(paths.vendorPub)).then(
    () => true,
    () => false,
  );
  if (isSigned) await replaceFile(paths.license, inForce);
}

/** Throws `IDENTITY_MISSING` if the directory lacks an identity key that the license names. */
async function checkIdentities(directory: string, license: License): Promise<void> {
  for (const { name, key } of license.servers) {
    const path = triadPaths(directory).identity(name);
    const found = await readIdentity(path).catch((error: unknown) => {
      if (failureCause(error) !== 'absent') throw error;
      return undefined;
    });
    if (found?.publicKey === key) continue;
    throw usageError(
      `The license specifies the key ${key} for ${name}, but ${typed(path)} ${found === undefined ? 'is missing' : `contains the key ${found.publicKey}`}. Copy the matching identity key file to that path.`,
      'IDENTITY_MISSING',
    );
  }
}

/**
 * Uses a license that was signed elsewhere, with its identity keys. Everything is checked before anything is written.
 */
async function adoptLicense(files: readonly string[], { directory, vendorKey }: LicenseChoice): Promise<void> {
  const paths = triadPaths(directory);
  const text = await readLicenses(files);
  const given = vendorKey ?? ((await exists(paths.vendorPub)) ? paths.vendorPub : process.env['LIC_VENDOR_KEY']);
  if (given === undefined) {
    throw usageError(
      `No vendor key is available to verify ${files.join(', ')}. Use --vendor-key KEY or LIC_VENDOR_KEY, or put the vendor's public key at ${typed(paths.vendorPub)}.`,
    );
  }
  const key = await readVendorKey(given);
  await checkIdentities(directory, (await verifyLicenses(text, key)).license);
  await makeDirectory(paths.vendor);
  await replaceFile(paths.vendorPub, `${key}\n`);
  await replaceFile(paths.license, text);
}

/** Whether the licenses are equal, ignoring their order and white space. */
function areSame(one: string, other: string): boolean {
  const [a, b] = [one, other].map((text) =>
    splitLicenses(text)
      .map((each) => canonicalize(parseJsonText(each)))
      .sort(),
  );
  return a?.join() === b?.join();
}

/** A remark if the requested license differs from the active one, with the command that loads it. */
async function compare(
  choice: LicenseChoice,
  { license: current, text }: Pick<TriadLicense, 'license' | 'text'>,
): Promise<string | undefined> {
  const { directory, terms, license } = choice;
  const load = (...paths: readonly string[]): string =>
    `${typedCommand()} reload ${paths.map(typed).join(' ')} --dir ${typed(directory)}`;
  if (license !== undefined) {
    if (areSame(await readLicenses(license), text)) return undefined;
    return `${license.join(', ')} is not the license in ${typed(directory)}, which stays active. To load it:  ${load(...license)}`;
  }
  if (terms === undefined) return undefined;
  const draft = termsDraft(await readTermsFile(terms), terms);
  const wanted = parseTerms(withServersOf(current, draft, choice));
  if (canonicalize(termsOf(current)) === canonicalize(wanted)) return undefined;
  const next = triadPaths(directory).nextLicense;
  if (!(await exists(triadPaths(directory).vendorKey))) {
    return `${terms} differs from the license in ${typed(directory)}, which stays active. The vendor has to sign the new terms.`;
  }
  await replaceFile(next, await signedBy(await readSigningKey(triadPaths(directory).vendorKey), wanted));
  return `${terms} differs from the license in ${typed(directory)}, which stays active. A license with the new terms is at ${typed(next)}. To load it:  ${load(next)}`;
}

/** The license without the fields that signing adds. */
function termsOf(license: License): Terms {
  const { lic: _lic, id: _id, issuedAt: _issuedAt, signature: _signature, ...terms } = license;
  return terms;
}

/** Adds the keys and addresses of the current license to terms. */
function withServersOf(current: License, draft: TermsDraft, { addressOf }: LicenseChoice): Terms {
  const servers = current.servers.map((server) => {
    const written = draft.servers.find(({ name }) => name === server.name);
    const { key, address } = server;
    return written === undefined ? server : { ...written, key, address: address ?? addressOf(server.rank) };
  });
  return { ...draft, servers };
}

async function signTerms(choice: LicenseChoice): Promise<void> {
  const { directory, terms } = choice;
  const draft = termsDraft(terms === undefined ? sampleTerms : await readTermsFile(terms), terms ?? 'of the sample');
  const { vendor, servers } = await makeKeys(choice, draft.servers);
  await replaceFile(triadPaths(directory).license, await signedBy(vendor, parseTerms({ ...draft, servers })));
}

/** Generates the keys that the directory lacks. Returns the vendor's key, and the servers as a license names them. */
export async function makeKeys({ directory, addressOf }: LicenseChoice, drafts: TermsDraft['servers']) {
  const paths = triadPaths(directory);
  if (!(await exists(paths.vendorKey))) await makeVendorKey(paths.vendor, 'Ed25519');
  const vendor = await readSigningKey(paths.vendorKey);
  await replaceFile(paths.vendorPub, `${vendor.publicKey}\n`);
  const servers = await Promise.all(
    drafts.map(async (server) => ({
      ...server,
      address: addressOf(server.rank),
      key: (await loadOrMakeIdentity(paths.server(server.name))).publicKey,
    })),
  );
  return { vendor, servers };
}

function signedBy(vendor: LicenseSigner, terms: Terms): Promise<string> {
  return signLicenseWith(vendor, { terms, id: generateLicenseId(), issuedAt: issuedNow() });
}
