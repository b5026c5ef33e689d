import { type ConfiguredMember, LicError } from '@lic/interfaces';
import { Gateway } from '../gateway/gateway.ts';
import { createdAt, type Operation, put, read, transact } from '../gateway/transaction.ts';
import { keysOf } from '../keys.ts';
import { type EtcdOptions, settingsOf } from '../options.ts';
import { storedRecord } from '../triad-record.ts';
import { encodeBatch } from './batch.ts';
import type { PeekContext } from './peek-log.ts';
import { makeNewest, writeChunks } from './snapshot.ts';

/** How long etcd may take to answer one request, ms. */
const answerMs = 10_000;
/** The log begins with a gap, so that every server loads the snapshot. */
const seedIndex = 2;
/** The random part of the snapshot's name, which keeps the chunks of two attempts apart. */
const nameBytes = 9;

/** The beginning of a triad that has a state before its first entry. */
export interface LogSeed {
  /** The triad's record, as `join` returns it. */
  readonly record: Uint8Array;
  readonly members: readonly ConfiguredMember[];
  /** A snapshot of the state machine. */
  readonly state: AsyncIterable<Uint8Array>;
}

/** @throws `RESTORE_NOT_POSSIBLE` if the namespace has a triad, and the errors of etcd. */
export async function checkNamespaceEmpty(options: EtcdOptions, context: PeekContext): Promise<void> {
  using namespace = emptyNamespace(options, context);
  await namespace.write([]);
}

/**
 * Begins a triad in an empty namespace. The last transaction makes all of it visible, so an interrupted call leaves no
 * triad, and may be repeated.
 *
 * @throws `RESTORE_NOT_POSSIBLE` if the namespace has a triad, and the errors of etcd.
 */
export async function seedLog(options: EtcdOptions, seed: LogSeed, context: PeekContext): Promise<void> {
  const record = storedRecord(seed.record);
  using namespace = emptyNamespace(options, context, record);
  const { keys, write } = namespace;
  const name = `${seedIndex}-${Buffer.from(context.runtime.random(nameBytes)).toString('base64url')}`;
  const written = await writeChunks(keys, name, seed.state, write);
  await write([
    put(keys.triad, record),
    put(keys.batch(seedIndex), encodeBatch(1, [{ kind: 'noop', data: new Uint8Array(0) }])),
    ...makeNewest(keys, { index: seedIndex, batch: seedIndex, members: seed.members, ...written }),
  ]);
}

/** Writes only while the namespace has no triad. If it has `own`, a retry has found the write of its first attempt. */
function emptyNamespace(options: EtcdOptions, { runtime, logger, signal }: PeekContext, own?: Buffer) {
  const settings = settingsOf(options);
  const keys = keysOf(settings.namespace);
  const gateway = new Gateway(settings, runtime, logger);
  const write = async (success: readonly Operation[]): Promise<void> => {
    const transaction = { compare: [createdAt(keys.triad, 0)], success, failure: [read(keys.triad)] };
    const { succeeded, reads } = await transact(gateway, transaction, { signal, forMs: answerMs });
    if (succeeded || (own !== undefined && reads[0]?.found[0]?.value.equals(own))) return;
    throw new LicError(
      'RESTORE_NOT_POSSIBLE',
      `The namespace "${settings.namespace}" in etcd already has a triad, which may be newer than the backup. To restore the backup anyway, stop all servers and configure another consensus.namespace.`,
    );
  };
  return { keys, write, [Symbol.dispose]: () => gateway.close() };
}
