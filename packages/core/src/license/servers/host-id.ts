import { LicError } from '@lic/interfaces';
import { sha256Hex } from '#crypto';

/** Identifiers of the machine that an application runs on. Those that it can't read are absent. */
export interface HostFacts {
  /** The id that the operating system got at its installation: `/etc/machine-id`, `IOPlatformUUID` or `MachineGuid`. */
  readonly machineId?: string;
  /** The firmware's product UUID; on Linux only root can read it. */
  readonly productUuid?: string;
  /** Hardware addresses of the network interfaces that are up. */
  readonly macs?: readonly string[];
  /**
   * Permanent hardware addresses of the network cards, whether they are up or not. If none is known, `macs` is used
   * instead.
   */
  readonly cards?: readonly string[];
  /** Serial numbers of the disks. */
  readonly disks?: readonly string[];
  /** Those of `cards` and `disks` that can be unplugged, as in a dock. They enter no new host id, but match old ones. */
  readonly removable?: readonly string[];
  /**
   * Why the machine id can't be read, as a clause for an error message. Such a machine gets no new host id, because an
   * id made only from the active network cards would not be stable. Existing host ids still match it.
   */
  readonly unreadable?: string;
}

/** The facts of a machine without its removable devices. */
export const builtInFacts = ({ removable = [], ...facts }: HostFacts): HostFacts => {
  const builtIn = (values: readonly string[] = []): readonly string[] =>
    values.filter((one) => !removable.includes(one));
  return { ...facts, cards: builtIn(facts.cards), disks: builtIn(facts.disks), macs: builtIn(facts.macs) };
};

/** The number of hexadecimal digits of the hash in a host id: 128 bits. */
const hashChars = 32;

/** Values that many machines share: unset ids, and the sample value of a firmware vendor's development kit. */
const placeholder = /^(0*|f+|uninitialized|03000200040005000006000700080009)$/;

/** An id in lower case without punctuation, or null if it is unset or shared by many machines. */
export const normalizedId = (id: string | undefined): string | null => {
  const bare = (id ?? '').trim().toLowerCase().replace(/[-{}]/g, '');
  return placeholder.test(bare) ? null : bare;
};

/**
 * The hardware addresses that were assigned by a manufacturer. Software-assigned addresses (0x02 set in the first byte)
 * are excluded, since they change with every container. So are multicast addresses (0x01 set).
 */
export const manufacturerMacs = (macs: readonly string[]): readonly string[] => {
  const bare = macs.map((mac) => mac.trim().toLowerCase().replace(/[:.-]/g, ''));
  const good = bare.filter(
    (mac) => /^[0-9a-f]{12}$/.test(mac) && !/^0+$/.test(mac) && (Number.parseInt(mac.slice(0, 2), 16) & 3) === 0,
  );
  return [...new Set(good)].sort();
};

/** A host id of a single fact, as `hostIdOf` returns it. */
export const singleFactId = (kind: 'machine' | 'product' | 'mac', fact: string): string =>
  `${kind}:${sha256Hex(`lic-host-id ${kind} ${fact}`).slice(0, hashChars)}`;

/**
 * The host id of the first fact that is known: the machine id, the product UUID, all manufacturer-assigned hardware
 * addresses together. A license may bind a server to it, and `isHost` recognises it. `hostBindingOf` makes an id of all
 * facts, which a copied machine id doesn't imitate and an exchanged network card doesn't change.
 *
 * @returns `machine:`, `product:` or `mac:`, followed by 32 hexadecimal digits.
 * @throws `HOST_ID_UNKNOWN` if none of them is known.
 */
export const hostIdOf = ({ machineId, productUuid, macs = [] }: HostFacts): string => {
  const machine = normalizedId(machineId);
  if (machine !== null) return singleFactId('machine', machine);
  const product = normalizedId(productUuid);
  if (product !== null) return singleFactId('product', product);
  const cards = manufacturerMacs(macs);
  if (cards.length > 0) return singleFactId('mac', cards.join(' '));
  throw unknownHost();
};

export const unknownHost = (): LicError =>
  new LicError(
    'HOST_ID_UNKNOWN',
    'This machine has no host id: expected a machine id, a product UUID or a network card with a burned-in address, got ' +
      'none. Give it a machine id (systemd-machine-id-setup), or request a license without a host id.',
  );
