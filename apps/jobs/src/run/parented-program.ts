import type { EventEmitter } from 'node:events';
import { constants } from 'node:os';
import { getSystemErrorName } from 'node:util';
import { signalCode } from '@lic/common/src/system/interrupted.ts';
import { processFacts } from '@lic/common/src/system/process-facts.ts';
import type { Runtime } from '@lic/interfaces';
import { originalArguments, originalEnvironment, ownStrings } from './original-bytes.ts';
import type { ParentEvents, PerlParent } from './perl-parent.ts';
import type { ProcessTable } from './process-table.ts';
import type { Program, ProgramEnd, ProgramRequest } from './program.ts';
import { SignalPairs } from './signal-pairs.ts';

type Parent = EventEmitter<ParentEvents> & Pick<PerlParent, 'pid' | 'start' | 'flush'>;

interface System {
  readonly runtime: Runtime;
  readonly table: Pick<ProcessTable, 'signal'>;
}

/** Starts a program as a child of `parent`. Rejects with the system's error. */
export function startThrough(
  parent: Parent,
  { command, env, ignored }: ProgramRequest,
  system: System,
): Promise<Program> {
  parent.start({
    command: originalArguments(command, ownStrings('cmdline')),
    variables: originalEnvironment(env, ownStrings('environ')),
    ignored,
  });
  return new Promise((resolve, reject) => {
    const fail = (code: string): void => reject(Object.assign(new Error(code), { code }));
    parent.once('started', (pid) => resolve(new ParentedProgram(parent, pid, system)));
    parent.once('failed', (errno) => fail(getSystemErrorName(-errno)));
    parent.once('gone', (signal) => fail(signal ?? 'PERL_FAILED'));
  });
}

class ParentedProgram implements Program {
  readonly pid: number;
  readonly ended: Promise<ProgramEnd>;
  readonly #parent: Parent;
  readonly #table: System['table'];
  readonly #pairs: SignalPairs;
  #hasEnded = false;

  constructor(parent: Parent, pid: number, { runtime, table }: System) {
    this.pid = pid;
    this.#parent = parent;
    this.#table = table;
    this.#pairs = new SignalPairs(runtime, () => parent.flush());
    // `pkill -P` takes the parent for the program.
    parent.on('signal', (signal) => {
      void this.#pairs.addresseeOf(signal, 'parent').then((to) => to === 'process' && this.signal(signal));
    });
    this.ended = new Promise((resolve) => {
      parent.once('ended', (waitStatus) => {
        this.#hasEnded = true;
        resolve(endOf(waitStatus));
      });
      parent.once('gone', () => {
        // Nothing would report the program's end, so it could outlive its seat.
        this.#send('SIGKILL');
        this.#hasEnded = true;
        resolve({ code: signalCode('SIGKILL'), signal: 'SIGKILL' });
      });
    });
  }

  signal(signal: NodeJS.Signals): void {
    // The program's id is free for another process before the parent's report is read.
    const isOther = (processFacts(this.pid)?.parent ?? this.#parent.pid) !== this.#parent.pid;
    if (!isOther) this.#send(signal);
  }

  async relay(signal: NodeJS.Signals): Promise<void> {
    const addressee = await this.#pairs.addresseeOf(signal, 'proxy');
    const facts = processFacts(this.pid);
    const hasLeftGroup = facts !== undefined && facts.group !== processFacts('self')?.group;
    const isStillStopped = signal === 'SIGCONT' && facts?.state === 'T';
    if (addressee === 'process' || hasLeftGroup || isStillStopped) this.signal(signal);
  }

  withhold(signal: NodeJS.Signals): void {
    // Otherwise the parent's copy of a signal to the group would be passed on.
    void this.#pairs.addresseeOf(signal, 'proxy');
  }

  onSuspended(listener: () => void): void {
    this.#parent.on('stopped', (signalNumber) => {
      if (signalNumber === constants.signals.SIGTSTP) listener();
    });
  }

  #send(signal: NodeJS.Signals): void {
    // This fails if the program has just ended, or belongs to another user now.
    if (!this.#hasEnded) this.#table.signal(this.pid, signal);
  }
}

function endOf(waitStatus: number): ProgramEnd {
  const number = waitStatus & 0x7f;
  if (number === 0) return { code: waitStatus >> 8, signal: null };
  const name = Object.entries(constants.signals).find(([, value]) => value === number)?.[0];
  return { code: 128 + number, signal: (name as NodeJS.Signals | undefined) ?? null };
}
