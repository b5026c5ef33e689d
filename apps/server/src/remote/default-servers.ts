import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { readIdentity } from '../keys/key-files.ts';
import { services } from '../system/services/this-system.ts';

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

/** Undefined without a license: the packages install a configuration on every machine, not only on servers. */
export async function configuredTriad(path = services.firstConfig): Promise<ConfiguredTriad | undefined> {
  if (!existsSync(path)) return undefined;
  // A job on a machine without a server should not wait for these modules to load.
  const { membersIn } = await import('../config/site-members.ts');
  const [member] = await membersIn(path, { first: path, isOwn: true });
  if (member === undefined || member.servers.length === 0) return undefined;
  const { address, key, token } = await ownServer(path);
  const all = member.servers.map(({ addresses: [first = ''] }, at) => ({ address: first, name: '', rank: at + 1 }));
  // Who can't read the identity key asks the local address besides all others.
  const own = all.find((one, at) => all.length === 1 || one.address === address || member.servers[at]?.key === key);
  const others = all.filter((one) => address === undefined || one !== own).map((one) => ({ ...one, token: undefined }));
  const local = address === undefined ? [] : [{ address, name: '', rank: own?.rank, token }];
  return { servers: [...local, ...others], vendorKey: member.vendorKeys.join('\n') };
}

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
