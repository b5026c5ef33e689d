import { readVendorKey } from '@lic/common/src/keys/key-files.ts';
import { readLicenseFile } from '@lic/common/src/keys/license-input.ts';
import { showFeatures } from '@lic/common/src/output/feature-terms.ts';
import { standaloneText } from '@lic/common/src/output/license-kind.ts';
import { plain, print, printTable, style } from '@lic/common/src/output/print.ts';
import {
  describeTimeline,
  type License,
  licenseHash,
  parseLicense,
  type SeatTimeline,
  seatTimelines,
  splitLicenses,
  verifyLicense,
} from '@lic/core';
import { checkSetSize, combineLicenses, licenseSetHash, licensesInForce, withFirstUse } from '@lic/core/internal';
import { isLicError, LicError } from '@lic/interfaces';
import { reportedTimeline } from '@lic/protocol/internal/api';
import { runtime } from '@lic/runtime';
import { pluralForm } from '@lic/runtime/internal/text';

/** One license of a file. */
interface Inspected {
  readonly file: string;
  readonly text: string;
  readonly license: License;
}

/**
 * `lic inspect FILE… [--key PUB]`: shows and verifies licenses, and several of them as a set. Exit code 1: one of them
 * is not valid, or they can't be combined.
 */
export async function inspect(
  files: readonly string[],
  options: { readonly key?: string; readonly json?: boolean },
): Promise<number> {
  const texts = [];
  for (const file of files) {
    try {
      for (const text of splitLicenses(await readLicenseFile(file))) texts.push({ file, text });
    } catch (error) {
      if (!isLicError(error, 'LICENSE_INVALID')) throw error;
      return refuse(error, undefined, options);
    }
  }
  const vendorKey = options.key === undefined ? undefined : await readVendorKey(options.key);
  const all: Inspected[] = [];
  try {
    for (const { file, text } of texts)
      all.push({
        file,
        text,
        license: vendorKey === undefined ? parseLicense(text) : await verifyLicense(text, vendorKey),
      });
    const counted = checkedSet(all);
    // The days of a trial count from its first use.
    const nowMs = runtime.now();
    const dated = counted.map((license) => withFirstUse(license, nowMs));
    const found = { all, counted, timelines: seatTimelines(dated, nowMs), isVerified: vendorKey !== undefined };
    if (options.json === true) print(JSON.stringify(asJson(found)));
    else show(found);
    return 0;
  } catch (error) {
    // Without the algorithm, nothing is known about the license.
    if (!isLicError(error) || error.code === 'CRYPTO_UNSUPPORTED') throw error;
    return refuse(error, texts.length > 1 ? texts[all.length]?.file : undefined, options);
  }
}

function refuse({ code, message, details }: LicError, file: string | undefined, { json }: { json?: boolean }): number {
  if (json === true) print(JSON.stringify({ valid: false, file, code, message, details }));
  else print(`${style('red', 'Not valid')}: ${file === undefined ? '' : `${plain(file)}: `}${message} (${code})`);
  return 1;
}

/** The licenses that count. Superseded ones are left out first, as `lic license add` does: a rehost names other servers. */
function checkedSet(all: readonly Inspected[]): readonly License[] {
  const licenses = all.map(({ license }) => license);
  if (licenses.length === 1) return licenses;
  const counted = licensesInForce(licenses);
  if (counted.length > 1 && counted.some(({ servers }) => servers.length === 0))
    throw new LicError('LICENSE_SET', "A license that lists no servers can't be combined with other licenses.");
  combineLicenses(counted.length === 0 ? licenses : counted);
  checkSetSize(all.filter(({ license }) => counted.includes(license)).map(({ text }) => text));
  return counted;
}

interface Found {
  readonly all: readonly Inspected[];
  readonly counted: readonly License[];
  readonly timelines: readonly SeatTimeline[];
  readonly isVerified: boolean;
}

function asJson({ all, counted, timelines, isVerified }: Found): object {
  const licenses = all.map(({ file, license }) => ({
    file,
    hash: licenseHash(license),
    superseded: !counted.includes(license),
    license,
  }));
  return {
    valid: true,
    verified: isVerified,
    hash: licenseSetHash(counted.map(licenseHash)),
    ...(all.length === 1 ? { license: all[0]?.license } : { licenses }),
    timelines: timelines.map(({ steps, ...pool }) => ({ ...pool, timeline: reportedTimeline({ steps }) })),
  };
}

function show({ all, counted, timelines, isVerified }: Found): void {
  for (const { file, license } of all) {
    if (all.length > 1) print(style('bold', plain(`File      ${file}`)));
    const successor = all.find((other) => other.license.supersedes?.includes(license.id))?.license.id;
    showHead(license, isVerified);
    if (counted.includes(license)) showTerms(license);
    else print(`Counts    ${style('yellow', 'no')}: it is superseded by ${plain(successor ?? '')}`);
    print('');
  }
  if (all.length > 1) {
    print(
      style(
        'bold',
        `Set       valid; ${counted.length} of ${all.length} licenses ${pluralForm(counted.length, 'counts', 'count')}`,
      ),
    );
    print(`Hash      ${licenseSetHash(counted.map(licenseHash))}`);
    print('');
  }
  const isTrial = counted.some(({ features }) => features.some(({ days }) => days !== undefined));
  printTable(
    ['FEATURE', 'VERSION', isTrial ? 'TIMELINE, IF FIRST USED NOW' : 'TIMELINE'],
    timelines.map((one) => [one.feature, one.version, describeTimeline(one, { stepsMax: Infinity })]),
  );
}

function showHead(license: License, isVerified: boolean): void {
  print(plain(`License   ${license.id}, issued ${license.issuedAt} by ${license.vendor} to ${license.licensee}`));
  if (license.supersedes !== undefined) print(plain(`Replaces  ${license.supersedes.join(', ')}`));
  print(`Hash      ${licenseHash(license)}`);
  print(
    isVerified
      ? `Signature ${style('green', 'good')} (${license.signature.alg}, key ${license.signature.keyId})`
      : `Signature ${style('yellow', 'not checked')}: use --key PUB (${license.signature.alg}, key ${license.signature.keyId})`,
  );
}

function showTerms(license: License): void {
  if (license.servers.length === 0) print(plain(`Kind      ${standaloneText(license)}`));
  else {
    print('');
    printTable(
      ['RANK', 'SERVER', 'ADDRESS', 'HOST ID'],
      license.servers.map(({ rank, name, address, hostId }) => [String(rank), name, address, hostId ?? 'any']),
    );
  }
  print('');
  showFeatures(license.features, runtime.now());
}
