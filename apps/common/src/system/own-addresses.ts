import { readFileSync } from 'node:fs';
import { SocketAddress } from 'node:net';
import { networkInterfaces } from 'node:os';

/** The IP addresses of this machine's interfaces. Empty if they can't be read. */
export function ownAddresses(): readonly string[] {
  try {
    return Object.values(networkInterfaces()).flatMap((cards = []) => cards.map(({ address }) => address));
  } catch {
    // A sandbox forbids netlink sockets.
    const ipv4 = inTable('fib_trie', /[\d.]+(?=\s+\/32 host LOCAL)/g);
    const ipv6 = inTable('if_inet6', /^[\da-f]{32}/gm).map(
      (digits) => new SocketAddress({ address: digits.replace(/.{4}(?!$)/g, '$&:'), family: 'ipv6' }).address,
    );
    return [...new Set([...ipv4, ...ipv6])];
  }
}

/** The matches in one of Linux's network tables. */
function inTable(name: string, pattern: RegExp): readonly string[] {
  try {
    return readFileSync(`/proc/self/net/${name}`, 'latin1').match(pattern) ?? [];
  } catch {
    return [];
  }
}
