import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { ownCommand } from '@lic/common/src/system/own-command.ts';
import { runtime } from '@lic/runtime';
import type { TriadServer } from './triad-directory.ts';

/** A server's process. */
export interface TriadProcess {
  readonly server: TriadServer;
  readonly pid: number;
  /** Resolves when the process has exited, to a description of how it exited. */
  readonly ended: Promise<string>;
  readonly isRunning: boolean;
  /** Stops it, and resolves once it has ended. */
  stop(): Promise<void>;
  /** Ends it immediately, even if it hangs. */
  kill(): void;
}

/** A server that has not stopped after this time is killed. */
const stopMsMax = 15_000;

/**
 * Starts a server as a process in its own group, so that Ctrl-C only reaches `lic triad`. Its standard input is a pipe:
 * if this process dies, the pipe closes and the server stops gracefully.
 */
export function startServer(server: TriadServer, isNew: boolean): TriadProcess {
  const log = openSync(server.logPath, 'a', 0o640);
  const args = ['serve', '-c', server.configPath, '--exit-with-parent', ...(isNew ? ['--new'] : [])];
  const child = spawn(...ownCommand(...args), { detached: true, windowsHide: true, stdio: ['pipe', log, log] });
  closeSync(log);
  child.stdin?.on('error', () => {});
  const ended = new Promise<string>((resolve) => {
    child.once('error', (error) => resolve(`could not be started: ${error.message}`));
    child.once('exit', (code, signal) =>
      resolve(signal === null ? `exited with code ${code}` : `was terminated by ${signal}`),
    );
  });
  return {
    server,
    pid: child.pid ?? 0,
    ended,
    get isRunning() {
      return isRunning(child);
    },
    async stop() {
      // On Windows a signal would kill the server before it has handed control over.
      if (process.platform === 'win32') child.stdin?.end();
      else if (isRunning(child)) child.kill('SIGTERM');
      const late = runtime.setTimer(stopMsMax, () => child.kill('SIGKILL'));
      await ended;
      late.cancel();
    },
    kill: () => void child.kill('SIGKILL'),
  };
}

function isRunning(child: ChildProcess): boolean {
  return child.pid !== undefined && child.exitCode === null && child.signalCode === null;
}
