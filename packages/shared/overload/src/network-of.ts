/** Loopback, and the IPv4 addresses that a dual-stack socket or a translator (RFC 6052, RFC 8215) puts into one /64. */
const singleHosts = /^(?:::|64:ff9b:)/;

/**
 * The key of an address in the limits of a service on the internet. For IPv6 it is the /64 prefix, since one subscriber
 * has all of its addresses. The address must be spelled as sockets report it (RFC 5952).
 */
export function networkOf(address: string): string {
  if (!address.includes(':') || singleHosts.test(address)) return address;
  const [head = [], tail = []] = address.split('::').map((part) => (part === '' ? [] : part.split(':')));
  const zeros = Array.from({ length: 8 - head.length - tail.length }, () => '0');
  return `${[...head, ...zeros, ...tail].slice(0, 4).join(':')}::/64`;
}
