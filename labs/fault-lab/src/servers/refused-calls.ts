import { spawn } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exitCodeOf } from '@lic/support/children';
import { sleep } from '@lic/support/waiting';

/** Every error that `systemErrorKind` counts as temporary. */
export const transientErrors = [
  ...['EMFILE', 'ENFILE', 'ENOMEM', 'ENOBUFS', 'EAGAIN', 'EINTR', 'EBUSY', 'ETIMEDOUT', 'EROFS'],
  ...['ENOSPC', 'EDQUOT', 'EFBIG'],
];
const socketErrors = ['EMFILE', 'ENFILE', 'ENOBUFS', 'ENOMEM'];
/** A server's system calls for disk and network, each with its possible errors. */
const refusals: Readonly<Record<string, readonly string[]>> = {
  openat: transientErrors,
  pread64: transientErrors,
  pwrite64: transientErrors,
  fdatasync: transientErrors,
  rename: transientErrors,
  unlink: transientErrors,
  getdents64: transientErrors,
  socket: socketErrors,
  accept4: socketErrors,
};
/** The groups are used round-robin, because a server whose call fails never reaches the calls after it. */
const groups = [
  ['openat', 'fdatasync', 'accept4'],
  ['pwrite64', 'unlink', 'socket'],
  ['rename', 'pread64', 'getdents64'],
];
/** The groups for a starting server: only calls that Node itself does not make. */
const startGroups = [['getdents64'], ['pwrite64', 'unlink'], ['fdatasync'], ['rename']];
/** Calls that do not occur within this time are left for a later round. */
const awaitedMsMax = 1_000;
const lookEveryMs = 50;

/**
 * Fails each kind of system call once with a temporary error, choosing the error that this call has got least often.
 */
export class RefusedCalls {
  /** Keyed by call and error: how often. */
  readonly #counts = new Map<string, number>();
  #files = 0;
  #round = 0;

  /** Fails each kind of call of a running process now and then. Returns a function that stops this. */
  begin(pid: number): () => Promise<void> {
    let isOver = false;
    const work = async (): Promise<void> => {
      while (!isOver) await this.#refuse(pid, this.#next(groups), () => isOver);
    };
    const working = work();
    return async () => {
      isOver = true;
      await working;
    };
  }

  /**
   * Returns a command prefix that fails some of the first calls, and a function that counts them after the process has
   * ended.
   */
  fromStart(): { readonly under: readonly string[]; readonly count: () => void } {
    const file = this.#newFile();
    // Each thread gets each error, so a larger pool would fail the start more often.
    const under = ['strace', '-D', '-E', 'UV_THREADPOOL_SIZE=4', ...tracing(file, this.#next(startGroups))];
    return { under, count: () => void this.#count(file) };
  }

  /** How often each kind of call was refused, and with how many of the errors that it may have. */
  summary(): string {
    const lines = Object.entries(refusals).map(([call, errors]) => {
      const times = errors.map((error) => this.#counts.get(`${call} ${error}`) ?? 0);
      const sum = times.reduce((all, each) => all + each, 0);
      return `${call} ${sum} (${times.filter((each) => each > 0).length} of ${errors.length} errors)`;
    });
    return lines.join(', ');
  }

  /** The calls of the next group, each with the error that it has got least often. */
  #next(groups: readonly (readonly string[])[]): readonly string[] {
    const calls = groups[this.#round++ % groups.length] ?? [];
    return calls.map((call) => {
      const times = (error: string): number => this.#counts.get(`${call} ${error}`) ?? 0;
      const errors = refusals[call] ?? [];
      return `${call} ${errors.reduce((rarest, error) => (times(error) < times(rarest) ? error : rarest))}`;
    });
  }

  async #refuse(pid: number, pairs: readonly string[], isOver: () => boolean): Promise<void> {
    const file = this.#newFile();
    const tracer = spawn('strace', [...tracing(file, pairs), '-p', String(pid)], { stdio: 'ignore' });
    for (let waitedMs = 0; waitedMs < awaitedMsMax && !isOver(); waitedMs += lookEveryMs) {
      await sleep(lookEveryMs);
      if (tracer.exitCode !== null || new Set(refusedIn(file)).size === pairs.length) break;
    }
    tracer.kill('SIGINT');
    await exitCodeOf(tracer);
    this.#count(file);
  }

  #newFile(): string {
    return join(tmpdir(), `lic-refused-${process.pid}-${++this.#files}`);
  }

  #count(file: string): void {
    for (const pair of refusedIn(file)) this.#counts.set(pair, (this.#counts.get(pair) ?? 0) + 1);
    rmSync(file, { force: true });
  }
}

/** Options of `strace`: each thread of the process gets each error once. */
function tracing(file: string, pairs: readonly string[]): readonly string[] {
  const calls = pairs.map((pair) => pair.split(' ') as [string, string]);
  const inject = calls.flatMap(([call, error]) => ['-e', `inject=${call}:error=${error}:when=1`]);
  return ['-f', '-q', '-o', file, '-e', 'signal=none', '-e', `trace=${calls.map(([call]) => call).join()}`, ...inject];
}

/** Parses the call and the error of each injected failure from the output of `strace`. */
function refusedIn(file: string): readonly string[] {
  if (!existsSync(file)) return [];
  const lines = readFileSync(file, 'utf8').matchAll(/(\w+)(?:\(| resumed).* (E\w+) .*\(INJECTED\)$/gm);
  return [...lines].map(([, call, error]) => `${call} ${error}`);
}
