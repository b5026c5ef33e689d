/** The roles of administrators. Snapshots store a role as its index in this list, so a new role goes to the end. */
export const adminRoles = ['viewer', 'operator', 'admin', 'helpdesk'] as const;

/** An administrator's role (docs/run/maintenance.md, Administrators). */
export type AdminRole = (typeof adminRoles)[number];

/**
 * What a role may do.
 *
 * - `seeNames`: see the users and hosts that hold, wait for, own or were denied seats.
 * - `read`: see everything else, such as the policy and the usage record.
 * - `manageSeats`: revoke grants, remove holders, and name users.
 * - `operate`: all other work that changes no license, policy or administrator.
 * - `administer`: the rest.
 */
export type Permission = 'seeNames' | 'read' | 'manageSeats' | 'operate' | 'administer';

/** The ledger checks actions against this table, so a change of a row needs a new ledger version. */
const permissions: Readonly<Record<AdminRole, readonly Permission[]>> = {
  viewer: ['seeNames', 'read'],
  helpdesk: ['seeNames', 'manageSeats'],
  operator: ['seeNames', 'read', 'manageSeats', 'operate'],
  admin: ['seeNames', 'read', 'manageSeats', 'operate', 'administer'],
};

/** Whether a role has a permission. `null` is a caller without a role, who has none. */
export function hasPermission(role: AdminRole | null, permission: Permission): boolean {
  return role !== null && permissions[role].includes(permission);
}

/** Whether `role` has all permissions of `needed`. */
export function mayActAs(role: AdminRole, needed: AdminRole): boolean {
  return permissions[needed].every((permission) => hasPermission(role, permission));
}

/** Names of administrators: letters, digits, and `.`, `_`, `-`, `@` between them. */
export const adminNamePattern = /^[\p{L}\p{N}](?:[\p{L}\p{N}._@-]{0,62}[\p{L}\p{N}])?$/u;
