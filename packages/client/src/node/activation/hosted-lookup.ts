import { dirname } from 'node:path';
import { LicError, silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { licenseDirectories } from '../setting-locations.ts';
import { thisMachine } from '../this-machine.ts';
import { hostedTiming, missingRecord, pauseOf, refusalOf, type Verdict } from './hosted-key.ts';
import type { HostedRecord } from './hosted-record.ts';
import { type HostedService, readHostedRecords } from './hosted-store.ts';
import { namesIn } from './record-store.ts';
import type { VendorProxy } from './vendor-request.ts';
import { waitAtMost } from './wait-at-most.ts';

/** Hosted seats, for a program that has no vendor built in. */
export interface HostedChoice extends HostedService {
  readonly vendor: string;
  /** The activation. Undefined for the key in the vendor's variable. */
  readonly licenseId: string | undefined;
}

/** Lists this machine's hosted activations of one vendor, or of all. */
export async function listHostedActivations(vendor?: string): Promise<readonly HostedChoice[]> {
  const vendors = vendor === undefined ? await vendorsHere() : [vendor];
  const lists = await Promise.all(
    vendors.map(async (one) =>
      (await readHostedRecords(licenseDirectories(one))).flatMap(({ licenseId, service }) =>
        service === undefined ? [] : { ...service, vendor: one, licenseId },
      ),
    ),
  );
  return lists.flat();
}

/** The names in the directories that have the vendors' settings. */
async function vendorsHere(): Promise<readonly string[]> {
  const roots = licenseDirectories('vendor').map((path) => dirname(dirname(path)));
  const names = (await Promise.all(roots.map(namesIn))).flat();
  return [...new Set(names)].sort();
}

/** Options of {@link presentRecord}. */
export interface RecordLookup {
  /** How long an activation waits for the service, ms. */
  readonly waitMs?: number | undefined;
  /** Gets the error that explains an outage while the seats are being moved, and undefined otherwise. */
  readonly onPause?: (error: LicError | undefined) => void;
}

/**
 * Returns the present addresses and access of hosted seats.
 * Rejects with the service's final refusal, and with any failure for the key in the variable.
 */
export async function presentRecord(
  choice: HostedChoice,
  proxy: VendorProxy | undefined,
  { waitMs = hostedTiming.waitMs, onPause }: RecordLookup = {},
): Promise<HostedRecord> {
  const { url, vendor, vendorKeys, licenseId } = choice;
  const product = { vendor, vendorKey: vendorKeys, revoked: {}, localLicenses: true, url, proxy };
  const machine = { directories: licenseDirectories(vendor), identity: thisMachine.identity() };
  const { Activations } = await import('./activations.ts');
  const activations = new Activations({ ...product, ...machine, runtime, logger: silentLogger });
  try {
    const key = (await activations.hosted.keys()).find(({ record }) => record?.licenseId === licenseId);
    if (key === undefined)
      throw new LicError('NOT_ACTIVATED', 'No matching activation for hosted seats was found on this machine.');
    let verdict: Verdict = { isNew: false, error: undefined };
    const flight = key.refresh('wanted').then((result) => {
      verdict = result;
    });
    await waitAtMost(runtime, flight, key.record === undefined ? hostedTiming.firstWaitMs : waitMs);
    onPause?.(pauseOf(key, verdict));
    if (key.record === undefined) throw missingRecord(key, verdict);
    const refusal = refusalOf(key, verdict);
    if (refusal !== undefined) throw refusal;
    return key.record;
  } finally {
    await activations.close();
  }
}
