import type { DirectoryConfig } from '@lic/common/src/config/directory-config.ts';
import { readAuthorities, readSecret } from '@lic/common/src/config/read-credentials.ts';
import type { DirectoryOptions } from '@lic/server-app';
import { type LdapSettings, processDirectory } from './directory-process.ts';

/** Creates the directory of a configuration, and reads its files. It connects to nothing. Throws `CONFIG_INVALID`. */
export async function readDirectory(config: DirectoryConfig | undefined): Promise<DirectoryOptions | undefined> {
  if (config === undefined) return undefined;
  return { source: processDirectory(await readLdapSettings(config)), everyMs: config.every };
}

/** Throws `CONFIG_INVALID`. */
export async function readLdapSettings(config: DirectoryConfig): Promise<LdapSettings> {
  const { url: urls, base, bindDn: dn, passwordFile, userAttribute } = config;
  const bind =
    dn && passwordFile ? { dn, password: await readSecret('directory.passwordFile', passwordFile) } : undefined;
  const ca = config.ca && (await readAuthorities('directory.ca', config.ca));
  return { urls, base, bind, ca, userAttribute };
}
