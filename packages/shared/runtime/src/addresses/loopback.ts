/** A number above 255 makes the whole text a name, which a name server could resolve to any address. */
const loopback = /^(?:localhost|::1|127(?:\.(?:25[0-5]|2[0-4]\d|[01]?\d?\d)){3})$/;

/**
 * Whether a host name or an IP address is `localhost`, `::1` or in 127.0.0.0/8. Secrets go there without TLS, so any
 * other spelling counts as remote, also an IPv4 address that is mapped into IPv6.
 */
export function isLoopback(host: string): boolean {
  return loopback.test(host);
}

/** {@link isLoopback} for a parsed URL, which has an IPv6 address in brackets. */
export function isLoopbackUrl({ hostname }: { readonly hostname: string }): boolean {
  return isLoopback(hostname.replace(/^\[(.*)\]$/, '$1'));
}
