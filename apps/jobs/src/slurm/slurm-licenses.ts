import { LicError } from '@lic/interfaces';
import type { SlurmConfig } from './slurm-config.ts';

type Vendors = SlurmConfig['vendors'];

/** What a license of Slurm, `NAME@VENDOR`, stands for. */
export interface SlurmLicense {
  readonly vendor: string;
  readonly feature: string;
  readonly version?: string | undefined;
  readonly releasedAt?: string | undefined;
}

/** Undefined if no configured vendor has the license, which is then Slurm's own business. */
export function licenseOf(name: string, vendors: Vendors): SlurmLicense | undefined {
  const [, feature = '', vendor = ''] = /^(.+)@(.+)$/.exec(name) ?? [];
  const licenses = Object.hasOwn(vendors, vendor) ? vendors[vendor]?.licenses : undefined;
  if (licenses === undefined) return undefined;
  const terms = Object.hasOwn(licenses, feature) ? licenses[feature] : undefined;
  return { ...terms, vendor, feature: terms?.feature ?? feature };
}

/**
 * The seats of configured vendors that a job requests, by Slurm's name. Slurm passes on what the user typed:
 * `a@x`, `a@x:1,b@x:2`, `a@x:1;b@x*2`, or a name twice. Throws `SLURM_LICENSES` for a request that can't be booked.
 */
export function requestedSeats(text: string, vendors: Vendors): Record<string, number> {
  const seats: Record<string, number> = {};
  for (const item of text.split(/[,;|]/)) {
    const [name = '', count = '1', ...rest] = item.trim().split(/[:*=]/);
    if (licenseOf(name, vendors) === undefined) continue;
    if (text.includes('|') || rest.length > 0 || !/^\+?\d{1,7}$/.test(count))
      throw new LicError('SLURM_LICENSES', `"${text}" can't be booked: expected a list of NAME@VENDOR:COUNT.`);
    if (Number(count) > 0) seats[name] = (seats[name] ?? 0) + Number(count);
  }
  return seats;
}

/** The seats that a pending job may come to request: all its alternatives, and nothing that can't be booked. */
export function possibleSeats(text: string, vendors: Vendors): Record<string, number> {
  try {
    return requestedSeats(text.replaceAll('|', ','), vendors);
  } catch {
    return {};
  }
}
