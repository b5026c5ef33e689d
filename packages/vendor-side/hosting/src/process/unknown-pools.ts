// An office that was restored lacks the sales since its backup. Their pools run on, and no order can end them.
import { parseLicense, splitLicenses } from '@lic/core';
import { errorCode, errorMessage, LicError, type Logger, type Runtime } from '@lic/interfaces';
import { type HostingSecret, hostedIdentityOf } from '@lic/vendor/internal/hosting';
import * as z from 'zod';
import type { HostingStorage } from '../storage/hosting-storage.ts';
import { recordName } from './customer-pulls.ts';
import { type CustomerRecord, decodeRecord, hasMovedOut } from './customer-record.ts';
import { hostingLimits } from './hosting-limits.ts';
import type { OfficeLink } from './office-link.ts';
import type { VendorWork } from './vendor-work.ts';

const officeViewSchema = z.object({
  /** `waiting`: the sale was entered again, and needs a clerk's approval. */
  office: z.enum(['known', 'unknown', 'waiting', 'unanswered']),
  /** The office's words, if it is `waiting` or `unanswered`. */
  reason: z.string().optional(),
});
const listedPoolSchema = officeViewSchema.extend({
  label: z.string(),
  state: z.enum(['open', 'ended', 'closed', 'movedOut']),
  /** The id of the stored license, which begins with the customer's name in the office. */
  license: z.string().optional(),
  licensee: z.string().optional(),
});
export const poolPageSchema = z.object({
  pools: z.array(listedPoolSchema),
  /** The number of pools that the office was asked about. */
  checked: z.int(),
  /** The label after which the next page begins. Absent on the last page. */
  after: z.string().optional(),
});

type OfficeView = z.infer<typeof officeViewSchema>;
type StoredSale = NonNullable<CustomerRecord['sale']>;
/** A pool that does not follow the office. */
export type ListedPool = z.infer<typeof listedPoolSchema>;
export type PoolPage = z.infer<typeof poolPageSchema>;

export interface PoolParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly storage: HostingStorage;
  readonly secret: HostingSecret;
  readonly office: Pick<OfficeLink, 'ask'>;
  readonly customerOf: (label: string) => Pick<VendorWork, 'close' | 'reopen'>;
}

/**
 * Lists the pools after a label that do not follow the office. It wakes no server. A page ends after some seconds, so
 * that the process can take other commands. Throws `NOT_READY` if the office is down.
 */
export async function listPools(parts: PoolParts, after: string | undefined): Promise<PoolPage> {
  const { runtime, storage } = parts;
  const { pageMs, failuresInRowMax } = hostingLimits.poolList;
  const endMs = runtime.monotonic() + pageMs;
  const page: PoolPage = { pools: [], checked: 0 };
  let failuresInRow = 0;
  for (const label of await labelsAfter(storage, after)) {
    const sale = await storedSale(storage, label);
    if (sale === undefined) continue;
    const view = await askOffice(parts, label, sale);
    page.checked++;
    if (isListed(sale, view)) page.pools.push({ label, state: stateOf(sale), ...view, ...namesIn(sale) });

    failuresInRow = view.office === 'unanswered' ? failuresInRow + 1 : 0;
    if (failuresInRow === failuresInRowMax)
      throw new LicError('NOT_READY', `Can't list pools because the office is not responding. ${view.reason}`);
    if (failuresInRow === 0 && runtime.monotonic() >= endMs) return { ...page, after: label };
  }
  return page;
}

/** Closes a pool in all processes. So that a wrong label can't stop a paying customer, the office must not know it. */
export async function closePool(parts: PoolParts, label: string): Promise<void> {
  const { office, reason } = await askOffice(parts, label, await requireSale(parts.storage, label));
  if (office === 'unanswered')
    throw new LicError(
      'NOT_READY',
      `Nothing was closed, because the office did not return a status for ${label}. ${reason}`,
    );
  if (office !== 'unknown') {
    const approval = office === 'waiting' ? ', and then run `lic office approve NAME`' : '';
    const advice = `To cancel the hosted seats, run \`lic issue NAME --cancel\`${approval}.`;
    throw new LicError(
      'SALE_KNOWN',
      `Nothing was closed, because the office has a sale on record for ${label}. ${advice}`,
    );
  }
  await parts.customerOf(label).close();
  parts.logger.warn('the vendor closed a pool', { customer: label });
}

/** Takes a closing back. It needs no office. */
export async function reopenPool({ storage, customerOf, logger }: PoolParts, label: string): Promise<void> {
  await requireSale(storage, label);
  await customerOf(label).reopen();
  logger.warn('the vendor reopened a pool', { customer: label });
}

/** The state of a pool if the office says now that it does not know it, and otherwise undefined. */
export async function stateIfUnknown(parts: PoolParts, label: string): Promise<ListedPool['state'] | undefined> {
  const sale = await storedSale(parts.storage, label);
  if (sale === undefined) return undefined;
  return (await askOffice(parts, label, sale)).office === 'unknown' ? stateOf(sale) : undefined;
}

/** The pull makes the office issue no file. It names the stored one, so the office also finds a pool that sleeps. */
async function askOffice({ office, secret }: PoolParts, label: string, sale: StoredSale): Promise<OfficeView> {
  const { publicKey: identity } = await hostedIdentityOf(secret, label);
  try {
    await office.ask({ label, identity, isSecretCheck: true, knownFile: sale.license?.file, receipt: sale.receipt });
    return { office: 'known' };
  } catch (error) {
    const code = errorCode(error);
    if (code === 'NOT_FOUND') return { office: 'unknown' };
    return { office: code === 'NEEDS_CLERK' ? 'waiting' : 'unanswered', reason: errorMessage(error) };
  }
}

function isListed(sale: StoredSale, { office }: OfficeView): boolean {
  if (office === 'known') return stateOf(sale) === 'closed';
  const isErased = sale.license === undefined;
  return !isErased;
}

function stateOf(sale: StoredSale): ListedPool['state'] {
  if (hasMovedOut({ sale })) return 'movedOut';
  if (sale.isClosed === true) return 'closed';
  return sale.hasEnded ? 'ended' : 'open';
}

function namesIn({ license }: StoredSale): Pick<ListedPool, 'license' | 'licensee'> | undefined {
  if (license === undefined) return undefined;
  try {
    const [first] = splitLicenses(license.text).map((text) => parseLicense(text));
    return first && { license: first.id, licensee: first.licensee };
  } catch {
    // A pool with a damaged file is listed by its label alone.
    return undefined;
  }
}

async function labelsAfter(storage: HostingStorage, after: string | undefined): Promise<string[]> {
  const labels: string[] = [];
  for await (const label of storage.labels()) if (after === undefined || label > after) labels.push(label);
  return labels.sort();
}

async function requireSale(storage: HostingStorage, label: string): Promise<StoredSale> {
  const sale = await storedSale(storage, label);
  if (sale !== undefined) return sale;
  throw new LicError('UNKNOWN_CUSTOMER', `${storage.name} has no pool with the label ${label}.`);
}

async function storedSale(storage: HostingStorage, label: string): Promise<StoredSale | undefined> {
  const bytes = await storage.customer(label).read(recordName);
  return bytes && decodeRecord(bytes)?.sale;
}
