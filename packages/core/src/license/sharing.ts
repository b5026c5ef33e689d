import type { SuppliedFeature } from './packages.ts';

/** The fields that a license can share seats by, in their order in a holder's key. */
export const sharingFields = ['user', 'host', 'display', 'key'] as const;
export type SharingField = (typeof sharingFields)[number];

/** How the seats of a feature are shared. */
export interface Sharing {
  /** Checkouts that agree in all of these share a seat. Empty: none do. */
  readonly fields: readonly SharingField[];
  /** How many checkouts may share one seat; 0: any number. */
  readonly sharersMax: number;
}

/** The default `sharedBy` of a suite. */
const suiteSharedBy: readonly SharingField[] = ['user', 'host'];

/** The sharing terms of a feature, with the defaults of suites and named users. */
export function sharingOf({ named, suite, sharedBy, sharersMax = 0 }: SuppliedFeature): Sharing {
  // All uses by a named user are one share, whatever the limit of simultaneous uses.
  if (named !== undefined) return { fields: ['user'], sharersMax: 0 };
  const fields = sharedBy ?? (suite === undefined ? [] : suiteSharedBy);
  return { fields: sharingFields.filter((field) => fields.includes(field)), sharersMax };
}
