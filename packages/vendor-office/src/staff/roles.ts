import { LicError } from '@lic/interfaces';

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

/** Throws `FORBIDDEN` unless the clerk has the role. `what` begins the message. */
export function assertRole(clerk: Clerk, needed: Role, what: string): void {
  if (hasRole(clerk, needed)) return;
  const message = `${what} needs the role ${needed}, and ${clerk.name} has the role ${clerk.role}.`;
  throw new LicError('FORBIDDEN', message, { details: { role: needed } });
}
