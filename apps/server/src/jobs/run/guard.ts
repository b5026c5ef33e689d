import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { runtime } from '@lic/runtime';
import { isWorkingDirectoryGone } from '@lic/runtime/internal/files';
import { ownCommand } from '../../system/own-command.ts';
import { quoted } from '../../system/shell-words.ts';
import type { JobProcess } from './job-processes.ts';
import { processTable, procTable } from './process-table.ts';

/**
 * A watchdog script that outlives this process. Its arguments are the program's pid, its start time, the seconds until
 * SIGKILL (empty for never), and the job's processes. Each line of its input replaces those, and an empty line says
 * that the job is over. If the input closes instead, it runs `lic stop-job`, so an ordinary job costs no second Node.
 *
 * - The message is written in the background, since its reader may have stalled.
 * - Node gets no terminal, because it would reset the terminal's modes at its exit.
 * - An upgrade may have removed `lic` or its Node. The script then stops at least the program.
 */
const script = `job=$4
while read -r line; do [ -z "$line" ] && exit; job=$line; done
kill -0 "$1" 2>/dev/null && echo "lic: lic run was killed and its seat was lost; stopping the program" >&2 &
exec >/dev/null 2>&1
printf %s "$job" | eval "$LIC_STOP_JOB $3" && exit
same() { grep -q " $2 " "/proc/$1/stat"; }
{ [ -z "$2" ] || same "$@"; } && kill -TERM "$1" && kill -CONT "$1"
[ -n "$2" ] && [ -n "$3" ] && sleep "$3" && same "$@" && kill -KILL "$1"`;

/** Short jobs end before this, and so don't pay for `ps`. */
const psDelayMs = 1_000;

/** The watchdog of a running program. */
export interface Guard {
  /** The program, with its start time if that is known by now. */
  readonly program: JobProcess;
  /** Replaces the processes that the watchdog would stop. */
  record(processes: readonly JobProcess[]): void;
  /** Ends the watchdog, because the job is over. */
  release(): void;
}

interface GuardOptions {
  /** Undefined for never. */
  readonly killAfterSeconds: number | undefined;
  /** The connection to the agent. The watchdog keeps it open, so the seat stays taken until the job has ended. */
  readonly connection: Socket | undefined;
}

/** Stops the job if this process is killed (`kill -9`, out of memory), since the job would then have no seat. */
export function guardProgram(pid: number, { killAfterSeconds, connection }: GuardOptions): Guard {
  // On Windows, Node's job object ends the program with this process.
  if (process.platform === 'win32') return { program: { pid }, record() {}, release() {} };
  const start = processTable === procTable ? procTable.find(pid)?.start : undefined;
  let program: JobProcess = { pid, start, isProgram: true };
  const job = JSON.stringify([program]);
  const args = ['-c', script, 'lic-run-guard', String(pid), start ?? '', String(killAfterSeconds ?? ''), job];
  // The shell needs the executable's real path, which is `process.execPath` even if an upgrade has removed it.
  const [, ownArguments] = ownCommand('stop-job');
  const guard = spawn('/bin/sh', args, {
    // The shell would complain of a deleted directory.
    cwd: isWorkingDirectoryGone() ? '/' : undefined,
    stdio: ['pipe', 'ignore', 'inherit', connection?.destroyed === false ? connection : 'ignore'],
    // In its own session, so that a signal to this process group does not end it.
    detached: true,
    // As an argument, the command would make `pkill -f node` end the watchdog too.
    env: { ...process.env, LIC_STOP_JOB: [process.execPath, ...ownArguments].map(quoted).join(' ') },
  });
  // Node stops reading a socket that it has passed to a child.
  connection?.resume();
  // Without a shell the program runs unguarded.
  guard.on('error', () => {});
  guard.stdin?.on('error', () => {});
  guard.unref();
  const write = (processes: readonly JobProcess[]): void => void guard.stdin?.write(`${JSON.stringify(processes)}\n`);
  const identify = (): void => {
    program = { ...program, start: processTable.find(pid)?.start };
    write([program]);
  };
  const timer = start === undefined ? runtime.setTimer(psDelayMs, identify, { keepAlive: false }) : undefined;
  return {
    get program() {
      return program;
    },
    record(processes) {
      timer?.cancel();
      write(processes);
    },
    release() {
      timer?.cancel();
      guard.stdin?.end('\n');
    },
  };
}
