import { type ChildProcess, spawn } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { existsSync } from 'node:fs';
import type { Duplex } from 'node:stream';
import { processFacts } from '@lic/common/src/system/process-facts.ts';
import { runtime } from '@lic/runtime';
import { parentName } from './helper-processes.ts';
import type { Stdio } from './inherited-descriptors.ts';

/** Not looked up in `PATH`, which belongs to the program. */
const perl = '/usr/bin/perl';
const askAgainMs = 100;

/**
 * Does what Node can't: it passes bytes that are not UTF-8, leaves SIGHUP ignored, and reads the whole wait status. It
 * loads no module, so it starts in about a millisecond. The command and the environment come through a socket, since
 * every user can read a command line. Its name mentions neither lic nor Perl, so that `pkill` hits it by neither.
 *
 * A signal from before the fork has not reached the program, so it is not reported. Nothing may come between the fork
 * and the assignment of its result, because Perl runs pending handlers at a condition. It runs them in the order of
 * their numbers, so the report of SIGSYS, which has the highest, follows all others.
 *
 * It closes the program's descriptors, since it outlives a `lic` that is killed, and their readers would wait for it.
 */
export const parentScript = `
open my $peer, '+<&=', shift or exit 1;
my $last_fd = shift;
my $pid;
sub tell_peer { syswrite $peer, "@_\\n" }
sub fields { map { scalar readline $peer } 1 .. readline $peer }
sub on_signal {
  if ($pid) { tell_peer 'signal', "SIG$_[0]" }
  elsif (defined $pid) { $SIG{$_[0]} = 'DEFAULT'; kill $_[0], $$ }
}
$SIG{$_} = \\&on_signal for @ARGV, 'SYS';
$0 = '${parentName}';
$/ = "\\0";
chomp(my @ignored = fields);
chomp(my @command = fields);
chomp(my @variables = fields);
readline $peer or exit;
pipe my $failure, my $failed or tell_peer('failed', $! + 0), exit;
$pid = fork;
defined $pid or tell_peer('failed', $! + 0), exit;
if (!$pid) {
  tell_peer 'forked', $$;
  $SIG{$_} = 'DEFAULT' for @ARGV;
  $SIG{$_} = 'IGNORE' for @ignored;
  %ENV = ();
  /=/ and $ENV{$\`} = $' for @variables;
  exec { $command[0] } @command;
  syswrite $failed, $! + 0;
  exit 127;
}
$SIG{PIPE} = 'IGNORE';
close $failed;
my $errno = readline $failure;
tell_peer $errno ? ('failed', $errno) : ('started', $pid);
close $_ for *STDIN, *STDOUT, *STDERR;
for my $fd (grep { $_ != fileno $peer } 3 .. $last_fd) {
  open my $inherited, '<&=', $fd or next;
  close $inherited;
}
my ($untraced, $stopped) = (2, 0x7f);
while (waitpid($pid, $untraced) == $pid && (\${^CHILD_ERROR_NATIVE} & 0xff) == $stopped) {
  tell_peer 'stopped', \${^CHILD_ERROR_NATIVE} >> 8;
}
tell_peer 'ended', $?;
`;

/** What the parent starts. */
interface ParentRequest {
  readonly command: readonly Buffer[];
  /** `NAME=value` entries. */
  readonly variables: readonly Buffer[];
  readonly ignored: readonly NodeJS.Signals[];
}

/** What the parent reports. */
export interface ParentEvents {
  started: [pid: number];
  failed: [errno: number];
  /** The parent has received a signal. This never comes before `started`. */
  signal: [signal: NodeJS.Signals];
  flushed: [];
  stopped: [signalNumber: number];
  /** The program has ended: see wait(2). */
  ended: [waitStatus: number];
  /** The parent has exited, perhaps because of a signal. This is the last event. */
  gone: [signal: NodeJS.Signals | null];
}

const perlName = (signal: NodeJS.Signals): string => signal.slice('SIG'.length);

/** A small process in this process group, which starts a program as its child and reports on it. */
export class PerlParent extends EventEmitter<ParentEvents> {
  readonly pid: number;
  readonly #child: ChildProcess;
  readonly #socket: Duplex;
  #hasStarted = false;
  /** The program, from its own report until the parent's. On a busy machine it can run long before that. */
  #unreportedPid: number | undefined;
  #flushed: Promise<void> | undefined;

  private constructor(child: ChildProcess, pid: number, socket: Duplex) {
    super();
    this.pid = pid;
    this.#child = child;
    this.#socket = socket;
    let rest = '';
    socket.on('error', () => {});
    socket.on('data', (chunk: Buffer) => {
      const lines = (rest + chunk.toString()).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) this.#report(line);
    });
    // SIGSTOP may have gone to the whole group before the parent's report, and SIGCONT only to this process.
    const wake = (): void => void child.kill('SIGCONT');
    process.on('SIGCONT', wake);
    this.once('started', () => process.off('SIGCONT', wake));
    child.on('close', (_, signal) => {
      process.off('SIGCONT', wake);
      if (this.#unreportedPid !== undefined) this.emit('started', this.#unreportedPid);
      this.emit('gone', signal);
    });
  }

  /** Undefined without Linux and Perl. It gets the descriptors in `stdio`, and reports the `signals` that it receives. */
  static spawn(stdio: Stdio, signals: readonly NodeJS.Signals[]): PerlParent | undefined {
    if (process.platform !== 'linux' || !existsSync(perl) || processFacts(process.pid)?.parent !== process.ppid)
      return undefined;
    const socketFd = [...stdio, 'ignore'].indexOf('ignore');
    const args = ['-e', parentScript, String(socketFd), String(stdio.length - 1), ...signals.map(perlName)];
    try {
      const child = spawn(perl, args, { stdio: stdio.toSpliced(socketFd, 1, 'pipe'), env: {} });
      child.on('error', () => {});
      return child.pid === undefined ? undefined : new PerlParent(child, child.pid, child.stdio[socketFd] as Duplex);
    } catch {
      return undefined;
    }
  }

  start({ command, variables, ignored }: ParentRequest): void {
    const lists = [ignored.map(perlName), command, variables];
    // The last field shows that the request is complete.
    const fields = [...lists.flatMap((list) => [String(list.length), ...list]), 'start'];
    const text = fields.map((field) => `${typeof field === 'string' ? field : field.toString('latin1')}\0`).join('');
    this.#socket.write(text, 'latin1');
  }

  /** Resolves when the parent has reported every signal that it has received so far; never, if it has exited. */
  flush(): Promise<void> {
    this.#flushed ??= new Promise((resolve) => {
      // Perl postpones a handler if the signal comes just before a system call, until the next signal.
      const ask = (): void => {
        // SIGSTOP may have gone to the whole group, and SIGCONT only to this process.
        if (processFacts(this.pid)?.state === 'T') this.#child.kill('SIGCONT');
        if (this.#child.kill('SIGSYS')) timer = runtime.setTimer(askAgainMs, ask, { keepAlive: false });
      };
      let timer: { cancel(): void } | undefined;
      this.once('flushed', () => {
        timer?.cancel();
        this.#flushed = undefined;
        resolve();
      });
      ask();
    });
    return this.#flushed;
  }

  #report(line: string): void {
    const [kind, value] = line.split(' ');
    if (kind !== 'signal') this.#unreportedPid = kind === 'forked' ? Number(value) : undefined;
    if (value === 'SIGSYS') this.emit('flushed');
    else if (kind === 'started' || kind === 'failed' || kind === 'stopped' || kind === 'ended')
      this.emit(kind, Number(value));
    else if (kind === 'signal') {
      const emit = (): void => void this.emit(kind, value as NodeJS.Signals);
      // On a busy machine, the program can run and be signaled before its start is reported.
      if (this.#hasStarted) emit();
      else this.once('started', emit);
    }
    if (kind === 'started') this.#hasStarted = true;
  }
}
