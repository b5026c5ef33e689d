import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { ownCommand } from '@lic/common/src/system/own-command.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import type { Timer } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { isWorkingDirectoryGone } from '@lic/runtime/internal/files';
import { guardName } from './helper-processes.ts';
import type { JobProcess } from './job-processes.ts';
import { processTable, procTable } from './process-table.ts';

/**
 * A watchdog script that outlives this process. Its argument is the seconds until SIGKILL (empty for never). The first
 * line of its input has the program's pid and start time, each further line has the job's processes, and an empty line
 * says that the job is over. If the input closes instead, it runs `lic stop-job`, so an ordinary job costs no second Node.
 *
 * - The message is written in the background, since its reader may have stalled.
 * - Node gets no terminal, because it would reset the terminal's modes at its exit.
 * - An upgrade may have removed `lic` or its Node. The script then stops at least the program.
 */
const script = `read -r pid start && [ -n "$pid" ] || exit
set -- "$pid" "$start" "$1"
while read -r line; do [ -z "$line" ] && exit; job=$line; done
kill -0 "$1" 2>/dev/null && echo "lic: lic run was killed and its seat was lost; stopping the program" >&2 &
exec >/dev/null 2>&1
printf %s "$job" | eval "$LIC_STOP_JOB $3" && exit
same() { grep -q " $2 " "/proc/$1/stat"; }
{ [ -z "$2" ] || same "$@"; } && kill -TERM "$1" && kill -CONT "$1"
[ -n "$2" ] && [ -n "$3" ] && sleep "$3" && same "$@" && kill -KILL "$1"`;

/** Short jobs end before this, and so don't pay for `ps`. */
const psDelayMs = 1_000;

/** The watchdog of a program. */
export interface Guard {
  /** Names the program, once it has started. */
  watch(pid: number): GuardedJob;
  /** Ends the watchdog, because the job is over or could not be started. */
  release(): void;
}

/** A running program and its descendants. */
export interface GuardedJob {
  /** The program, with its start time if that is known by now. */
  readonly program: JobProcess;
  /** Replaces the processes that the watchdog would stop. */
  record(processes: readonly JobProcess[]): void;
}

interface GuardOptions {
  /** Undefined for never. */
  readonly killAfterSeconds: number | undefined;
  /** The connections to the agent. The watchdog keeps them open, so the seats stay taken until the job has ended. */
  readonly connections: readonly Socket[];
}

/**
 * Stops the job if this process is killed (`kill -9`, out of memory), since the job would then have no seat. Start the
 * first one before the program: if the process group were stopped during the watchdog's fork, this process would hang.
 */
export function startGuard({ killAfterSeconds, connections }: GuardOptions): Guard {
  // On Windows, Node's job object ends the program with this process.
  if (process.platform === 'win32') return { watch: (pid) => ({ program: { pid }, record() {} }), release() {} };
  const args = ['-c', script, guardName, String(killAfterSeconds ?? '')];
  // The shell needs the executable's real path, which is `process.execPath` even if an upgrade has removed it.
  const [, ownArguments] = ownCommand('stop-job');
  const guard = spawn('/bin/sh', args, {
    // The shell would complain of a deleted directory.
    cwd: isWorkingDirectoryGone() ? '/' : undefined,
    stdio: ['pipe', 'ignore', 'inherit', ...connections.filter(({ destroyed }) => !destroyed)],
    // In its own session, so that a signal to this process group does not end it.
    detached: true,
    // As an argument, the command would make `pkill -f node` end the watchdog too.
    env: { ...process.env, LIC_STOP_JOB: [process.execPath, ...ownArguments].map(quoted).join(' ') },
  });
  // Node stops reading a socket that it has passed to a child.
  for (const connection of connections) connection.resume();
  // Without a shell the program runs unguarded.
  guard.on('error', () => {});
  guard.stdin?.on('error', () => {});
  guard.unref();
  const write = (line: string): void => void guard.stdin?.write(`${line}\n`);
  let timer: Timer | undefined;
  const record = (processes: readonly JobProcess[]): void => {
    timer?.cancel();
    write(JSON.stringify(processes));
  };
  return {
    watch(pid) {
      const start = processTable === procTable ? procTable.find(pid)?.start : undefined;
      let program: JobProcess = { pid, start, isProgram: true };
      write(`${pid} ${start ?? ''}\n${JSON.stringify([program])}`);
      const identify = (): void => {
        program = { ...program, start: processTable.find(pid)?.start };
        record([program]);
      };
      if (start === undefined) timer = runtime.setTimer(psDelayMs, identify, { keepAlive: false });
      return {
        get program() {
          return program;
        },
        record,
      };
    },
    release() {
      timer?.cancel();
      guard.stdin?.end('\n');
    },
  };
}
