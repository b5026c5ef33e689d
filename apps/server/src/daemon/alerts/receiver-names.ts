import { lookup } from 'node:dns';
import type { LookupOptions } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { NameCache, type Resolver } from '@lic/runtime/internal/name-lookup';

/** The sender's limit for a lookup, and its listener. */
export type LookupBounds = Pick<LookupOptions, 'lookupMsMax' | 'onLookup'>;

/** Alerts are needed most when other things fail, so receivers' addresses are remembered. */
const names = new NameCache(lookup);

/** The option `lookup` of a connection to a receiver of alerts. */
export function resolverFor(signal: AbortSignal, bounds: LookupBounds | undefined): Resolver {
  return names.resolverFor({ runtime, signal, ...bounds });
}
