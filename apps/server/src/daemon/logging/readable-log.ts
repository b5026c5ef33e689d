import { plain } from '@lic/common/src/output/print.ts';

/** The number of log lines shown when a server fails to start. */
const linesMax = 5;
/** Fields that are left out or shown elsewhere. */
const known = new Set(['level', 'time', 'pid', 'msg']);

/** The last lines of a server's log as sentences. */
export function readableLogEnd(log: string): readonly string[] {
  return log.trimEnd().split('\n').slice(-linesMax).map(readable);
}

function readable(line: string): string {
  try {
    const entry = JSON.parse(line) as Readonly<Record<string, unknown>>;
    const facts = Object.entries(entry).filter(([key]) => !known.has(key));
    const tail = facts.map(([key, value]) => `${key}=${typeof value === 'string' ? value : JSON.stringify(value)}`);
    return plain([`${String(entry['level'])}: ${String(entry['msg'])}`, ...tail].join('  '));
  } catch {
    // Not a line of the logger, such as output of Node.
    return plain(line);
  }
}
