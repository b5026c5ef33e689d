import { admin } from '@lic/common/src/remote/admin.ts';
import type { ServerListOptions } from '@lic/common/src/remote/server-list.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';

/** Options of `lic remove`. */
export interface RemoveOptions extends ServerListOptions {
  readonly json?: boolean;
  readonly session?: string;
  readonly user?: string;
  readonly host?: string;
  readonly reason: string;
}

/** `lic remove`: ends all grants of a session, a user, a host, or a user on a host. */
export async function remove({ session, user, host, reason, ...options }: RemoveOptions): Promise<number> {
  if (session !== undefined && (user ?? host) !== undefined)
    throw usageError('--session cannot be combined with --user or --host.');
  const at = host === undefined ? {} : { host };
  if (session !== undefined) return admin({ verb: 'remove', holder: { session }, reason }, options);
  if (user !== undefined) return admin({ verb: 'remove', holder: { user, ...at }, reason }, options);
  if (host !== undefined) return admin({ verb: 'remove', holder: { host }, reason }, options);
  throw usageError(
    'Specify whose grants to remove: use --session ID, --user USER, --host HOST, or --user and --host together.',
  );
}
