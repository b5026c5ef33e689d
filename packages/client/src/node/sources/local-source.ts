import { encodeBase64url, entitlementsOf, type License } from '@lic/core';
import type { Logger, Runtime } from '@lic/interfaces';
import { closedError } from '../../errors.ts';
import type { SeatSource } from '../../grant.ts';
import { listFeatures } from '../../licensed-features.ts';
import type { Identity } from '../../options/options.ts';
import type { LicenseStore } from '../../standalone/license-store.ts';
import { localCalls, type Seats } from '../../standalone/local-calls.ts';
import { LocalGrants } from '../../standalone/local-grants.ts';
import { checkClock } from '../../standalone/local-time.ts';
import { StoredLedger } from '../../standalone/stored-ledger.ts';
import type { SourceCalls } from './source.ts';

export interface LocalSourceParts {
  readonly identity: Identity;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly store: LicenseStore;
}

/** The calls of a verified license without servers. Its first use is its first grant. */
export function localSource(license: License, name: SeatSource, parts: LocalSourceParts): SourceCalls {
  const { identity, runtime, logger, store } = parts;
  const opener = { id: encodeBase64url(runtime.random(16)), identity, machine: store.machine, runtime };
  const stored = new StoredLedger(license, store, { ...opener, startsAtGrant: true });
  let seats: Seats | undefined;
  let isClosed = false;
  const open = async (): Promise<Seats> => {
    const { dated, atMs } = await stored.peek();
    if (isClosed) throw closedError();
    checkClock(dated.features, atMs, runtime.now());
    seats ??= localCalls(new LocalGrants(stored, { runtime, logger, source: name, keepAlive: true }), runtime);
    return seats;
  };
  return {
    checkout: async (feature, options) => (await open()).checkout(feature, options),
    checkoutAll: async (wanted, options) => (await open()).checkoutAll(wanted, options),
    consume: async (feature, options) => (await open()).consume(feature, options),
    features: async () => listFeatures(entitlementsOf([(await stored.peek()).dated]), name),
    async close() {
      isClosed = true;
      await seats?.close();
    },
  };
}
