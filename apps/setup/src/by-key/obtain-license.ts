import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { type IdentityFile, identityName, loadOrMakeIdentity, readIdentity } from '@lic/common/src/keys/key-files.ts';
import { officeTooOld } from '@lic/common/src/remote/office-release.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { endpointOf } from '@lic/core/internal';
import { isLicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import type { LocalServer } from '@lic/server/src/site/local-site.ts';
import type { ServerAnswer, ServerBody } from '@lic/vendor';
import { withProof } from '@lic/vendor/internal';
import { directoryOf } from '../vendors/draft-vendor.ts';
import { assertLoadable, hasExpired } from './new-sale.ts';
import { checkedRank, type OwnRank, serverWithList } from './own-rank.ts';
import { changedList } from './returning-list.ts';
import { callForMove, callVendor, reportingOutages, type VendorRoute } from './vendor-calls.ts';
import { waitFor } from './wait-for.ts';

const pollMs = 1_000;
const runBytes = 16;

/** A license with the vendor's public key. */
export type Issued = NonNullable<ServerAnswer<'register'>['issued']>;

/** A license key, and the machine that is set up with it. */
export interface SetupTask extends VendorRoute {
  readonly key: string;
  /** The path of the first vendor's configuration. */
  readonly first: string;
  readonly site: readonly LocalServer[];
  readonly servers?: string | undefined;
  readonly as?: string;
  readonly replaces?: string;
  /** The name of a further vendor's directory. */
  readonly name?: string;
}

/** The vendor's description of a sale, and how far this machine's clock is from the vendor's, at least. */
export type TimedSale = ServerAnswer<'sale'> & {
  readonly clockOffsetMs: number;
  readonly isHosted?: boolean;
};

/** The first request to the vendor. Throws `ACTIVATION_UNAVAILABLE` if it fails, while later outages are waited out. */
export async function askForSale(task: SetupTask): Promise<TimedSale> {
  const askedAtMs = runtime.now();
  const sale = await callVendor(task, 'sale', { key: task.key }).catch((refusal: unknown) => hostedSale(task, refusal));
  return { ...sale, clockOffsetMs: Math.max(askedAtMs - sale.nowMs, sale.nowMs - runtime.now()) };
}

/** Describes the sale of a key that is not for servers, if it is for hosted seats. Otherwise the refusal stands. */
async function hostedSale(task: SetupTask, refusal: unknown) {
  if (!isLicError(refusal, 'LICENSE_KEY_WRONG_KIND')) throw refusal;
  const sale = await callForMove(task, 'moveSale', { key: task.key }).catch((error: unknown) => {
    if (isLicError(error, 'NOT_FOUND')) throw officeTooOld(task.url, error);
    throw isLicError(error, 'LICENSE_KEY_WRONG_KIND') ? refusal : error;
  });
  if (!sale.isIssued && sale.checksLedgerVersion !== true) throw officeTooOld(task.url);
  return { ...sale, isHosted: true };
}

/** Registers this machine for a sale's first license, and waits for that. */
export async function obtainLicense(task: SetupTask, sale: TimedSale): Promise<Issued> {
  const identity = await identityFor(task, sale.vendor);
  const body = await registration(task.key, await firstRank(task, sale, identity), identity);
  const issued = await waitFor(pollMs, () =>
    reportingOutages(async () => {
      const answer = await callVendor(task, 'register', body);
      return answer.issued ?? answer.message;
    }),
  );
  const existing = task.site.find(({ vendor }) => vendor === sale.vendor);
  if (existing !== undefined) await assertLoadable(existing, issued.license);
  return issued;
}

/** This machine's place among the servers of a sale that has none yet. Throws `USAGE` if a check fails. */
export async function firstRank(task: SetupTask, sale: TimedSale, identity: IdentityFile): Promise<OwnRank> {
  if (task.replaces !== undefined)
    throw usageError('No servers are registered for this license key yet. Omit --replaces.');
  const existing = task.site.find(({ vendor }) => vendor === sale.vendor);
  if (existing !== undefined) return returningRank(task, existing, identity);
  if (task.servers === undefined && sale.servers.length > 1)
    throw usageError(
      `Another machine has registered with --servers ${sale.servers.map(endpointOf).join()}. Pass the same list on this machine. To set up a single server instead, pass only this machine's address to --servers.`,
    );
  return checkedRank({ ...task, others: task.site, clockOffsetMs: sale.clockOffsetMs });
}

/** Makes the checks that need no vendor, and returns the registration for the vendor's page. */
export async function offlineRequest(task: SetupTask): Promise<ServerBody<'register'>> {
  // Only the vendor knows whose key this is. The addresses of an expired server mean a customer who comes back, while
  // those of a valid one are likely a mistake in a further vendor's list.
  const existing = task.servers === undefined ? undefined : serverWithList(task.servers, task.site);
  if (existing !== undefined && (await hasExpired(existing))) {
    const identity = await identityFor(task, existing.vendor);
    return registration(task.key, await returningRank(task, existing, identity), identity);
  }
  return registration(task.key, await checkedRank({ ...task, others: task.site }), await identityFor(task));
}

/** The random id of one run of `lic setup`. */
export const newRunId = (): string => Buffer.from(runtime.random(runBytes)).toString('base64url');

/** The signed body of a request for a place among a license's servers. */
export function registration(
  key: string,
  ownRank: OwnRank,
  identity: IdentityFile,
  { call = 'register', run = newRunId() }: { readonly call?: 'register' | 'replace'; readonly run?: string } = {},
) {
  return withProof(call, { licSetup: 1, key, ...ownRank, hostId: identity.hostId, run }, identity);
}

/** A further vendor gets the machine's key, unless its directory has one, as in `lic site add`. */
export async function identityFor({ first, site, name }: SetupTask, vendor?: string): Promise<IdentityFile> {
  if (site.length === 0) return loadOrMakeIdentity(dirname(first));
  const existing = site.find((server) => server.vendor === vendor);
  if (existing === undefined && vendor !== undefined) {
    const own = join(directoryOf(first, vendor, name), identityName);
    if (existsSync(own)) return readIdentity(own);
  }
  const { identity } = await readServerConfig(existing?.path ?? first);
  // A server that has lost its key gets a new one.
  return existing && basename(identity) === identityName
    ? loadOrMakeIdentity(dirname(identity))
    : readIdentity(identity);
}

/** The place of a machine that has the server of an earlier sale. */
async function returningRank(task: SetupTask, existing: LocalServer, { publicKey }: IdentityFile): Promise<OwnRank> {
  // The configuration's schema gives each server an address.
  const configured = existing.servers.map(({ addresses }) => addresses[0]!);
  const at = existing.servers.findIndex(({ key }) => key === publicKey);
  const changed = changedList(task.servers, configured);
  if (changed === undefined) return { servers: configured, rank: at + 1 };
  const own = changed.find((address) => endpointOf(address) === configured.map(endpointOf)[at]);
  const others = task.site.filter((one) => one !== existing);
  return checkedRank({ servers: changed.join(), as: own ?? task.as, others, runningKey: publicKey });
}
