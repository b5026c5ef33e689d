import { isIP } from 'node:net';

/**
 * The one spelling of an IP address, so that a client has one key in all limits: IPv6 as in RFC 5952 and without a
 * zone, and IPv4 not mapped into IPv6. Undefined if the text is not an address.
 */
export function canonicalIp(text: string): string | undefined {
  const family = isIP(text);
  if (family !== 6) return family === 4 ? text : undefined;
  const url = `http://[${text.replace(/%.*/, '')}]`;
  if (!URL.canParse(url)) return undefined;
  const address = new URL(url).hostname.slice(1, -1);
  const mapped = /^::ffff:(\w+):(\w+)$/.exec(address)?.slice(1);
  const bytesOf = (group: string): number[] => [Number.parseInt(group, 16) >> 8, Number.parseInt(group, 16) & 255];
  return mapped?.flatMap(bytesOf).join('.') ?? address;
}
