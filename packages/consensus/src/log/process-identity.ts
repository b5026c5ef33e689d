import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { errorCode } from '@lic/interfaces';

/** Identifies a process, so that a leftover lock can be told from a live one. */
export interface ProcessIdentity {
  readonly pid: number;
  /** When the process started, in the system's own units; `0` if unknown. It tells apart processes with the same id. */
  readonly startedAt: string;
  /** An id that changes with each boot of the machine; `0` if unknown. */
  readonly bootId: string;
  isAlive(other: Omit<ProcessIdentity, 'isAlive'>): Promise<boolean>;
}

/** Access to the system's information about processes. */
export interface ProcessTable {
  readonly platform: string;
  readonly pid: number;
  /** Reads a text file. Returns undefined if it does not exist, and throws all other errors. */
  readText(path: string): Promise<string | undefined>;
  /** Output of a program; undefined if it does not exist or fails. */
  run(program: string, args: readonly string[]): Promise<string | undefined>;
  isThere(pid: number): boolean;
}

/**
 * Identifies this process by Linux's `/proc`, elsewhere by `ps` or PowerShell. Throws if `/proc` can't be read now (too
 * many open files), since a lock with half an identity would look dead to others.
 */
export async function currentProcess(table: ProcessTable = processTable): Promise<ProcessIdentity> {
  const { pid } = table;
  const bootId = (await table.readText('/proc/sys/kernel/random/boot_id'))?.trim() ?? '0';
  const hasProc = (await procStart(table, pid)) !== undefined;
  const startOf = hasProc ? procStart : toolStart;
  const startedAt = (await startOf(table, pid)) ?? '0';
  return {
    pid,
    startedAt,
    bootId,
    async isAlive(other) {
      if (other.bootId !== bootId) return false;
      if (hasProc) return (await procStart(table, other.pid)) === other.startedAt;
      if (!table.isThere(other.pid)) return false;
      // After a reboot, another program may have the same process id. If its start time is unknown, it counts as the
      // owner.
      const found = other.startedAt === '0' ? undefined : await toolStart(table, other.pid);
      return found === undefined || found === other.startedAt;
    },
  };
}

/** When a live process started; undefined for a dead one, also if it is a zombie. */
async function procStart(table: ProcessTable, pid: number): Promise<string | undefined> {
  const stat = await table.readText(`/proc/${pid}/stat`);
  // The name in parentheses may contain anything. State and the rest follow the last parenthesis.
  const fields = stat?.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fields === undefined || fields[0] === 'Z' || fields[0] === 'X' ? undefined : fields[19];
}

/** When a process started, according to a system tool; undefined if no tool reports it. */
async function toolStart(table: ProcessTable, pid: number): Promise<string | undefined> {
  if (table.platform === 'win32') {
    const command = `(Get-Process -Id ${pid}).StartTime.ToFileTimeUtc()`;
    return digitsOf(await table.run('powershell.exe', ['-NoProfile', '-NonInteractive', '-Command', command]));
  }
  const started = Date.parse(`${(await table.run('ps', ['-o', 'lstart=', '-p', `${pid}`]))?.trim()} UTC`);
  return Number.isNaN(started) ? undefined : `${started}`;
}

function digitsOf(text: string | undefined): string | undefined {
  return /^\s*(\d+)\s*$/.exec(text ?? '')?.[1];
}

/** The timeout for `ps` and PowerShell, which usually take less than a second. */
const answerMsMax = 10_000;

const processTable: ProcessTable = {
  platform: process.platform,
  pid: process.pid,
  async readText(path) {
    try {
      return await readFile(path, 'utf8');
    } catch (error) {
      // `ESRCH`: the process ended while its file was read.
      if (['ENOENT', 'ENOTDIR', 'ESRCH'].includes(errorCode(error))) return undefined;
      throw error;
    }
  },
  run(program, args) {
    const options = { timeout: answerMsMax, windowsHide: true, env: { ...process.env, LC_ALL: 'C', TZ: 'UTC' } };
    return new Promise((resolve) => {
      execFile(program, [...args], options, (error, printed) => resolve(error === null ? printed : undefined));
    });
  },
  isThere(pid) {
    try {
      process.kill(pid, 0);
      return true;
    } catch (error) {
      return errorCode(error) === 'EPERM';
    }
  },
};
