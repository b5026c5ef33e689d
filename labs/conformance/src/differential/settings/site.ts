import type { SeededRandom } from '@lic/testkit';
import { type Encoding, encodingNames } from '../encodings.ts';

/** Where a client looks, in its order. The first two are the license directories. */
export const places = [
  'userDirectory',
  'machineDirectory',
  'product',
  'vendorVariable',
  'generalVariable',
  'vendorUserFile',
  'vendorMachineFile',
  'generalUserFile',
  'generalMachineFile',
] as const;

/** Where a client looks. */
export type Place = (typeof places)[number];

const faultyKinds = ['expired', 'otherFeature', 'otherHost', 'otherVendor', 'damaged'] as const;
const folders = [
  'licenses',
  'my licenses',
  'OneDrive - Example, Inc',
  'C# tools',
  'a;b',
  'Büro',
  "Ann's 100%",
  'a@b:1',
];

/** A license file for one seat, and how a setting names it. `triad` is the license of the vendor's server. */
export interface LicenseFile {
  readonly id: string;
  readonly kind: 'good' | 'triad' | 'missing' | (typeof faultyKinds)[number];
  readonly folder?: string;
  readonly naming?: 'absolute' | 'quoted' | 'directory' | 'relative' | 'tilde' | 'bare';
}

/** What one place has, and how it is written. */
export interface Setting {
  readonly files?: readonly LicenseFile[];
  readonly server?: 'own' | 'foreign' | 'malformed' | undefined;
  readonly separator?: string;
  readonly hasComment?: boolean;
  readonly encoding?: Encoding;
}

/** What the user does. The product keeps the seat of each checkout until a restart. */
export type Action =
  | readonly ['checkout' | 'features' | 'restart']
  /** `copy` and `remove` change the user's license directory. */
  | readonly ['install' | 'copy' | 'remove', LicenseFile];

/** The licenses and settings on a machine, and what its user does. */
export interface Site {
  readonly settings: Readonly<Partial<Record<Place, Setting>>>;
  readonly trial?: 'new' | 'begun' | 'ended' | undefined;
  /** No server can be reached. */
  readonly isOffline?: boolean;
  readonly actions: readonly Action[];
}

/** Generates what one place has. */
export function randomSetting({ pick, chance, between }: SeededRandom, place: Place): Setting {
  const isDirectory = place.endsWith('Directory');
  const server =
    isDirectory || chance(0.55) ? undefined : pick(['own', 'own', 'foreign', 'foreign', 'foreign'] as const);
  const rareKinds = isDirectory ? (['triad'] as const) : (['missing', server ? 'good' : 'triad'] as const);
  const files = Array.from(
    { length: server ? between(0, 1) : between(1, 2) },
    (_, at): LicenseFile => ({
      id: `${place}-${at}`,
      kind: chance(0.4) ? 'good' : pick([...faultyKinds, ...rareKinds]),
      folder: pick(folders),
      naming: pick(['absolute', 'quoted', 'directory', 'relative', 'tilde', 'bare']),
    }),
  );
  if (isDirectory) return { files: files.map(({ id, kind }) => ({ id, kind })) };
  if (chance(0.05)) return { server: 'malformed' };
  const separator = pick([',', ', ', ' ; ', '\n', '\r\n', '\n\n\t']);
  return { files, server, separator, hasComment: chance(0.3), encoding: pick(encodingNames) };
}

/** Generates a site. `LIC_SERVERS` is the same for all cases of a process, so the caller chooses it. */
export function randomSite(random: SeededRandom, generalVariable: Setting | undefined): Site {
  const { pick, chance, between } = random;
  const density = pick([0.1, 0.2, 0.4]);
  const trial = pick([undefined, undefined, 'new', 'new', 'begun', 'ended'] as const);
  // The vendor's own settings rule out the trial, and the product's list hides all others.
  const isRare = (place: Place) => place === 'product' || (trial !== undefined && place.startsWith('vendor'));
  const used = places.filter((place) => place !== 'generalVariable' && chance(density / (isRare(place) ? 3 : 1)));
  const settings = Object.fromEntries(used.map((place) => [place, randomSetting(random, place)]));
  const actions = Array.from({ length: between(1, 3) }, (_, at): Action[] => {
    const file = { id: `new-${at}`, kind: chance(0.6) ? 'good' : pick(faultyKinds) } as const;
    const old = settings['userDirectory']?.files?.[0] ?? { ...file, id: 'new-0' };
    const change = pick<Action>([['features'], ['restart'], ['install', file], ['copy', file], ['remove', old]]);
    return [...(chance(0.7) ? [change] : []), ['checkout']];
  });
  return {
    settings: { ...settings, ...(generalVariable && { generalVariable }) },
    trial,
    isOffline: chance(0.12),
    actions: [['checkout'], ...actions.flat()],
  };
}
