import { asConfigError } from '@lic/common/src/config/as-config-error.ts';
import type { EtcdConfig } from '@lic/common/src/config/consensus-config.ts';
import { logDirectory } from '@lic/common/src/config/data-paths.ts';
import { readTlsFiles } from '@lic/common/src/config/read-credentials.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readText } from '@lic/common/src/files/read-file.ts';
import { plugIns } from '@lic/common/src/system/plug-ins.ts';
import { unusableConfig } from '@lic/common/src/system/usage-error.ts';
import { fileLogStore, raft } from '@lic/consensus';
import { type EtcdOptions, etcd } from '@lic/consensus-etcd';
import { errorMessage, LicError, type SharedConsensus } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import type { DiskServerOptions, SharedServerOptions } from '@lic/server-app';
import type { EngineFactory } from './plug-ins.ts';

type LogOptions = Pick<DiskServerOptions, 'consensus' | 'store'> | Pick<SharedServerOptions, 'consensus'>;

type Engine = (config: ServerConfig) => Promise<LogOptions>;

/** The configured consensus engine, with its log store if it needs one. Throws `CONFIG_INVALID`. */
export async function logOptions(config: ServerConfig): Promise<LogOptions> {
  const { kind } = config.consensus;
  const engine = engines().get(kind);
  if (engine === undefined) throw unusable(kind, 'not included in this build');
  return engine(config);
}

/** The engines of this command, by `consensus.kind`. */
function engines(): ReadonlyMap<string, Engine> {
  const added = Object.entries(plugIns().engines).map(([kind, create]) => [kind, plugInEngine(create)] as const);
  return new Map([['raft', raftEngine], ['etcd', etcdEngine], ...added]);
}

const limitsOf = ({ snapshotEntries }: ServerConfig) => (snapshotEntries === undefined ? {} : { snapshotEntries });

async function raftEngine(config: ServerConfig): Promise<LogOptions> {
  return { consensus: raft(limitsOf(config)), store: fileLogStore({ directory: logDirectory(config.data), runtime }) };
}

async function etcdEngine(config: ServerConfig): Promise<LogOptions> {
  // The kind that has selected this engine has also selected its schema.
  const options = await etcdOptions(config.consensus as EtcdConfig);
  return { consensus: etcd({ ...options, limits: limitsOf(config) }) };
}

function plugInEngine(create: EngineFactory): Engine {
  return async ({ consensus: { kind, ...settings } }) => {
    let consensus: SharedConsensus | undefined;
    try {
      consensus = await create(settings);
    } catch (error) {
      throw unusable(kind, errorMessage(error), error);
    }
    if (typeof consensus?.join === 'function' && typeof consensus.create === 'function') return { consensus };
    throw new LicError(
      'OPTION_INVALID',
      `options of main: engines.${kind}: expected it to return an object with the methods join and create`,
    );
  };
}

/** The message quotes no setting, since any of them may be a secret. */
function unusable(kind: string, reason: string, cause?: unknown): LicError {
  return unusableConfig(`consensus (kind: ${kind}): ${reason}`, cause);
}

/** Reads the files that the settings for etcd name. Throws `CONFIG_INVALID`. */
export async function etcdOptions(config: EtcdConfig): Promise<EtcdOptions> {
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
