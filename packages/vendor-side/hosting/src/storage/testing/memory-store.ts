import type { CustomerChange, SharedStore } from '../shared/shared-store.ts';
import type { MemoryTables } from './memory-tables.ts';

/** A bug in the store, which the search must find. */
export type PlantedFault = 'writeIgnoresToken' | 'confirmIsRead';

/** One call of a store, as the database sees it. */
export interface Statement<Result> {
  readonly method: keyof SharedStore;
  /** Whether the answer waits for a standby. Otherwise a deposed primary gives it too. */
  readonly awaitsCommit: boolean;
  /** Whether it adds data, which a full disk refuses. A row that is updated in its page needs no room. */
  readonly needsRoom?: boolean;
  /** Runs when the statement arrives. The function that it returns runs at the commit. */
  begin(tables: MemoryTables, nowMs: number): () => Result;
}

type Send = <Result>(statement: Statement<Result>) => Promise<Result>;
type Work<Result> = (tables: MemoryTables, nowMs: number) => Result;

/** Turns the methods of a store into statements for a `MemoryDatabase`. */
export function memoryStore(send: Send, plantedFault: PlantedFault | undefined): Required<SharedStore> {
  const read = <Result>(method: keyof SharedStore, work: Work<Result>): Promise<Result> =>
    send({ method, awaitsCommit: false, begin: (tables, nowMs) => () => work(tables, nowMs) });
  const write = <Result>(method: keyof SharedStore, work: Work<Result>, { needsRoom = false } = {}): Promise<Result> =>
    send({ method, needsRoom, awaitsCommit: true, begin: (tables, nowMs) => () => work(tables, nowMs) });
  const tokenFor = (tables: MemoryTables, { label, token }: CustomerChange): string =>
    plantedFault === 'writeIgnoresToken' ? (tables.tokenOf(label) ?? token) : token;

  return {
    name: 'the database in memory',
    confirm: (request) =>
      send({
        method: 'confirm',
        awaitsCommit: plantedFault !== 'confirmIsRead',
        begin(tables, nowMs) {
          const seen = tables.readConfirmation(request, nowMs);
          return () => {
            const beat = tables.beat(request, nowMs);
            // A read counts nothing, so it must not cause an alarm about lost commits that would hide the fault.
            return { ...seen, beat: plantedFault === 'confirmIsRead' ? request.knownBeat + 1 : beat };
          };
        },
      }),
    reportLoss: (epoch) =>
      write('reportLoss', (tables) => {
        if (tables.epoch === epoch) tables.hasLostCommits = true;
      }),
    declareRestore: () =>
      write('declareRestore', (tables, nowMs) => {
        tables.epoch = Math.max(nowMs, tables.epoch + 1);
        tables.hasLostCommits = false;
      }),
    raiseLedgerVersion: (version) =>
      write('raiseLedgerVersion', (tables) => {
        tables.ledgerVersion = Math.max(tables.ledgerVersion, version);
      }),
    describe: (labels) => read('describe', (tables, nowMs) => tables.describe(labels, nowMs)),
    take: (takeovers) => write('take', (tables, nowMs) => takeovers.map((takeover) => tables.take(takeover, nowMs))),
    load: (labels) => read('load', (tables) => tables.load(labels)),
    write: (changes) =>
      write(
        'write',
        (tables, nowMs) => changes.map((change) => tables.write({ ...change, token: tokenFor(tables, change) }, nowMs)),
        { needsRoom: changes.some(({ operation }) => operation.kind !== 'release') },
      ),
    orphans: (query) => read('orphans', (tables, nowMs) => tables.orphans(query, nowMs)),
    readFile: (label, name, { position, length }) =>
      read(
        'readFile',
        (tables) =>
          tables
            .filesOf(label)
            .get(name)
            ?.slice(position, position + length) ?? new Uint8Array(0),
      ),
    listFiles: (label) =>
      read('listFiles', (tables) =>
        [...tables.filesOf(label)].filter(([, bytes]) => bytes.length > 0).map(([name]) => name),
      ),
    pruneFiles: (label, names, epoch) => write('pruneFiles', (tables) => tables.pruneFiles(label, names, epoch)),
    readDocument: (key) => read('readDocument', (tables) => tables.readDocument(key)),
    swapDocument: (key, expected, contents) =>
      write('swapDocument', (tables) => tables.swapDocument(key, expected, contents), { needsRoom: true }),
    async *labels() {
      yield* await read('labels', (tables) => tables.labels());
    },
    close: async () => {},
  };
}
