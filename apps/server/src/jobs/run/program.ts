import { type ChildProcess, spawn } from 'node:child_process';
import { errorCode, LicError } from '@lic/interfaces';
import { signalCode } from '../../system/interrupted.ts';
import { type Launch, windowsLaunch } from './windows-command.ts';

/** How a program ended. */
export interface ProgramEnd {
  /** As in shells: 128 + n if signal n ended it. */
  readonly code: number;
  readonly signal: NodeJS.Signals | null;
}

/** A program that shares the terminal, the standard streams and the process group of this process. */
export class Program {
  readonly ended: Promise<ProgramEnd>;
  readonly #child: ChildProcess;

  private constructor(child: ChildProcess) {
    this.#child = child;
    this.ended = new Promise((resolve) => {
      child.on('exit', (code, signal) => resolve({ code: signal === null ? (code ?? 0) : signalCode(signal), signal }));
    });
  }

  /** Rejects with `PROGRAM_NOT_FOUND` or `PROGRAM_NOT_EXECUTABLE`. */
  static async start([command = '', ...args]: readonly string[], env: NodeJS.ProcessEnv): Promise<Program> {
    const launch: Launch = process.platform === 'win32' ? windowsLaunch(command, args) : { file: command, args };
    try {
      // Some errors are thrown, and others are emitted.
      const child = spawn(launch.file, launch.args, {
        stdio: 'inherit',
        env,
        windowsVerbatimArguments: launch.windowsVerbatimArguments,
      });
      const program = new Program(child);
      await new Promise((resolve, reject) => child.on('spawn', resolve).on('error', reject));
      return program;
    } catch (error) {
      const [code, why] =
        errorCode(error) === 'ENOENT'
          ? ['PROGRAM_NOT_FOUND', 'the program does not exist']
          : ['PROGRAM_NOT_EXECUTABLE', `it can't be executed (${errorCode(error)})`];
      throw new LicError(code, `${command}: ${why}`, { cause: error });
    }
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }
}
