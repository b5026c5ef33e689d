import type { LogEntry } from '@lic/interfaces';
import type { Evidence } from './judge.ts';
import type { LogArchive } from './log-archive.ts';
import { entryAt, wholeLog } from './whole-log.ts';

/** The final agreed log, read from one server, and the number of disks that have ever had each entry. */
export function gatherLog(archive: LogArchive, server: string): Pick<Evidence, 'log' | 'copiesOf'> {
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
