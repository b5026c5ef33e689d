import { LicError } from '@lic/interfaces';

/** A parsed address. An IPv6 host has no brackets. */
export interface Address {
  readonly scheme: string;
  readonly host: string;
  readonly port: number;
}

/** It matches any scheme, since the transport's own list decides. */
const pattern = /^([^:]+):\/\/(?:\[([0-9a-f:.]+(?:%[\w.-]+)?)\]|([\w.-]+)):(\d{1,5})$/i;

/**
 * Parses `scheme://host:port`, with IPv6 hosts in brackets. Throws `ADDRESS_INVALID` for anything else, and for a port
 * below `portMin`.
 */
export function parseAddress(address: string, schemes: readonly string[], portMin: 0 | 1): Address {
  const [, scheme = '', ipv6, name, digits] = pattern.exec(address) ?? [];
  const host = ipv6 ?? name;
  const port = Number(digits);
  if (!schemes.includes(scheme) || host === undefined || port > 65_535 || port < portMin)
    throw new LicError(
      'ADDRESS_INVALID',
      `"${address}" is not a valid address for this transport: use ${schemes.map((one) => `${one}://host:port`).join(' or ')}, an IPv6 host in brackets`,
      { details: { address } },
    );
  return { scheme, host, port };
}

/** Formats the address of a socket. An IPv4 address that is mapped into IPv6 is written as IPv4. */
export function formatAddress(scheme: string, host: string | undefined, port: number | undefined): string {
  const plain = host?.replace(/^::ffff:(?=\d+\.)/, '') ?? 'unknown';
  return `${scheme}://${plain.includes(':') ? `[${plain}]` : plain}:${port ?? 0}`;
}
