import type { X509Certificate } from 'node:crypto';
import { isEtcd } from '@lic/common/src/config/consensus-config.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { readPem } from '@lic/common/src/files/read-file.ts';
import { certificatesIn } from '@lic/runtime/internal/pem';

/** The certificates in the files of one kind of connection. */
export interface CertificateFiles {
  /** The configuration key under which `cert` and `ca` are set. */
  readonly key: 'tls' | 'consensus.tls' | 'directory' | 'signIn' | 'alerts';
  /** This server's certificate, and the chain that it sends. */
  readonly cert: readonly X509Certificate[];
  /** The CAs that it trusts. */
  readonly ca: readonly X509Certificate[];
}

/**
 * Reads every certificate that a configuration names. Never rejects: the code that uses a file reports if it can't be
 * read.
 */
export function readCertificateFiles(config: ServerConfig): Promise<readonly CertificateFiles[]> {
  const { tls, consensus, directory, signIn, alerts } = config;
  const read = async (
    key: CertificateFiles['key'],
    paths: { readonly cert?: string | undefined; readonly ca?: string | undefined } | undefined,
  ): Promise<CertificateFiles> => ({ key, cert: await readAll(paths?.cert), ca: await readAll(paths?.ca) });
  return Promise.all([
    read('tls', tls),
    read('consensus.tls', isEtcd(consensus) ? consensus.tls : undefined),
    read('directory', directory),
    read('signIn', signIn),
    read('alerts', alerts),
  ]);
}

async function readAll(path: string | undefined): Promise<readonly X509Certificate[]> {
  return path === undefined ? [] : certificatesIn(String(await readPem(path).catch(() => '')));
}
