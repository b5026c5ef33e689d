import { entitlementsOf, type License } from '@lic/core';
import { encodeBase64url } from '@lic/core/internal';
import { LicError, type Logger, type Runtime } from '@lic/interfaces';
import type { SeatSource } from '../../grants/grant.ts';
import { listFeatures } from '../../licenses/licensed-features.ts';
import type { Identity } from '../../options/options.ts';
import { localCalls } from '../../standalone/local-calls.ts';
import { LocalGrants } from '../../standalone/local-grants.ts';
import { onlyStore } from '../../standalone/store-chain.ts';
import { StoredLedger } from '../../standalone/stored-ledger.ts';
import { fileLicenseStore } from '../file-stores.ts';
import { thisMachine } from '../this-machine.ts';
import type { SourceCalls } from './source.ts';
import { defaultStores } from './store-path.ts';

export interface LocalSourceParts {
  readonly identity: Identity;
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** The path of the store that the product names. */
  readonly licenseStore: string | undefined;
}

/** A verified license without servers, as a source of seats. */
export interface LocalSource extends SourceCalls {
  /** Whether the license has had its first use, which is its first grant. */
  hasBegun(): Promise<boolean>;
  /** Continues with another edition or file of the license. Seats that are held stay. */
  replace(license: License, name: SeatSource): void;
}

export function localSource(license: License, source: SeatSource, parts: LocalSourceParts): LocalSource {
  const { identity, runtime, logger, licenseStore } = parts;
  const places = licenseStore === undefined ? defaultStores(license.vendor) : onlyStore(fileLicenseStore(licenseStore));
  const id = encodeBase64url(runtime.random(16));
  const stored = new StoredLedger(license, places, { id, identity, machine: thisMachine, runtime, logger });
  const grants = new LocalGrants(stored, { runtime, logger, source, keepAlive: true });
  return {
    ...localCalls(grants, runtime),
    async connect() {
      const pools = [...entitlementsOf([(await stored.peek()).dated]).values()].flat();
      if (pools.some(({ pool }) => pool.parts.some(({ endsAtMs }) => runtime.now() < endsAtMs))) return;
      throw new LicError('EXPIRED', 'All features of the license have expired. Ask the vendor for a new license.');
    },
    features: async () => listFeatures(entitlementsOf([(await stored.peek()).dated]), grants.source),
    hasBegun: async () => (await stored.peek()).hasBegun,
    replace: (edition, name) => grants.replace(edition, name),
  };
}
