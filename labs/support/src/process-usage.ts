import { readdirSync, readFileSync } from 'node:fs';

/** The CPU time that a process has used so far, ms. The kernel counts in units of 10 ms. */
export function cpuMs(pid: number): number {
  return userAndSystemMs(pid, 11);
}

/** CPU time of this process's children that have ended, ms. */
export function childrenCpuMs(): number {
  return userAndSystemMs(process.pid, 13);
}

/** The CPU time of all that a process has started, whether it has ended or not, ms. */
export function descendantsCpuMs(pid: number): number {
  const ofRunning = (child: number): number => {
    try {
      return cpuMs(child) + descendantsCpuMs(child);
    } catch {
      // It has just ended, so its parent counts it.
      return 0;
    }
  };
  return childrenOf(pid).reduce((sum, child) => sum + ofRunning(child), 0) + userAndSystemMs(pid, 13);
}

function userAndSystemMs(pid: number, field: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
  return 10 * (Number(fields[field]) + Number(fields[field + 1]));
}

/** Resident memory of a process. */
export function residentBytes(pid: number): number {
  return statusBytes(pid, 'VmRSS');
}

/** The most resident memory that a process has had. */
export function peakResidentBytes(pid: number): number {
  return statusBytes(pid, 'VmHWM');
}

function statusBytes(pid: number, field: string): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return 1_024 * Number(new RegExp(`^${field}:\\s+(\\d+) kB`, 'm').exec(status)?.[1]);
}

/** The running processes that a process has started from its main thread. */
export function childrenOf(pid: number): readonly number[] {
  return readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g)?.map(Number) ?? [];
}

/** How often the running threads of a process have blocked so far, each time to wake again. `threads`: their names. */
export function wakeUpsOf(pid: number, threads = /^/): number {
  return readdirSync(`/proc/${pid}/task`)
    .map((thread) => statusOfThread(pid, thread))
    .filter((status) => threads.test(/^Name:\s(.*)/.exec(status)?.[1] ?? ''))
    .reduce((sum, status) => sum + Number(/^voluntary_ctxt_switches:\s(\d+)/m.exec(status)?.[1] ?? 0), 0);
}

/** Empty if the thread has just ended. */
function statusOfThread(pid: number, thread: string): string {
  try {
    return readFileSync(`/proc/${pid}/task/${thread}/status`, 'utf8');
  } catch {
    return '';
  }
}

/** A clock that all processes of this machine share, ms. */
export function sharedMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
