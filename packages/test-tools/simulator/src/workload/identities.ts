import type { FeatureRequest, HolderOptions, Identity } from '@lic/client';
import type { SeededRandom } from '@lic/testkit';

/** The attributes that products send besides user and host, if the plan enables them. With `holder` they are services. */
export const attributeKinds = ['project', 'product', 'display', 'holder'] as const;

/** One of {@link attributeKinds}. */
export type Attribute = (typeof attributeKinds)[number];

/** Values that the rules of a policy may name. */
export const projects = ['bridge', 'tunnel'];
export const productNames = ['cad', 'cam'];
export const displays = [':0', ':1'];
/** A release date that the maintenance period of all licenses covers. */
export const earlyRelease = '2025-06-01';
const shareKeys = ['drawing-1', 'drawing-2'];
/** Release dates before and after the expiry of the licenses' maintenance. */
const releases = [earlyRelease, earlyRelease, earlyRelease, '2026-06-01'];
/** The users of services. The first two are one user, and rules may name all but the last. */
const serviceUsers = ['user of client-1', 'User of Client-1', 'user of client-2', 'user of client-3', 'guest'];
/** Releases from then on are not covered. */
export const supportedUntil = '2025-12-31';

/** The name of a client's host. The `2` in `client-3.2` marks the successor of a client that died. */
const clientHost = /^client-(\d+)(?:\.(\d+))?$/;

/**
 * The other hosts that request seats, each kind in its own network. Travellers and consumers run one process after
 * another.
 */
const otherHosts: readonly (readonly [host: RegExp, net: number])[] = [
  [/^traveller-(\d+)\.(\d+)$/, 2],
  [/^consumer-(\d+)\.(\d+)$/, 3],
  [/^drafter-(\d+)()$/, 4],
  // The third job has no IP address, like a client on a Unix socket.
  [/^job-([12])()(?:-scheduler-.)?$/, 5],
];

/** The address of a host that requests seats; undefined for others. Every third client has an IPv6 address. */
export function addressOf(host: string): string | undefined {
  for (const [pattern, net] of otherHosts) {
    const [, number, process] = pattern.exec(host) ?? [];
    if (number !== undefined) return `10.${net}.${number}.${Number(process) % 256}`;
  }
  const [, slot, life = 1] = clientHost.exec(host) ?? [];
  if (slot === undefined) return undefined;
  return Number(slot) % 3 === 0 ? `2001:db8:0:${life}::${Number(slot).toString(16)}` : `10.1.${life}.${slot}`;
}

/** The project and product that a client on this host sends. It depends on the host alone. */
export function identityOf(host: string, says: readonly Attribute[]): Identity {
  const slot = Number(clientHost.exec(host)?.[1] ?? 0);
  return {
    user: `user of ${host}`,
    host,
    ...(says.includes('project') ? { project: projects[slot % 2]! } : {}),
    ...(says.includes('product') ? { product: productNames[(slot >> 1) % 2]! } : {}),
  };
}

/** Generates the fields of a checkout that describe where and for what its seats are used. */
export function generateUse(
  random: SeededRandom,
  says: readonly Attribute[],
): Pick<FeatureRequest, 'display' | 'shareKey' | 'releasedAt'> {
  return {
    ...(says.includes('display') ? { display: random.pick(displays) } : {}),
    shareKey: random.pick(shareKeys),
    releasedAt: random.pick(releases),
  };
}

/** Generates whom a service's request is for. Each field may be missing. */
export function generateHolder(random: SeededRandom, says: readonly Attribute[]): HolderOptions {
  if (!says.includes('holder')) return {};
  return {
    user: random.chance(0.5) ? random.pick(serviceUsers) : undefined,
    project: random.chance(0.3) ? random.pick(projects) : undefined,
    label: random.chance(0.5) ? `trace-${random.between(1, 1_000_000)}` : undefined,
  };
}
