import { existsSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import type { LicError } from '@lic/interfaces';
import { isClosed, publicCopyPath, publicCopyState } from '../config/public-copy.ts';
import { readIdentity } from '../keys/key-files.ts';
import { plain, printError } from '../output/print.ts';
import { services } from '../system/services/this-system.ts';
import { quoted } from '../system/shell-words.ts';
import { usageError } from '../system/usage-error.ts';

/** The servers of a `lic triad` on this machine. */
export const triadAddresses = ['tcp://127.0.0.1:7411', 'tcp://127.0.0.1:7421', 'tcp://127.0.0.1:7431'];

/** What a server's configuration says about its triad. */
export interface ConfiguredTriad {
  /** This machine's server comes first, and only it has a token, if that can be read. */
  readonly servers: readonly { address: string; name: string; rank: number | undefined; token: string | undefined }[];
  /** The vendor's public keys, one on each line. */
  readonly vendorKey: string;
}

/** The configuration in the directory of `lic setup` or `lic init`. Undefined for any other, such as `lic triad`'s. */
export function configIn(directory: string): string | undefined {
  if (['license.json', 'vendor'].every((name) => existsSync(join(directory, name)))) return undefined;
  return ['lic.yaml', 'config.yaml'].map((name) => resolve(directory, name)).find((path) => existsSync(path));
}

/**
 * Undefined without a vendor key: the packages install a configuration on every machine, not only on servers. Throws
 * `USAGE` if the configuration may have servers that this account can't learn, since other servers are no substitute.
 */
export async function configuredTriad(path = services.firstConfig): Promise<ConfiguredTriad | undefined> {
  const source = await sourceOf(path);
  if (!existsSync(source)) return undefined;
  // A job on a machine without a server should not wait for these modules to load.
  const { membersIn, namesVendorKey, textOf } = await import('../config/site-members.ts');
  const [member] = await membersIn(path, { first: path, isOwn: true });
  const isOutdated = source !== path && (await publicCopyState(path)) === 'outdated';
  if (member === undefined || member.servers.length === 0) {
    if (isOutdated) throw usageError(outdatedCopy(path));
    if (namesVendorKey(await textOf(path))) throw unusableConfig(path);
    return undefined;
  }
  if (isOutdated && !reportedOutdated.has(path)) {
    reportedOutdated.add(path);
    printError(plain(outdatedCopy(path)));
  }
  const { address, key, token } = await ownServer(source);
  const all = member.servers.map(({ addresses: [first = ''] }, at) => ({ address: first, name: '', rank: at + 1 }));
  // Who can't read the identity key asks the local address besides all others.
  const own = all.find((one, at) => all.length === 1 || one.address === address || member.servers[at]?.key === key);
  const others = all.filter((one) => address === undefined || one !== own).map((one) => ({ ...one, token: undefined }));
  const local = address === undefined ? [] : [{ address, name: '', rank: own?.rank, token }];
  return { servers: [...local, ...others], vendorKey: member.vendorKeys.join('\n') };
}

/** One command looks for its servers several times. */
const reportedOutdated = new Set<string>();

/** The configuration, or its public copy if this account can't read it. Throws `USAGE` if it can read neither. */
export async function sourceOf(path: string): Promise<string> {
  if (!(await isClosed(path))) return path;
  const copy = publicCopyPath(path);
  if (existsSync(copy) && !(await isClosed(copy))) return copy;
  const isListed = (await stat(path).catch(() => undefined)) !== undefined;
  const fix = isListed ? `To write that copy, run: ${protectCommand(path)}` : `Ask for access to ${dirname(path)}.`;
  throw usageError(
    `This account can read neither ${path} nor its public copy, so the servers are unknown. Pass --servers HOST and --vendor-key FILE. ${fix}`,
  );
}

/** The error for a configuration that yields no servers. */
export const unusableConfig = (path: string): LicError =>
  usageError(
    `${path} or its license can't be used. Run lic serve --check for details, or pass --servers HOST instead.`,
  );

const outdatedCopy = (path: string): string =>
  `${path} has changed since its public copy was written. To update the copy, run: ${protectCommand(path)}`;

const protectCommand = (path: string): string =>
  services.commands.asAdministrator(`lic site protect -c ${quoted(path)}`);

/** Empty if the configuration has a mistake, since its server then does not start either. */
async function ownServer(path: string): Promise<Partial<Record<'address' | 'key' | 'token', string | undefined>>> {
  const { readServerConfig } = await import('../config/server-config.ts');
  const { adminTokenPath } = await import('../config/admin-token.ts');
  const config = await readServerConfig(path).catch(() => undefined);
  if (config === undefined) return {};
  const bound = config.listen.find((address) => address.startsWith('tls:')) ?? config.listen[0];
  return {
    address: bound?.replace(/\/\/(0\.0\.0\.0|\[::\]):/, '//127.0.0.1:'),
    key: (await readIdentity(config.identity).catch(() => undefined))?.publicKey,
    token: (await readFile(adminTokenPath(config.data), 'utf8').catch(() => undefined))?.trim(),
  };
}
