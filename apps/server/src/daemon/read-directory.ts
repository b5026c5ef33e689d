import { X509Certificate } from 'node:crypto';
import type { DirectoryOptions } from '@lic/server-app';
import { asConfigError } from '../config/as-config-error.ts';
import type { DirectoryConfig } from '../config/directory-config.ts';
import { readSecret } from '../config/read-credentials.ts';
import { fileKinds } from '../files/file-kinds.ts';
import { readText } from '../files/read-file.ts';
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
  const ca = config.ca && (await asConfigError('directory.ca', config.ca, 'certificates in PEM', readCa(config.ca)));
  return { urls, base, bind, ca, userAttribute };
}

async function readCa(path: string): Promise<string> {
  const pem = await readText(path, fileKinds.certificates);
  // Throws if the file has no certificate. TLS would silently ignore that.
  void new X509Certificate(pem);
  return pem;
}
