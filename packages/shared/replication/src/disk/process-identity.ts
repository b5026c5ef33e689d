import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { errorCode } from '@lic/interfaces';
import { type ProcessCalls, runningProcess } from '@lic/runtime/internal/running-process';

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
export interface ProcessTable extends ProcessCalls {
  readonly pid: number;
  /** Output of a program; undefined if it does not exist or fails. */
  run(program: string, args: readonly string[]): Promise<string | undefined>;
}

/**
 * Identifies this process by Linux's `/proc`, elsewhere by `ps` or PowerShell. Throws if `/proc` can't be read now (too
 * many open files), since a lock with half an identity would look dead to others.
 */
export async function currentProcess(table: ProcessTable = processTable): Promise<ProcessIdentity> {
  const { pid } = table;
  const bootId = table.readText('/proc/sys/kernel/random/boot_id')?.trim() ?? '0';
  const startTicks = runningProcess(pid, table)?.startTicks;
  const startedAt = startTicks ?? (await toolStart(table, pid)) ?? '0';
  return {
    pid,
    startedAt,
    bootId,
    async isAlive(other) {
      if (other.bootId !== bootId) return false;
      const running = runningProcess(other.pid, table);
      if (running === undefined) return false;
      if (startTicks !== undefined) return running.startTicks === other.startedAt;
      // After a reboot, another program may have the same process id. Windows hides the start time of a system
      // process, but not its program.
      const found = other.startedAt === '0' ? undefined : await toolStart(table, other.pid);
      return found === undefined ? mayBeLic(table, other.pid) : found === other.startedAt;
    },
  };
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

/** False only if Windows names the program of a process, and that is not one that runs lic. */
async function mayBeLic(table: ProcessTable, pid: number): Promise<boolean> {
  if (table.platform !== 'win32') return true;
  // Wine prints UTF-16.
  const list = (await table.run('tasklist.exe', ['/fo', 'csv', '/nh']))?.replaceAll('\0', '');
  const program = new RegExp(`^"([^"]+)","${pid}"`, 'm').exec(list ?? '')?.[1]?.toLowerCase();
  return program === undefined || ['lic.exe', 'node.exe', basename(process.execPath).toLowerCase()].includes(program);
}

function digitsOf(text: string | undefined): string | undefined {
  return /^\s*(\d+)\s*$/.exec(text ?? '')?.[1];
}

/** The timeout for `ps` and PowerShell, which usually take less than a second. */
const answerMsMax = 10_000;

const processTable: ProcessTable = {
  platform: process.platform,
  pid: process.pid,
  readText(path) {
    try {
      return readFileSync(path, 'utf8');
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
  kill: (pid, signal) => process.kill(pid, signal),
};
