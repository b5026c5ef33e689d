import { spawnSync } from 'node:child_process';
import { readdirSync, readlinkSync } from 'node:fs';
import { processFacts } from '@lic/common/src/system/process-facts.ts';
import { errorCode } from '@lic/interfaces';

/** A process, as the system shows it. */
export interface ProcessEntry {
  readonly pid: number;
  readonly parent: number;
  /** The start time in the system's own units. It tells the process from a later one with the same id. */
  readonly start: string;
  readonly state: 'running' | 'stopped' | 'zombie';
}

/** The processes of this machine. It omits those that are hidden, and is empty while it can't be read. */
export interface ProcessTable {
  list(): readonly ProcessEntry[];
  find(pid: number): ProcessEntry | undefined;
  /** Signal 0 is not sent: it only asks whether the process exists. */
  signal(pid: number, signal: NodeJS.Signals | 0): 'sent' | 'gone' | 'denied';
}

/** The timeout for `ps`, which usually takes milliseconds. */
const psMsMax = 5_000;

/** Linux's table. */
export const procTable: ProcessTable = {
  list() {
    const names = hasOwnProc() ? (unlessUnreadable(() => readdirSync('/proc')) ?? []) : [];
    return names.filter((name) => /^\d+$/.test(name)).flatMap((name) => readEntry(Number(name)) ?? []);
  },
  find: (pid) => (hasOwnProc() ? readEntry(pid) : undefined),
  signal: sendSignal,
};

/** The table of macOS and the BSDs. Its start times are accurate to a second. */
export const psTable: ProcessTable = {
  list: () => runPs('-A'),
  find: (pid) => runPs('-p', String(pid))[0],
  signal: sendSignal,
};

export const processTable: ProcessTable = process.platform === 'linux' ? procTable : psTable;

/** A /proc of another namespace describes other processes under the same ids. */
function hasOwnProc(): boolean {
  return unlessUnreadable(() => readlinkSync('/proc/self')) === String(process.pid);
}

function readEntry(pid: number): ProcessEntry | undefined {
  const facts = processFacts(pid);
  if (facts?.startTicks === undefined) return undefined;
  const { state, parent, startTicks: start, isZombie } = facts;
  return { pid, parent, start, state: isZombie ? 'zombie' : stateOfLiving(state) };
}

/** What `ps` prints with these arguments. Empty if it did not start. */
export function psOutput(...args: readonly string[]): string {
  const { stdout } = spawnSync('/bin/ps', args, {
    encoding: 'utf8',
    env: { LC_ALL: 'C', TZ: 'UTC' },
    timeout: psMsMax,
    maxBuffer: Infinity,
  });
  return stdout ?? '';
}

function runPs(...selection: readonly string[]): readonly ProcessEntry[] {
  const columns = ['pid=', 'ppid=', 'stat=', 'lstart='].flatMap((column) => ['-o', column]);
  return [...psOutput(...selection, ...columns).matchAll(/^ *(\d+) +(\d+) +(\S)\S* +(.+\d{4}) *$/gm)].map(
    ([, pid, parent, state = '', started]) => ({
      pid: Number(pid),
      parent: Number(parent),
      start: String(Date.parse(`${started} UTC`)),
      state: state === 'Z' ? 'zombie' : stateOfLiving(state),
    }),
  );
}

const stateOfLiving = (letter: string): ProcessEntry['state'] => (letter.toUpperCase() === 'T' ? 'stopped' : 'running');

function sendSignal(pid: number, signal: NodeJS.Signals | 0): ReturnType<ProcessTable['signal']> {
  try {
    process.kill(pid, signal);
    return 'sent';
  } catch (error) {
    return errorCode(error) === 'ESRCH' ? 'gone' : 'denied';
  }
}

function unlessUnreadable<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
