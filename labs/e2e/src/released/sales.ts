// What the writer of a sample's sales and their tests have in common.
import { mkdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import type { ActivatingClient } from '@lic/client/node';
import { sha256Hex } from '@lic/core';
import type { TransportFactory } from '@lic/interfaces';
import { vi } from 'vitest';
import type { Version } from './releases.ts';

/** No machine has a license directory of this vendor. */
export const vendor = 'sample-vendor';

/** What the release has told its clerk, its shop and its customers: a sample's `sales/answers.json`. */
export interface SalesAnswers {
  /** When the sample was complete. */
  readonly atMs: number;
  /** The license keys, by customer. */
  readonly keys: Readonly<Record<'solo' | 'web' | 'site' | 'pending', string>>;
  /** The first key of `solo`. */
  readonly replacedKey: string;
  /** The token of the machine `old`, which a clerk has released. */
  readonly releasedToken: string;
  readonly shopToken: string;
  /** The output of `lic customers NAME --json`, by customer. */
  readonly customers: Readonly<Record<string, object>>;
}

const customer = 'web';

/** The shop's orders. Every refund waits for a clerk, who has dismissed one. */
export const shopOrders = {
  sale: { type: 'sale', customer, reference: 'in-1', products: { studio: 1 }, for: '2098-12-31', machines: 1 },
  addOn: { type: 'addOn', customer, reference: 'in-2', products: { render: 1 } },
  waiting: { type: 'refund', customer, reference: 'back-2', of: 'in-2' },
  dismissed: { type: 'refund', customer, reference: 'back-1', of: 'in-1' },
} as const;

/** The body of `/v1/activate` for the machine with this name. */
export function activationOf(key: string, name: string, vendorKeyId: string): object {
  const hostId = `host:m${sha256Hex(name).slice(0, 16)}`;
  return { licActivation: 1, vendor, key, hostId, cardsVary: false, name, vendorKeys: [vendorKeyId] };
}

/** Options of {@link openDesktop}. */
interface Desktop {
  readonly directory: string;
  /** The URL of the office's service. */
  readonly url: string;
  readonly vendorKey: string;
  readonly user?: string;
  readonly transport?: TransportFactory;
}

/**
 * Starts a product on the machine `desk`, whose files are `desktop/` and `desktop.store` in `directory`. This process
 * has that machine's facts and home until its mocks are restored, so the real host id does not matter.
 */
export async function openDesktop(
  { createNodeClient, thisMachine, tcp }: Version['library'],
  { directory, url, vendorKey, user = 'ann', transport = tcp() }: Desktop,
): Promise<ActivatingClient> {
  vi.spyOn(thisMachine, 'hostFacts').mockResolvedValue({ machineId: 'd35c'.repeat(8) });
  for (const name of ['XDG_CONFIG_HOME', 'APPDATA']) vi.stubEnv(name, join(directory, 'desktop'));
  if (process.platform === 'darwin') {
    vi.stubEnv('HOME', directory);
    await mkdir(join(directory, 'Library'));
    await symlink('../desktop', join(directory, 'Library/Application Support'));
  }
  return createNodeClient({
    vendor,
    vendorKey,
    activation: url,
    transports: [transport],
    identity: { user, host: 'desk' },
    licenseStore: join(directory, 'desktop.store'),
  });
}
