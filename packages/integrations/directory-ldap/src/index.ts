/**
 * The directory contract on LDAP: members of groups from OpenLDAP, Active Directory and similar servers.
 *
 * @packageDocumentation
 */

export { ldapDirectory } from './ldap-directory.ts';
export type { LdapOptions } from './options.ts';
