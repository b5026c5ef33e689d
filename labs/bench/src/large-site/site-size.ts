/** The size of a generated site. */
export interface SiteSize {
  readonly features: number;
  readonly users: number;
  readonly groups: number;
  /** The users who are members of a group. */
  readonly members: number;
  /** The rules of the policy, including the reservations. */
  readonly rules: number;
  /** The groups for which a rule under `"*"` reserves a seat of every feature. */
  readonly reservations: number;
  /** The seats that are held at the end of the history. */
  readonly seats: number;
  /** The length of the history. */
  readonly days: number;
  /** The checkouts in the history. */
  readonly jobs: number;
}

/** A big customer. */
export const largeSite: SiteSize = {
  features: 5_000,
  users: 50_000,
  groups: 500,
  members: 50_000,
  rules: 10_000,
  reservations: 100,
  seats: 20_000,
  days: 1_826,
  jobs: 100_000,
};

/** A tenth in every respect, so a cost that follows the product of two sizes differs by a factor of 100. */
export function tenthOf(size: SiteSize): SiteSize {
  const tenth = (key: keyof SiteSize): number => Math.ceil(size[key] / 10);
  return {
    features: tenth('features'),
    users: tenth('users'),
    groups: tenth('groups'),
    members: tenth('members'),
    rules: tenth('rules'),
    reservations: tenth('reservations'),
    seats: tenth('seats'),
    days: tenth('days'),
    jobs: tenth('jobs'),
  };
}
