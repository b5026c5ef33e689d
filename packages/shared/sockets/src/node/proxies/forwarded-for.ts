import { canonicalIp } from './ip-address.ts';

/** The addresses of the proxies whose headers are believed. A `Set` will do. */
export interface TrustedProxies {
  /** IPv6 addresses are written as in RFC 5952, and IPv4 addresses are never mapped into IPv6. */
  has(address: string): boolean;
}

/**
 * The client in the `X-Forwarded-For` of a trusted proxy. Each proxy appends the address that it sees, so the client is
 * the last entry that is not a trusted proxy, and everything before it is the client's own claim. An entry that is not
 * an address ends the search at the proxy that wrote it. Undefined if that is the last entry.
 */
export function forwardedFor(header: string, trusted: TrustedProxies): string | undefined {
  let client: string | undefined;
  for (const entry of header.split(',').reverse()) {
    // Some load balancers add the client's port.
    const address = canonicalIp(entry.trim().replace(/^\[(.*)\](?::\d+)?$|^([\d.]+):\d+$/, '$1$2'));
    if (address === undefined) break;
    client = address;
    if (!trusted.has(address)) break;
  }
  return client;
}
