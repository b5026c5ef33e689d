import { decodeBatch, firstIndexIn, keysOf } from '@lic/consensus-etcd/internal';
import type { LogEntry } from '@lic/interfaces';
import { serverNames } from '@lic/support/triad-under-test';
import type { Lab } from '../lab.ts';
import type { Evidence } from './checker.ts';
import type { LogArchive } from './log-archive.ts';
import { entryAt, wholeLog } from './whole-log.ts';

type AgreedLog = Pick<Evidence, 'log' | 'copiesOf'>;

/** Stops the servers of a lab that has recovered, so that their logs are complete, and reads what the checker needs. */
export async function gatherEvidence(
  { triad, clientHosts, logs, etcd }: Lab,
  status: Evidence['status'],
): Promise<Evidence> {
  await Promise.all(serverNames.map((name) => triad.stopServer(name)));
  const log = etcd === undefined ? logOnDisks(logs, serverNames[0]) : await logInEtcd(etcd.endpoints);
  return { notes: clientHosts.notes(), status, ...log };
}

/** For runs too short for a snapshot. Replication is etcd's job, so each entry counts as being on all its members. */
async function logInEtcd(endpoints: readonly string[]): Promise<AgreedLog> {
  const { from, end } = keysOf('lic').log;
  const body = JSON.stringify({ key: btoa(from), range_end: btoa(end) });
  const response = await fetch(`${endpoints[0]}/v3/kv/range`, { method: 'POST', body });
  const { kvs } = (await response.json()) as { kvs: { key: string; value: string }[] };
  const log = kvs.flatMap(({ key, value }) => decodeBatch(firstIndexIn(atob(key)), Buffer.from(value, 'base64')));
  return { log, copiesOf: () => endpoints.length };
}

/** The final agreed log, read from one server, and the number of disks that have ever had each entry. */
function logOnDisks(archive: LogArchive, server: string): AgreedLog {
  const pieces = archive.pieces();
  const [end] = archive.now(server).toSorted((a, b) => b.number - a.number);
  if (end === undefined) throw new Error(`${server} has no log`);
  const copiesOf = ({ index, term, data }: LogEntry): number => {
    const having = pieces.filter((piece) => {
      const entry = entryAt(piece, index);
      return entry?.term === term && Buffer.compare(entry.data, data) === 0;
    });
    return new Set(having.map((piece) => piece.server)).size;
  };
  return { log: wholeLog(pieces, end), copiesOf };
}
