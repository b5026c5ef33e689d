import type { EtcdConfig } from '@lic/common/src/config/consensus-config.ts';
import { checkNamespaceEmpty, type LogReader, type LogSeed, peekLog, seedLog } from '@lic/consensus-etcd/internal';
import { errorMessage, isLicError, LicError, silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { etcdOptions } from '../daemon/log-options.ts';

/** Each request to etcd has its own time limit. */
const context = { runtime, logger: silentLogger, signal: new AbortController().signal };

/** The longest time for reading the whole log from etcd, ms. */
const readMsMax = 60_000;

/** Passes the whole log to a reader, and changes nothing. Throws as {@link peekLog} does. */
export async function readEtcdLog(config: EtcdConfig, reader: LogReader): Promise<void> {
  const timeout = new AbortController();
  const timer = runtime.setTimer(readMsMax, () => timeout.abort());
  try {
    await peekLog(await etcdOptions(config), reader, { ...context, signal: timeout.signal });
  } finally {
    timer.cancel();
  }
}

/** Throws `RESTORE_NOT_POSSIBLE` unless etcd answers, and its namespace has no triad. */
export async function checkEtcdEmpty(config: EtcdConfig): Promise<void> {
  await checkNamespaceEmpty(await etcdOptions(config), context).catch(failed);
}

/** Begins a triad in etcd. Throws as {@link checkEtcdEmpty} does. */
export async function seedEtcd(config: EtcdConfig, seed: LogSeed): Promise<void> {
  await seedLog(await etcdOptions(config), seed, context).catch(failed);
}

function failed(cause: unknown): never {
  if (isLicError(cause, 'RESTORE_NOT_POSSIBLE')) throw cause;
  throw new LicError('RESTORE_NOT_POSSIBLE', `The backup can't be written to etcd: ${errorMessage(cause)}`, { cause });
}
