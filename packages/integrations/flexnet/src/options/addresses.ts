import { isIP, isIPv4, isIPv6 } from 'node:net';

/** Addresses in the form of a policy. */
export interface Addresses {
  readonly range: string;
  /** The range has more addresses than the text, because no smaller range has all of them. */
  readonly isWider: boolean;
}

/**
 * Parses an address, one with `*` for its last parts (`192.168.1.*`, `2001:db8:*`), or an IPv4 range (`10.1.2.0/24`,
 * `10.1.2.0-10.1.2.255`). Undefined if it is none of these.
 */
export function readAddresses(text: string): Addresses | undefined {
  if (isIP(text) !== 0) return text.includes('%') ? undefined : { range: text, isWider: false };
  const [, base = '', bits] = /^([\d.]+)\/(\d{1,2})$/.exec(text) ?? [];
  if (isIPv4(base) && Number(bits) <= 32) return { range: rangeOf(numberOf(base), Number(bits)), isWider: false };
  const [, first = '', last = ''] = /^([\d.]+)-([\d.]+)$/.exec(text) ?? [];
  if (isIPv4(first) && isIPv4(last))
    return numberOf(last) < numberOf(first) ? undefined : spanning(numberOf(first), numberOf(last));
  if (!text.includes('*')) return undefined;
  return text.includes(':') ? readV6(text.split(':')) : readV4(text.split('.'));
}

/** The smallest range with all these ranges and addresses. Undefined if one of them is IPv6. */
export function coveringRange(ranges: readonly string[]): Addresses | undefined {
  if (ranges.some((range) => range.includes(':'))) return undefined;
  const spans = ranges
    .map((range) => {
      const [base = '', bits = 32] = range.split('/');
      return { first: numberOf(base), last: lastOf(numberOf(base), Number(bits)) };
    })
    .sort((a, b) => a.first - b.first);
  const { first } = spans[0]!;
  let last = first;
  let hasGap = false;
  for (const span of spans) {
    hasGap ||= span.first > last + 1;
    last = Math.max(last, span.last);
  }
  const { range, isWider } = spanning(first, last);
  return { range, isWider: isWider || hasGap };
}

/** A text for a range or address that begins with the text of each range around it. IPv6 ranges count as one. */
export function prefixOf(range: string): string {
  const [base = '', bits] = range.split('/');
  if (base.includes(':')) return bits === undefined ? `6:${base}/` : '6:';
  return `4:${numberOf(base)
    .toString(2)
    .padStart(32, '0')
    .slice(0, Number(bits ?? 32))}`;
}

function readV4(parts: readonly string[]): Addresses | undefined {
  if (parts.length > 4 || (parts.length < 4 && parts.at(-1) !== '*')) return undefined;
  const fixed = parts.slice(0, parts.indexOf('*'));
  const base = [...fixed, '0', '0', '0', '0'].slice(0, 4).join('.');
  const isRead = isIPv4(base) && parts.every((part) => part === '*' || isIPv4(`${part}.0.0.0`));
  return isRead ? { range: `${base}/${fixed.length * 8}`, isWider: isCut(parts, fixed) } : undefined;
}

function readV6(parts: readonly string[]): Addresses | undefined {
  if (parts.length > 8 || (parts.length < 8 && parts.at(-1) !== '*')) return undefined;
  const fixed = parts.slice(0, parts.indexOf('*'));
  const base = `${fixed.join(':')}::`;
  const isRead = parts.every((part) => part === '*' || /^[0-9a-f]{1,4}$/i.test(part)) && isIPv6(base);
  return isRead ? { range: `${base}/${fixed.length * 16}`, isWider: isCut(parts, fixed) } : undefined;
}

/** Whether other parts follow the first `*`, which no range can express. */
function isCut(parts: readonly string[], fixed: readonly string[]): boolean {
  return parts.slice(fixed.length).some((part) => part !== '*');
}

/** The smallest range with all addresses from one to another. */
function spanning(first: number, last: number): Addresses {
  let bits = 32;
  while (firstOf(first, bits) !== firstOf(last, bits)) bits -= 1;
  return { range: rangeOf(first, bits), isWider: firstOf(first, bits) !== first || lastOf(first, bits) !== last };
}

/** The range of this length around the address. */
function rangeOf(address: number, bits: number): string {
  const first = firstOf(address, bits);
  return `${[24, 16, 8, 0].map((shift) => Math.floor(first / 2 ** shift) % 256).join('.')}/${bits}`;
}

function numberOf(address: string): number {
  return address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
}

function firstOf(address: number, bits: number): number {
  return address - (address % 2 ** (32 - bits));
}

function lastOf(address: number, bits: number): number {
  return firstOf(address, bits) + 2 ** (32 - bits) - 1;
}
