import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileLogStore } from '@lic/consensus';
import { encodeConfiguration } from '@lic/consensus/internal';
import { parseTerms, signLicense, type Terms, verifyLicenses } from '@lic/core';
import { adminKeyOf, defaultSettings, encodeBase64url } from '@lic/core/internal';
import { ledgerVersions, policyCommands } from '@lic/core/internal/ledger';
import { parsePolicy } from '@lic/core/internal/policy-text';
import { runtime } from '@lic/runtime';
import { dayMs, minuteMs } from '@lic/runtime/internal/durations';
import { actionDetails, formFromLedger } from '@lic/server-app/internal';
import { RecordWriter } from '@lic/setup/src/demo/record-writer.ts';
import { SimulatedTriad } from '@lic/setup/src/demo/simulated-triad.ts';
import { writeTriadLicense } from '@lic/support/triad-license';
import { serverNames } from '@lic/support/triad-under-test';
import { writeInputFiles } from './input-files.ts';
import { SiteHistory } from './site-history.ts';
import type { SiteSize } from './site-size.ts';
import { siteFeatures, sitePolicy, special, userName } from './site-terms.ts';

/** A directory like that of `lic triad`, without configurations. */
export interface GeneratedSite {
  readonly size: SiteSize;
  /** When the history ends. */
  readonly endMs: number;
  readonly records: number;
  readonly policyChars: number;
  /** The secret of an administrator. */
  readonly token: string;
}

const dataOf = (directory: string, server: string): string => join(directory, server, 'data');

/** Generates a site in an empty directory. The real ledger makes its state and its signed usage record. */
export async function generateSite(directory: string, size: SiteSize): Promise<GeneratedSite> {
  const endMs = runtime.now() - minuteMs;
  const startMs = endMs - size.days * dayMs;
  const { terms, text, hash } = await writeLicense(directory, size, startMs);
  const policy = sitePolicy(size);
  await writeInputFiles(directory, { size, terms, policy });
  const keyPath = join(directory, serverNames[0], 'identity.key');
  const primary = {
    path: keyPath,
    publicKey: terms.servers[0]!.key,
    privateKeyPem: await readFile(keyPath, 'utf8'),
  };

  const triad = new SimulatedTriad(startMs);
  const ledgerVersion = ledgerVersions.current;
  const token = encodeBase64url(runtime.random(32));
  const { publicKey: key } = await adminKeyOf(token);
  triad.apply({
    kind: 'open',
    license: text,
    licenseHash: hash,
    settings: defaultSettings,
    isNew: true,
    ledgerVersion,
  });
  triad.apply({ kind: 'admin', name: 'admin', right: { key, role: 'admin' } });
  for (const command of policyCommands(policy, parsePolicy(policy), 'first')) triad.apply(command);

  const history = new SiteHistory(triad, size);
  const record = new RecordWriter(join(dataOf(directory, serverNames[0]), 'usage'));
  for (let day = 0; day < size.days; day++) {
    // An entry for the audit trail, of a request that freed nothing.
    const details = actionDetails(ledgerVersion, { feature: special.named, free: userName(day) });
    triad.apply({ kind: 'act', by: key, role: 'admin', verb: 'name', ...details });
    history.scheduleDay(triad.nowMs);
    await record.append(await triad.runUntil(triad.nowMs + dayMs, primary));
  }
  history.holdSeats();
  await record.append(await triad.runUntil(endMs, primary));

  for (const name of serverNames.slice(1)) await copyNewestFiles(record, join(dataOf(directory, name), 'usage'));
  const stores = terms.servers.map(({ name, key: id }) => ({
    id,
    store: fileLogStore({ directory: join(dataOf(directory, name), 'log'), runtime }),
  }));
  await formFromLedger({ runtime, stores, encodeConfiguration, ledger: triad.ledger });
  return { size, endMs, records: triad.ledger.usage().records, policyChars: policy.length, token };
}

/** Writes the keys, and a license that is as old as the history. The configurations replace its addresses. */
async function writeLicense(
  directory: string,
  size: SiteSize,
  issuedMs: number,
): Promise<{ readonly terms: Terms; readonly text: string; readonly hash: string }> {
  const drafts = serverNames.map((name, at) => ({ rank: at + 1, name, address: `tcp://127.0.0.1:${at + 1}` }));
  const features = siteFeatures(size);
  await mkdir(directory, { recursive: true });
  const vendorKey = await writeTriadLicense(directory, drafts, features);
  const { license } = await verifyLicenses(await readFile(join(directory, 'license.json'), 'utf8'), vendorKey);
  const terms = parseTerms({ vendor: license.vendor, licensee: license.licensee, servers: license.servers, features });
  const privateKeyPem = await readFile(join(directory, 'vendor', 'vendor.key'), 'utf8');
  const sign = (id: string, signed: Terms): Promise<string> =>
    signLicense({ terms: signed, privateKeyPem, id, issuedAt: new Date(issuedMs).toISOString() });
  const text = await sign('site', terms);
  for (const owner of ['.', ...serverNames]) await writeFile(join(directory, owner, 'license.json'), text);
  const added = { ...terms, features: [{ name: 'added', version: '1.0', count: 1_000 }] };
  await writeFile(join(directory, 'added.json'), await sign('added', added));
  return { terms, text, hash: (await verifyLicenses(text, vendorKey)).hash };
}

/** As `usage.keepDays` would leave them. */
async function copyNewestFiles(record: RecordWriter, directory: string): Promise<void> {
  await record.copyTo(directory);
  for (const file of (await readdir(directory)).sort().slice(0, -2)) await rm(join(directory, file));
}
