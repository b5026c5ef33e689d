import type { Notice } from '@lic/protocol';
import { quoted } from '../system/shell-words.ts';

/** The absolute paths of a server's files. */
export interface ServerPaths {
  readonly config: string | undefined;
  readonly license: readonly string[];
  /** The certificate that the server shows. */
  readonly certificate: string;
}

/** The advice of a notice with this server's files in its commands, so that they work in any directory. */
export function adviceWithPaths({ code, advice }: Notice, { config, license, certificate }: ServerPaths): string {
  if (code === 'PROXY_REFUSES_CERTIFICATE') return advice.replace('DATA/tls.pem', () => quoted(certificate));
  const [file, ...others] = license;
  // Of several files, only the administrator knows which one is new.
  if (code === 'LICENSE_NOT_LOADED' && file !== undefined && others.length === 0)
    return advice.replace(' FILE`', () => ` ${quoted(file)}\``);
  return config === undefined ? advice : advice.replace(' --reread`', () => ` --reread -c ${quoted(config)}\``);
}
