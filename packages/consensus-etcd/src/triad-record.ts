import { errorMessage, isLicError, LicError, type SharedJoin } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { Gateway } from './gateway/gateway.ts';
import { EtcdRefusal } from './gateway/refusal.ts';
import { createdAt, put, read, transact } from './gateway/transaction.ts';
import { troubleOf } from './gateway/trouble.ts';
import { keysOf } from './keys.ts';
import type { EtcdSettings } from './options.ts';

/** Format of everything under a namespace. */
const formatVersion = 1;
/** Largest triad record in bytes (the contract's limit). */
const recordBytesMax = 64 * 1024;
/** Interval of reports that the server waits for etcd. Milliseconds. */
const askMs = 2_000;

/** Reads the triad's record. The first server creates it, by a transaction that compares first. */
export async function joinTriad(settings: EtcdSettings, join: SharedJoin): Promise<Uint8Array> {
  const { runtime, logger, proposal, signal } = join;
  if (proposal.length > recordBytesMax)
    throw refused(`The triad's record is ${proposal.length} bytes long; the limit is ${recordBytesMax}.`);
  const gateway = new Gateway(settings, runtime, logger);
  const key = keysOf(settings.namespace).triad;
  const transaction = {
    compare: [createdAt(key, 0)],
    success: [put(key, storedRecord(proposal)), read(key)],
    failure: [read(key)],
  };
  try {
    for (;;) {
      try {
        const { reads } = await transact(gateway, transaction, { signal, forMs: askMs });
        return recordIn(reads[0]?.found[0]?.value, settings.namespace);
      } catch (error) {
        signal.throwIfAborted();
        if (isLicError(error, 'CONSENSUS_REFUSED')) throw error;
        if (error instanceof EtcdRefusal && isPermanent(error, settings)) throw refused(denial(error, settings), error);
        const isDenied = error instanceof EtcdRefusal && error.remedy === 'permission';
        const reason = isDenied ? denial(error, settings) : `The server is waiting for etcd: ${errorMessage(error)}`;
        join.onWaiting(reason, troubleOf(error).cause);
        await sleep(runtime, askMs / 4, { signal });
        signal.throwIfAborted();
      }
    }
  } finally {
    gateway.close();
  }
}

/** Whether the server's configuration has to change, as opposed to something in etcd. */
function isPermanent({ remedy }: EtcdRefusal, { user }: EtcdSettings): boolean {
  return remedy === 'permission' ? user === undefined : remedy !== 'space';
}

function denial({ message }: EtcdRefusal, { namespace }: EtcdSettings): string {
  return `etcd denied access to this server: ${message}. Its user must be able to read and write "${namespace}/".`;
}

/** The value of the triad's key. */
export function storedRecord(record: Uint8Array): Buffer {
  return Buffer.concat([Buffer.of(formatVersion), record]);
}

/** The record under the triad's key. Throws `CONSENSUS_REFUSED` if the namespace has another format. */
export function recordIn(value: Buffer | undefined, namespace: string): Uint8Array {
  if (value?.[0] === formatVersion) return new Uint8Array(value.subarray(1));
  throw refused(
    `The data under "${namespace}/" in etcd has format ${value?.[0] ?? 'unknown'}; this version supports format ${formatVersion}. Use a later version, ` +
      'or another namespace.',
  );
}

function refused(message: string, cause?: unknown): LicError {
  return new LicError('CONSENSUS_REFUSED', message, { cause });
}
