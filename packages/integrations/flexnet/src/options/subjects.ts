import type { PolicyRule } from '@lic/core';
import { doubtAbout } from '@lic/core/internal/policy';
import { type Addresses, coveringRange, readAddresses } from './addresses.ts';
import { type Group, type Groups, isNameable } from './groups.ts';

/** The user, host or group of a policy's rule. */
export interface Selector {
  readonly by: NonNullable<PolicyRule['by']>;
  readonly name: string;
}

/** The users or hosts of an options line. */
export interface Subjects {
  /** Empty if a policy can't name them. */
  readonly selectors: readonly Selector[];
  /** The selectors form one group, whose seats are counted together. */
  readonly isOneGroup?: boolean;
  /** The selectors match others, too. */
  readonly isWider?: boolean;
  /** Every group by itself. */
  readonly isEachGroup?: boolean;
  /** A note on the differences. */
  readonly why?: string;
}

const plainTypes: Readonly<Record<string, Selector['by']>> = {
  USER: 'user',
  HOST: 'host',
  DISPLAY: 'display',
  PROJECT: 'project',
};

/** Resolves `TYPE name`. */
export function subjectsOf(type: string, name: string, groups: Groups): Subjects {
  if (!isNameable(name)) return { selectors: [], why: 'expected TYPE and a name, for example USER ann' };
  switch (type) {
    case 'ALL_USERS':
      return everyone('user');
    case 'ALL_GROUPS':
      return group('group', type, groups.users);
    case 'GROUP':
    case 'USER_GROUP':
      return group('group', name, groups.users);
    case 'HOST_GROUP':
      return group('hostGroup', name, groups.hosts);
    case 'INTERNET':
      return name === '*' ? everyone('address') : internet(name, readAddresses(name));
    default:
      return Object.hasOwn(plainTypes, type)
        ? named(plainTypes[type]!, name)
        : {
            selectors: [],
            why: `"${type.slice(0, 40)}" is not one of USER, HOST, DISPLAY, INTERNET, PROJECT, GROUP and HOST_GROUP`,
          };
  }
}

function named(by: Selector['by'], name: string): Subjects {
  if (name === '*' || (by === 'user' && name.toUpperCase() === 'ALL_USERS')) return everyone(by);
  // An address may stand for any host.
  const addresses = by === 'host' ? readAddresses(name) : undefined;
  if (addresses !== undefined) return internet(name, addresses);
  const doubt = doubtAbout(name, { of: by, hasPatterns: true });
  return name.includes('*') && by !== 'user' && by !== 'host'
    ? { selectors: [], why: `a policy supports wildcards only for users and hosts, not in "${name}"` }
    : { selectors: [{ by, name }], ...(doubt && { why: doubt.replace(/\.$/, '') }) };
}

function everyone(by: Selector['by']): Subjects {
  return { selectors: [{ by, name: '*' }] };
}

function internet(name: string, addresses: Addresses | undefined): Subjects {
  if (addresses === undefined)
    return { selectors: [], why: `"${name}" is neither an IP address nor an address that ends in *` };
  const { range, isWider } = addresses;
  return {
    selectors: [{ by: 'address', name: range }],
    isWider,
    ...(isWider ? { why: `"${name}" is not a CIDR range; the smallest range that covers it is ${range}` } : {}),
  };
}

function group(by: 'group' | 'hostGroup', name: string, groups: ReadonlyMap<string, Group>): Subjects {
  const found = groups.get(name);
  if (found !== undefined) return { selectors: selectorsOf(by, name, found), isOneGroup: true };
  if (name.toUpperCase() === 'ALL_GROUPS')
    return { selectors: [...groups].flatMap(([each, members]) => selectorsOf(by, each, members)), isEachGroup: true };
  return {
    selectors: [],
    why: `no line defines the ${by === 'group' ? 'GROUP' : 'HOST_GROUP'} "${name}" with valid members`,
  };
}

function selectorsOf(by: 'group' | 'hostGroup', name: string, { names, ranges }: Group): readonly Selector[] {
  const covering = ranges.size > 1 ? coveringRange([...ranges]) : undefined;
  return [
    ...(names.size > 0 ? [{ by, name }] : []),
    ...(covering?.isWider === false ? [covering.range] : [...ranges]).map(
      (range) => ({ by: 'address', name: range }) as const,
    ),
  ];
}
