import { fileLogStore, raft } from '@lic/consensus';
import { type EtcdOptions, etcd } from '@lic/consensus-etcd';
import { runtime } from '@lic/runtime';
import type { DiskServerOptions, SharedServerOptions } from '@lic/server-app';
import { asConfigError } from '../config/as-config-error.ts';
import type { EtcdConfig } from '../config/consensus-config.ts';
import { logDirectory } from '../config/data-paths.ts';
import { readTlsFiles } from '../config/read-credentials.ts';
import type { ServerConfig } from '../config/server-config.ts';
import { fileKinds } from '../files/file-kinds.ts';
import { readText } from '../files/read-file.ts';

type LogOptions = Pick<DiskServerOptions, 'consensus' | 'store'> | Pick<SharedServerOptions, 'consensus'>;

/** The configured consensus engine, with its log store if it needs one. */
export async function logOptions(config: ServerConfig): Promise<LogOptions> {
  const { consensus, snapshotEntries, data } = config;
  const limits = snapshotEntries === undefined ? {} : { snapshotEntries };
  if (consensus.kind === 'etcd') return { consensus: etcd({ ...(await etcdOptions(consensus)), limits }) };
  return { consensus: raft(limits), store: fileLogStore({ directory: logDirectory(data), runtime }) };
}

async function etcdOptions(config: EtcdConfig): Promise<EtcdOptions> {
  const { endpoints, namespace, username, password, passwordFile, tls } = config;
  const secret =
    passwordFile === undefined
      ? password
      : (
          await asConfigError(
            'consensus.passwordFile',
            passwordFile,
            'a file',
            readText(passwordFile, fileKinds.password),
          )
        ).trimEnd();
  return {
    endpoints,
    namespace,
    ...(username === undefined || secret === undefined ? {} : { user: { name: username, password: secret } }),
    ...(tls === undefined ? {} : { tls: await readTlsFiles('consensus.tls', tls) }),
  };
}
