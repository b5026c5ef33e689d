import { rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { type HostedRecord, parseHostedRecord, pauseOf, postToVendor, type RecordLookup } from '@lic/client/internal';
import type { VendorProxy } from '@lic/client/node';
import { keyIdOf, sha256Hex } from '@lic/core';
import { isLicError, LicError } from '@lic/interfaces';
import * as z from 'zod';
import { makeDirectory } from '../files/make-directory.ts';
import { replaceFile } from '../files/replace-file.ts';
import { noteLapse } from './lapse-note.ts';
import { readStateFiles, stateDirectory } from './state-files.ts';

const kind = 'profiles';
/** How long a command waits for the vendor's service before it uses the saved addresses, ms. */
const serviceWaitMs = 2_000;
const answerBytesMax = 65_536;

const profileSchema = z.object({
  /** The URL of the vendor's service. */
  url: z.string(),
  vendor: z.string(),
  vendorKeys: z.array(z.string()).min(1),
  /** The administrator's name and secret. */
  name: z.string(),
  secret: z.string(),
  /** The service's last answer. Its token takes the place of the license key, which is not saved. */
  record: z
    .looseObject({})
    .transform((fields) => parseHostedRecord(JSON.stringify({ ...fields, kind: 'hosted' })))
    .pipe(z.custom<HostedRecord>((record) => record !== undefined)),
});

/** What `lic login` saves for an administrator of hosted seats. */
export type HostedProfile = z.infer<typeof profileSchema>;

type Service = Pick<HostedProfile, 'url' | 'vendor' | 'vendorKeys'>;

function pathOf({ vendor, record }: HostedProfile): string {
  return join(stateDirectory(kind), `${sha256Hex(`${vendor} ${record.licenseId}`).slice(0, 16)}.json`);
}

/** This user's profiles. */
export async function listProfiles(): Promise<readonly HostedProfile[]> {
  return (await readStateFiles(kind, profileSchema)).map(({ path: _, ...profile }) => profile);
}

/** Saves a profile in a private file, in place of any earlier one for those seats. */
export async function saveProfile(profile: HostedProfile): Promise<void> {
  await makeDirectory(stateDirectory(kind));
  await replaceFile(pathOf(profile), `${JSON.stringify(profile)}\n`, 'private');
}

export function forgetProfile(profile: HostedProfile): Promise<void> {
  return rm(pathOf(profile), { force: true });
}

/** Exchanges a license key for the record of its hosted seats. The service records no machine for that. */
export async function recordOfKey(
  service: Service,
  key: string,
  proxy: VendorProxy | undefined,
): Promise<HostedRecord> {
  const { url, vendor, vendorKeys } = service;
  const body = {
    licActivation: 1,
    vendor,
    key,
    name: hostname(),
    vendorKeys: vendorKeys.map(keyIdOf),
    hosted: true,
    forAdministration: true,
  };
  const answer = await postToVendor({ url, path: '/v1/activate', body, proxy, repeats: {} });
  const record = parseHostedRecord(answer);
  if (record === undefined)
    throw new LicError('LICENSE_KEY_WRONG_KIND', 'This license key is not valid for vendor-hosted seats.');
  noteLapse(answer);
  return record;
}

/** The present addresses and access of a profile, or the saved ones if the vendor's service gives no answer. */
export async function presentRecordOf(
  profile: HostedProfile,
  proxy: VendorProxy | undefined,
  { waitMs = serviceWaitMs, onPause }: RecordLookup,
): Promise<HostedRecord> {
  const { url, vendorKeys, record: saved } = profile;
  const body = { token: saved.token, vendorKeys: vendorKeys.map(keyIdOf), forAdministration: true };
  const limits = { requestMsMax: waitMs, answerBytesMax };
  let answer: string;
  try {
    answer = await postToVendor({ url, path: '/v1/refresh', body, proxy, limits });
    onPause?.(undefined);
  } catch (cause) {
    if (isLicError(cause)) onPause?.(pauseOf({ name: 'your profile' }, { isNew: true, error: cause }));
    if (isLicError(cause, 'SALE_ENDED')) throw cause;
    if (!isLicError(cause, 'LICENSE_KEY_UNKNOWN')) return saved;
    const message = `The license key in your profile has been replaced. Run \`lic login --activation ${url}\` with the new key.`;
    throw new LicError(cause.code, message, { cause });
  }
  const record = parseHostedRecord(answer);
  if (record?.licenseId !== saved.licenseId) return saved;
  noteLapse(answer);
  if (routeTextOf(record) !== routeTextOf(saved)) await updateRecord(profile, record);
  return record;
}

const routeTextOf = ({ addresses, access, token }: HostedRecord): string => JSON.stringify([addresses, access, token]);

async function updateRecord(profile: HostedProfile, record: HostedRecord): Promise<void> {
  // While a console runs, the user may have signed out, or signed in again.
  const present = (await listProfiles()).find((one) => one.record.token === profile.record.token);
  // The command has the record even if its home directory is read-only.
  if (present !== undefined) await saveProfile({ ...present, record }).catch(() => {});
}
