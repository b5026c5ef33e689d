import { errorCode } from '@lic/interfaces';

/** The system calls that {@link runningProcess} needs. */
export interface ProcessCalls {
  readonly platform: string;
  /** Reads a file below `/proc`. Returns undefined if the system has no such file. */
  readText(path: string): string | undefined;
  /** Node's `process.kill`. Signal 0 is not sent: it only asks whether the process exists. */
  kill(pid: number, signal: 0): unknown;
}

/** Some fields of /proc/PID/stat: see proc(5). */
export interface ProcessStat {
  readonly state: string;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  /** 0 if it has no controlling terminal. */
  readonly terminal: number;
  readonly foregroundGroup: number;
  readonly startTicks: string | undefined;
  /** A process whose main thread has exited has the state of a zombie too, but its other threads work on. */
  readonly isZombie: boolean;
}

/** Parses /proc/PID/stat. */
export function parseStat(stat: string): ProcessStat {
  // The name in parentheses may contain anything. State and the rest follow the last parenthesis.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const [state = '', ...numbers] = fields;
  const [parent = 0, group = 0, session = 0, terminal = 0, foregroundGroup = 0] = numbers.map(Number);
  const threads = Number(fields[17]);
  const isZombie = (state === 'Z' || state === 'X') && threads <= 1;
  return { state, parent, group, session, terminal, foregroundGroup, startTicks: fields[19], isZombie };
}

/**
 * Looks up a process. Returns undefined if it has ended, also if it is a zombie, which a container without an init
 * keeps forever. `startTicks` tells a process from a later one with its id, and is known only where `/proc` shows it.
 */
export function runningProcess(pid: number, calls: ProcessCalls): { readonly startTicks?: string } | undefined {
  // Wine shows the `/proc` of Linux, whose ids belong to other processes.
  const stat = calls.platform === 'win32' ? undefined : calls.readText(`/proc/${pid}/stat`);
  if (stat !== undefined) {
    const { state, startTicks } = parseStat(stat);
    return state === 'Z' || state === 'X' ? undefined : { startTicks };
  }
  try {
    calls.kill(pid, 0);
    return {};
  } catch (error) {
    return errorCode(error) === 'EPERM' ? {} : undefined;
  }
}
