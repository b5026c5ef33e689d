import type { Runtime } from '@lic/interfaces';

/** Options of `ldapDirectory`. */
export interface LdapOptions {
  readonly runtime: Pick<Runtime, 'now' | 'setTimer'>;
  /** Servers of one directory, which are tried in order: `ldaps://HOST`, or `ldap://HOST` for StartTLS. */
  readonly urls: readonly string[];
  /** The entry that holds all users and groups. */
  readonly base: string;
  /** Default: the directory is read anonymously. */
  readonly bind?: { readonly dn: string; readonly password: string } | undefined;
  /** CA certificates in PEM that must have signed the server's certificate. Default: those that Node trusts. */
  readonly ca?: string | undefined;
  /** The attribute with the login name. Default: `sAMAccountName` in Active Directory, and `uid` elsewhere. */
  readonly userAttribute?: string | undefined;
}

/** Limits of a reading. */
export const ldapLimits = {
  /** For connecting and the TLS handshake together. */
  connectMsMax: 10_000,
  /** For each request, which is one page of a search at most. */
  requestMsMax: 30_000,
  /** Below the size limits of OpenLDAP (500) and Active Directory (1000), and a few milliseconds of work. */
  pageEntries: 250,
  /** Requests in flight. OpenLDAP closes an anonymous connection that has more than 100. */
  requestsMax: 32,
  /** Unreadable entries of a group that are reported by name. */
  examplesMax: 5,
} as const;
