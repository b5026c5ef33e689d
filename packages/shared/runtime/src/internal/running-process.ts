import { errorCode } from '@lic/interfaces';

/** The system calls that {@link runningProcess} needs. */
export interface ProcessCalls {
  readonly platform: string;
  /** Reads a file below `/proc`. Returns undefined if the system has no such file. */
  readText(path: string): string | undefined;
  /** Node's `process.kill`. Signal 0 is not sent: it only asks whether the process exists. */
  kill(pid: number, signal: 0): unknown;
}

/**
 * Looks up a process. Returns undefined if it has ended, also if it is a zombie, which a container without an init
 * keeps for good. `startTicks` tells a process from a later one with its id, and is known only where `/proc` shows it.
 */
export function runningProcess(pid: number, calls: ProcessCalls): { readonly startTicks?: string } | undefined {
  // Wine shows the `/proc` of Linux, whose ids belong to other processes.
  const stat = calls.platform === 'win32' ? undefined : calls.readText(`/proc/${pid}/stat`);
  if (stat !== undefined) {
    // The name in parentheses may contain anything. State and the rest follow the last parenthesis.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return fields[0] === 'Z' || fields[0] === 'X' ? undefined : { startTicks: fields[19] };
  }
  try {
    calls.kill(pid, 0);
    return {};
  } catch (error) {
    return errorCode(error) === 'EPERM' ? {} : undefined;
  }
}
