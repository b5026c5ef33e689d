import { LicError } from '@lic/interfaces';
import { sha256Hex } from '#crypto';
import { builtInFacts, type HostFacts, manufacturerMacs, normalizedId, singleFactId, unknownHost } from './host-id.ts';

/** The kinds of facts that identify a host, and their letters in a host id. Each kind has one vote. */
export const hostFactKinds = { machine: 'm', product: 'p', cards: 'c', disks: 'd' } as const;

export type HostFactKind = keyof typeof hostFactKinds;

/** The number of hexadecimal digits of a fact's hash in a host id: 64 bits. */
const hashChars = 16;

/** The most network cards, and the most disks, that a host id names. More would not fit in a license's text field. */
const devicesMax = 4;

/**
 * The fewest digits in the serial number of a disk. Emulated disks of many machines share shorter ones (`QM00001`,
 * `persistent-disk-0`).
 */
const serialDigitsMin = 6;

const cardAddresses = ({ cards = [], macs = [] }: HostFacts): readonly string[] =>
  cards.length === 0
    ? manufacturerMacs(macs)
    : cards
        .map((address) => address.trim().toLowerCase().replace(/[:.-]/g, ''))
        .filter((address) => /^[0-9a-f]{12}$/.test(address) && !/^(0+|f+)$/.test(address));

const serialNumbers = ({ disks = [] }: HostFacts): readonly string[] =>
  disks
    .map((serial) =>
      serial
        .trim()
        .replace(/^t10\./, '')
        .replace(/\s+/g, ' '),
    )
    .filter((serial) => serial.replace(/\D/g, '').length >= serialDigitsMin);

const single = (id: string | null): readonly string[] => (id === null ? [] : [id]);

/** The hashes of the facts that are known, in the order of their kinds. A machine has several cards and disks. */
export const hostFactHashes = (facts: HostFacts): Readonly<Record<HostFactKind, readonly string[]>> => {
  const hashes = (kind: HostFactKind, values: readonly string[]): readonly string[] =>
    [...new Set(values)].map((value) => sha256Hex(`lic-host-fact ${kind} ${value}`).slice(0, hashChars)).sort();
  return {
    machine: hashes('machine', single(normalizedId(facts.machineId))),
    product: hashes('product', single(normalizedId(facts.productUuid))),
    cards: hashes('cards', cardAddresses(facts)),
    disks: hashes('disks', serialNumbers(facts)),
  };
};

const kinds = Object.keys(hostFactKinds) as readonly HostFactKind[];

/**
 * The host id of all built-in facts that are known. A license may bind a server to it, and `isHost` says whether a machine is
 * that host. It has hashes only, not the identifiers.
 *
 * @returns `host:`, followed by hashes such as `m4f0c…` between dots.
 * @throws `HOST_ID_UNKNOWN` if no fact is known, or the machine id is `unreadable`.
 */
export const hostBindingOf = (facts: HostFacts): string => {
  if (facts.unreadable !== undefined)
    throw new LicError(
      'HOST_ID_UNKNOWN',
      `This machine has no host id: ${facts.unreadable}. Contact its administrator, or request a license without a host id.`,
    );
  const known = hostFactHashes(builtInFacts(facts));
  const parts = kinds.flatMap((kind) =>
    known[kind].slice(0, devicesMax).map((hash) => `${hostFactKinds[kind]}${hash}`),
  );
  if (parts.length === 0) throw unknownHost();
  return `host:${parts.join('.')}`;
};

/** A fact that both a host id and a machine have. */
export interface ComparedFact {
  readonly kind: HostFactKind;
  readonly isSame: boolean;
}

/**
 * Compares a host id that `hostBindingOf` returned with a machine. Kinds that one of them lacks are left out, such as
 * the product UUID where a service can't read it. The cards match if at least one named card is present, and likewise
 * the disks.
 */
export const compareHost = (hostId: string, facts: HostFacts): readonly ComparedFact[] => {
  if (!hostId.startsWith('host:')) return [];
  const named = new Set(hostId.slice('host:'.length).split('.'));
  const known = hostFactHashes(facts);
  return kinds.flatMap((kind) => {
    const letter = hostFactKinds[kind];
    const isNamed = [...named].some((part) => part.startsWith(letter));
    if (!isNamed || known[kind].length === 0) return [];
    return [{ kind, isSame: known[kind].some((hash) => named.has(`${letter}${hash}`)) }];
  });
};

/**
 * Whether a machine is the host that a license names: it matches with the network interfaces that are up, or as it
 * would without any. A laptop changes them with its dock, and anybody can switch them off, so they never count against
 * a machine.
 */
export const isHost = (hostId: string, facts: HostFacts): boolean =>
  matchesHost(hostId, facts) || matchesHost(hostId, { ...facts, macs: [] });

/**
 * Whether more than half of the facts that can be compared match, with or without the removable devices. A host id of a
 * single fact, as `hostIdOf` returns it, needs that fact. This is the rule for servers: they need their network, so
 * other interfaces reveal a copy.
 */
export const matchesHost = (hostId: string, facts: HostFacts): boolean =>
  [facts, builtInFacts(facts)].some((known) => {
    const compared = compareHost(hostId, known);
    const same = compared.filter(({ isSame }) => isSame).length;
    return same * 2 > compared.length || singleFactIds(known).includes(hostId);
  });

/**
 * The host ids of single facts that fit a machine. Such an id covers all cards together, so `macs` and `cards` are both
 * tried.
 */
const singleFactIds = ({ machineId, productUuid, macs = [], cards = [] }: HostFacts): readonly string[] => [
  ...single(normalizedId(machineId)).map((id) => singleFactId('machine', id)),
  ...single(normalizedId(productUuid)).map((id) => singleFactId('product', id)),
  ...[macs, cards]
    .map(manufacturerMacs)
    .filter((addresses) => addresses.length > 0)
    .map((addresses) => singleFactId('mac', addresses.join(' '))),
];
