import { featureEndMs, isHost, type License, type LicenseFeature, type VendorKeys, verifyLicense } from '@lic/core';
import { encodeBase64url, unpackFeatures } from '@lic/core/internal';
import { LicError, type Runtime } from '@lic/interfaces';
import { runtime as platformRuntime } from '@lic/runtime';
import { withSeatsTraced } from '#tracing';
import { unlessAborted } from '../calls/aborts.ts';
import { ClientError } from '../errors/errors.ts';
import { dateOf } from '../grants/grant.ts';
import { oneLicenseIn } from '../licenses/license-texts.ts';
import { checkIdentity, checkMethods, checkOptions, checkSignal, mustBe } from '../options/arguments.ts';
import { checkedLogger } from '../options/client-logger.ts';
import { namesOf } from '../options/option-names.ts';
import type { AbortOptions, ClientLogger, Identity, Revoked } from '../options/options.ts';
import { checkedRevoked, findRevoked } from '../options/revoked.ts';
import { checkedKeys } from '../options/vendor-keys.ts';
import type { LicenseStore, Machine } from './license-store.ts';
import { localCalls, type Seats } from './local-calls.ts';
import { LocalGrants } from './local-grants.ts';
import { shownHostId } from './shown-host-id.ts';
import { onlyStore } from './store-chain.ts';
import { StoredLedger } from './stored-ledger.ts';

/** Options of {@link openLicense}. */
export interface OpenLicenseOptions extends AbortOptions {
  /** The content of the license file. */
  readonly text: string | Uint8Array;
  /** The vendor's public key, compiled into the product, or a list of keys. */
  readonly vendorKey: VendorKeys;
  /** The licenses that the product refuses with `LICENSE_REVOKED`. Default: none. */
  readonly revoked?: Revoked;
  /**
   * The store that records the license's use. The license's `count` applies to all processes that share this store.
   * Several licenses may share a store.
   */
  readonly store: LicenseStore;
  /**
   * The user and host that hold the seats, as denials show them and the terms `sharedBy` and `named` count them.
   * Default: the identity of the store's machine.
   */
  readonly identity?: Identity;
  /** The logger for lost seats and failures of the store. Default: nothing is logged. */
  readonly logger?: ClientLogger;
  /** The clocks, timers and randomness to use, for tests on virtual time. Default: the platform's. */
  readonly runtime?: Runtime;
}

const optionNames = namesOf<OpenLicenseOptions>({
  text: true,
  vendorKey: true,
  revoked: true,
  store: true,
  identity: true,
  logger: true,
  runtime: true,
  signal: true,
});

/**
 * An opened license without servers: the result of `openLicense`.
 *
 * It returns the same grants and denials as a client, but its grants don't keep the process alive. A checkout with
 * `wait` retries twice a second, and waiting checkouts are served in no particular order.
 *
 * Checkouts and checkins write the store, and so does a held grant at least every quarter of its lease. If writes fail,
 * held grants continue, and paid seats are counted within the process.
 */
export interface OpenLicense<Feature extends string = string> extends Seats<Feature> {
  /** The license's id. */
  readonly id: string;
  /** The customer's name in the license. */
  readonly licensee: string;
  /** The license's features. A feature with `days` has the `expiresAt` that follows from the first use. */
  readonly features: readonly LicenseFeature[];
  /** When the license was first opened with this store. */
  readonly firstUsedAt: Date;
  /** When the last feature expires, without its grace period. Undefined if a feature is permanent. */
  readonly expiresAt: Date | undefined;
}

/** Implements the public `openLicense`, which loads this module at its first call. */
export async function openLicense<Feature extends string = string>(
  options: OpenLicenseOptions,
): Promise<OpenLicense<Feature>> {
  checkOptions(options, 'openLicense', optionNames);
  checkSignal(options.signal);
  const { text, store, runtime = platformRuntime } = options;
  if (typeof text === 'string' ? !text.includes('{') : !ArrayBuffer.isView(text))
    throw mustBe('text', 'the content of a license file', text);
  checkMethods(store, 'store', ['load', 'save'], 'fileLicenseStore(path)');
  const { machine } = store;
  const { identity = machine?.identity() ?? { user: 'user', host: 'localhost' } } = options;
  checkIdentity(identity);
  const logger = checkedLogger(options.logger);

  const license = await verifyLicense(oneLicenseIn(text), checkedKeys(options.vendorKey));
  checkNotRevoked(license, checkedRevoked(options.revoked));
  await checkUsableHere(license, machine);
  // Opening begins a trial.
  options.signal?.throwIfAborted();
  const id = encodeBase64url(runtime.random(16));
  const stored = new StoredLedger(license, onlyStore(store), { id, identity, machine, runtime, logger });
  const { transaction, reading } = await unlessAborted(stored.transact({ isOpening: true }), options.signal);
  const features = transaction.ledger.license()?.features ?? [];
  return {
    id: license.id,
    licensee: license.licensee,
    features,
    firstUsedAt: new Date(reading.firstUseMs),
    expiresAt: dateOf(unpackFeatures(features).reduce((lastMs, feature) => Math.max(lastMs, featureEndMs(feature)), 0)),
    ...withSeatsTraced(localCalls(new LocalGrants(stored, { runtime, logger, source: { kind: 'file' } }), runtime)),
  };
}

export function checkNotRevoked(license: License, revoked: Revoked): void {
  const why = findRevoked(revoked, [license]);
  if (why !== undefined)
    throw new ClientError('LICENSE_REVOKED', `The license cannot be used: ${why}. Ask the vendor for a new one.`);
}

export async function checkUsableHere({ id, servers, hostId }: License, machine: Machine | undefined): Promise<void> {
  if (servers.length > 0)
    throw new LicError('LICENSE_NEEDS_SERVERS', `License ${id} is a server license. Install it on a license server.`, {
      details: { servers: servers.map(({ address }) => address) },
    });
  if (hostId === undefined) return;
  if (machine === undefined)
    throw new LicError(
      'HOST_ID_UNKNOWN',
      `License ${id} is bound to a host, but the store cannot identify this machine. Use fileLicenseStore of @lic/client/node, or add "machine: thisMachine" to your store.`,
    );
  const facts = await machine.hostFacts();
  if (!isHost(hostId, facts))
    throw new LicError(
      'HOST_ID_MISMATCH',
      facts.unreadable === undefined
        ? `License ${id} is for another machine. Use it on that machine, or ask the vendor for a license for this one (${shownHostId(facts)}).`
        : `License ${id} is bound to a host, but this machine can't be identified: ${facts.unreadable}.`,
      { details: { licensed: hostId } },
    );
}
