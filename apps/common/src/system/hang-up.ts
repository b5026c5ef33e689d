// What SIGHUP means to this process: that its terminal has closed, a request to reload, or nothing.
import { fstatSync } from 'node:fs';
import { isatty } from 'node:tty';
import type { Runtime, Timer } from '@lic/interfaces';
import { isUnderNohup } from './nohup.ts';
import { hasTerminal, isSessionLeaderRunning } from './terminal.ts';

/** How often a command that can reload checks whether its login has ended. */
export const loginPollMs = 200;
/** How long after its SIGHUP a terminal may close. Some terminal programs signal the shell first. */
export const closingMs = 1_000;

let isIgnored: boolean | undefined;

/**
 * Whether this process was started as `nohup` starts a command. Node resets the ignored SIGHUP that it inherits, so the
 * standard streams have to tell. The first call decides, because a closed terminal is no longer recognizable as one.
 */
export function survivesHangUps(): boolean {
  isIgnored ??= process.platform !== 'win32' && isDetached();
  return isIgnored;
}

function isDetached(): boolean {
  // The nohup of macOS and the BSDs leaves standard input on the terminal.
  const redirected = process.platform === 'linux' ? [0, 1, 2] : [1, 2];
  if (redirected.some((fd) => isatty(fd))) return false;
  const output = fstatSync(1);
  // A pipe usually leads to a program that the hang-up ends, which must not leave a seat or a server behind.
  return (!output.isFIFO() && !output.isSocket()) || isUnderNohup();
}

/** What a command does at SIGHUP. */
export interface HangUpActions {
  readonly stop: () => void;
  /** Undefined if the command has nothing to reload. */
  readonly reload?: (() => void) | undefined;
}

/** Stops a command when its terminal closes. Any other SIGHUP reloads it, or stops it if it can't reload. */
export function watchHangUps({ stop, reload }: HangUpActions, runtime: Pick<Runtime, 'setTimer'>): Disposable {
  if (survivesHangUps()) return listen(reload ?? (() => {}));
  // On Windows it only ever means that the console is being closed.
  if (reload === undefined || process.platform === 'win32') return listen(stop);
  if (!hasTerminal()) return listen(reload);

  let isAttached = true;
  let poll: Timer | undefined;
  const after = (delayMs: number, step: () => void): Timer => runtime.setTimer(delayMs, step, { keepAlive: false });
  // A job that was disowned outlives its login without a signal. The shell sends any signal before it exits.
  const watchLogin = (): void => {
    const hasEnded = !hasTerminal() && !isSessionLeaderRunning();
    poll = after(loginPollMs, hasEnded ? () => (isAttached = false) : watchLogin);
  };
  watchLogin();
  const listener = listen(() => {
    if (!isAttached) return reload();
    if (!hasTerminal()) return stop();
    reload();
    after(closingMs, () => {
      if (!hasTerminal()) stop();
    });
  });
  return {
    [Symbol.dispose]() {
      poll?.cancel();
      listener[Symbol.dispose]();
    },
  };
}

function listen(onHangUp: () => void): Disposable {
  const listener = (): void => onHangUp();
  process.on('SIGHUP', listener);
  return { [Symbol.dispose]: () => void process.off('SIGHUP', listener) };
}
