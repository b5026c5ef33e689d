import dns from 'node:dns';
import { syncBuiltinESMExports } from 'node:module';
import { isIP } from 'node:net';

/** Ends a lookup with an error or an address. */
export type LookupAnswer = (error: Error | null, address: string) => void;

/**
 * Sends this process's lookups of names to `onLookup`, until the returned function is called. A module mock would not do:
 * test files share their modules.
 */
export function stubLookup(onLookup: (host: string, answer: LookupAnswer) => void): () => void {
  const { lookup } = dns;
  const stub = (host: string, ...rest: unknown[]): void => {
    if (isIP(host) === 0) onLookup(host, rest.at(-1) as LookupAnswer);
    else Reflect.apply(lookup, dns, [host, ...rest]);
  };
  const use = (replacement: unknown): void => {
    Object.assign(dns, { lookup: replacement });
    syncBuiltinESMExports();
  };
  use(stub);
  return () => use(lookup);
}
