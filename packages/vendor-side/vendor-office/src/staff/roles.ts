import { refusal } from '../causes/cause.ts';
import type { Restricted } from '../causes/office-refusals.ts';

/** The roles of an office's staff. Each may do all that the ones before it may. */
export const roles = ['viewer', 'support', 'sales', 'admin'] as const;

export type Role = (typeof roles)[number];

/** Who makes a call. */
export interface Clerk {
  readonly name: string;
  readonly role: Role;
}

export function hasRole({ role }: Clerk, needed: Role): boolean {
  return roles.indexOf(role) >= roles.indexOf(needed);
}

/** Throws `FORBIDDEN` unless the clerk has the role. */
export function assertRole(clerk: Clerk, needed: Role, what: Restricted): void {
  if (hasRole(clerk, needed)) return;
  const { name, role } = clerk;
  throw refusal({ code: 'roleNeeded', what, needed, name, role }, 'FORBIDDEN', { role: needed });
}
