import type { Stdio } from './inherited-descriptors.ts';

/** How a program ended. */
export interface ProgramEnd {
  /** As in shells: 128 + n if signal n ended it. */
  readonly code: number;
  /** Null also for a real-time signal, which has no name in Node. */
  readonly signal: NodeJS.Signals | null;
}

/** A program that shares the terminal, the standard streams and the process group of this process. */
export interface Program {
  readonly pid: number;
  readonly ended: Promise<ProgramEnd>;
  /** Sends a signal, unless the program has ended. */
  signal(signal: NodeJS.Signals): void;
  /** Passes on a signal that this process has received, unless the program has received it too. */
  relay(signal: NodeJS.Signals): Promise<void>;
  /** Keeps a signal that this process has received from being passed on. */
  withhold(signal: NodeJS.Signals): void;
  /** Reports whenever SIGTSTP has stopped the program. Absent where that can't be known. */
  onSuspended?(listener: () => void): void;
}

/** What a program starts with. */
export interface ProgramRequest {
  readonly command: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly stdio: Stdio;
  /** Signals that the program inherits as ignored, where that is possible. */
  readonly ignored: readonly NodeJS.Signals[];
}
