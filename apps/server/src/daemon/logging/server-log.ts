import { join } from 'node:path';
import { backgroundOutput, writeOnce } from '@lic/common/src/output/background-output.ts';
import { withPriority } from '@lic/common/src/output/journal.ts';
import type { LineBuffer } from '@lic/common/src/output/line-buffer.ts';
import type { Runtime } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';

/** The lines that are saved in the data directory if standard error does not take them before the exit. */
const lastLinesMax = 100;
/** How long dropped lines are reported after they were noticed. */
export const droppedNoticeMs = 3_600_000;

/** Where a server's log lines go. */
export type ServerLog = Pick<LineBuffer, 'write' | 'dropped'>;

/** Opens standard error for a server's log. `lockedData` returns the data directory once the server may write there. */
export function openServerLog(lockedData: () => string | undefined, clock: Pick<Runtime, 'now'>): ServerLog {
  const last: string[] = [];
  const output = backgroundOutput(2, {
    gapLine(droppedTotal) {
      const time = new Date(clock.now()).toISOString();
      const msg = 'log lines were dropped because they could not be written to standard error';
      return withPriority(`${JSON.stringify({ level: 'warn', time, pid: process.pid, droppedTotal, msg })}\n`);
    },
    onUnwritten() {
      const data = lockedData();
      if (data !== undefined) writeOnce(join(data, 'last-lines.log'), last.join(''));
    },
  });
  return {
    write(line) {
      if (last.push(line) > lastLinesMax) last.shift();
      output.write(withPriority(line));
    },
    get dropped() {
      return output.dropped;
    },
  };
}

/** Returns a function that lists the notice about recently dropped lines. */
export function droppedLineNotices(dropped: () => number, clock: Pick<Runtime, 'monotonic'>): () => readonly Notice[] {
  let seen = { count: 0, atMs: -Infinity };
  return () => {
    const count = dropped();
    if (count > seen.count) seen = { count, atMs: clock.monotonic() };
    if (clock.monotonic() - seen.atMs >= droppedNoticeMs) return [];
    return [notice('LOG_LINES_DROPPED', `The server has dropped ${count} of its log lines since it started.`)];
  };
}
