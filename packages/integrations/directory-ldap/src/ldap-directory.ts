import { lookup } from 'node:dns';
import { isIP } from 'node:net';
import { type Directory, errorMessage, type GroupReading, LicError } from '@lic/interfaces';
import { fixedResolver, NameCache } from '@lic/runtime/internal/name-lookup';
import { InsufficientAccessError, InvalidCredentialsError, ResultCodeError } from 'ldapts';
import { ActiveDirectorySchema, activeDirectoryCapability } from './active-directory.ts';
import { hostOf, isReferral, LdapConnection } from './connection.ts';
import { valuesOf } from './entries.ts';
import { GroupWalk } from './group-walk.ts';
import type { LdapOptions } from './options.ts';
import { StandardSchema } from './standard-schema.ts';

/**
 * A directory that is read by LDAP, always over verified TLS. Each reading has a connection of its own. A group is named
 * by its distinguished name, or by its `cn` or `sAMAccountName` if no other group has that.
 */
export function ldapDirectory(options: LdapOptions): Directory {
  const { runtime } = options;
  const names = new NameCache(lookup);
  return {
    async read(groups, signal) {
      const failures: string[] = [];
      for (const url of options.urls) {
        try {
          signal.throwIfAborted();
          const host = hostOf(url);
          const addresses = isIP(host) === 0 ? await names.addressesOf(host, { runtime, signal }) : [];
          return await readFrom(new LdapConnection(url, options, fixedResolver(addresses)), groups, {
            ...options,
            signal,
          });
        } catch (error) {
          failures.push(`${url}: ${failureText(error)}`);
          // The other servers have the same accounts, and each wrong password counts towards a lockout.
          if (error instanceof InvalidCredentialsError || signal.aborted) break;
        }
      }
      throw new LicError('DIRECTORY_FAILED', `The directory can't be read (${failures.join('; ')}).`, {
        retryable: true,
      });
    },
  };
}

async function readFrom(
  connection: LdapConnection,
  groups: readonly string[],
  options: LdapOptions & { readonly signal: AbortSignal },
): Promise<readonly GroupReading[]> {
  const close = () => connection.close();
  options.signal.addEventListener('abort', close);
  try {
    await connection.open();
    return await Promise.race([readGroups(connection, groups, options), connection.lost]);
  } finally {
    options.signal.removeEventListener('abort', close);
    close();
  }
}

async function readGroups(connection: LdapConnection, groups: readonly string[], options: LdapOptions) {
  // Otherwise a misspelled base, or an account without access, would look as if all groups had vanished.
  if ((await connection.entry(options.base, ['objectClass'])) === undefined)
    throw new Error(`the base ${options.base} does not exist, or the bind account does not have permission to read it`);
  const root = await connection.entry('', ['supportedCapabilities']);
  const isActiveDirectory =
    root !== undefined && valuesOf(root, 'supportedCapabilities').includes(activeDirectoryCapability);
  const walk = new GroupWalk(
    connection,
    new (isActiveDirectory ? ActiveDirectorySchema : StandardSchema)(connection, options),
  );
  const readings: GroupReading[] = [];
  for (const group of groups) readings.push(await walk.read(group));
  return readings;
}

function failureText(error: unknown): string {
  if (error instanceof InvalidCredentialsError) return 'invalid credentials for the bind account';
  if (error instanceof InsufficientAccessError) return 'the bind account has insufficient access rights';
  if (isReferral(error)) return 'the server returned a referral for the base DN, but lic does not follow referrals';
  // A host with several addresses fails with one error for each, and without a message of its own.
  const text = errorMessage(error instanceof AggregateError ? error.errors[0] : error);
  if (/^(Connection closed|Socket)/.test(text)) return 'the connection was lost';
  return (error instanceof ResultCodeError ? `${error.name}: ${text.trim()}` : text).replaceAll(/\s+/g, ' ');
}
