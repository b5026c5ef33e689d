import { spawnSync } from '@lic/support/children';

/** A system call, as `strace` recorded it. */
export interface SystemCall {
  readonly name: string;
  /** The target of its file descriptor: a path, `socket:[number]`, or `stdio` for the standard streams. */
  readonly file: string;
  /** The data of a write. */
  readonly bytes: Buffer;
  /** The offset of a `pwrite64`. */
  readonly offset: number;
  /** Seconds since 1970. */
  readonly began: number;
  readonly ended: number;
  readonly result: number;
}

/** `strace` truncates longer writes. */
const shownBytesMax = 65_536;
/** Standard input, output and error. They are sockets too if Node started the process. */
const stdioCount = 3;
const traced = 'write,writev,sendmsg,pwrite64,pwritev,fdatasync,fsync';

/** Why processes can't be traced here. Empty if they can. */
export function missingForSystemCalls(): string {
  const probe = spawnSync('strace', ['-o', '/dev/null', 'true'], { encoding: 'utf8' });
  if (probe.error !== undefined) return "needs strace (Debian's package strace)";
  return probe.status === 0 ? '' : `needs to be allowed to trace processes: ${probe.stderr.trim()}`;
}

/** A command prefix that traces writes and syncs into `file`. Signals still reach the command. */
export function tracingTo(file: string): readonly string[] {
  const how = ['-D', '-f', '--seccomp-bpf', '-ttt', '-T', '-y', '-xx', '-s', String(shownBytesMax)];
  return ['strace', ...how, '-e', 'signal=none', '-e', `trace=${traced}`, '-o', file];
}

const began = /^(\d+) +([\d.]+) (\w+)\((\d+)<((?:\\x..)*)>(.*)$/s;
const resumed = /^(\d+) +[\d.]+ <\.\.\. \w+ resumed>(.*)$/s;
const ended = /\) += (-?\d+).*<([\d.]+)>$/s;

/** Parses the output of {@link tracingTo}, in order of completion. A call that a kill interrupted never completes. */
export function readSystemCalls(text: string): readonly SystemCall[] {
  const calls: SystemCall[] = [];
  /** Keyed by thread: the unfinished call whose line another thread has interrupted. */
  const open = new Map<string, RegExpExecArray>();
  for (const line of text.split('\n')) {
    const rest = resumed.exec(line);
    const [, thread = ''] = rest ?? began.exec(line) ?? [];
    const start = rest === null ? began.exec(line) : open.get(thread);
    const end = ended.exec(line);
    if (start === undefined || start === null) continue;
    if (end === null) open.set(thread, start);
    else {
      open.delete(thread);
      calls.push(callOf(start, end));
    }
  }
  return calls.toSorted((a, b) => a.ended - b.ended);
}

function callOf(start: RegExpExecArray, end: RegExpExecArray): SystemCall {
  const [, , time, name = '', descriptor, file = '', args = ''] = start;
  const texts = [...args.matchAll(/"((?:\\x..)*)"(\.\.\.)?/g)];
  const bytes = Buffer.concat(texts.map(([, hex = '']) => bytesOf(hex)));
  const path = Number(descriptor) < stdioCount ? 'stdio' : bytesOf(file).toString();
  if (texts.some(([, , cut]) => cut !== undefined) && path.endsWith('.seg'))
    throw new Error(`a write to ${path} is longer than ${shownBytesMax} bytes`);
  const offset = Number(/, (\d+)(?:\)| <unfinished)/.exec(args)?.[1] ?? 0);
  const result = Number(end[1]);
  return { name, file: path, bytes, offset, began: Number(time), ended: Number(time) + Number(end[2]), result };
}

function bytesOf(hex: string): Buffer {
  return Buffer.from(hex.replaceAll('\\x', ''), 'hex');
}
