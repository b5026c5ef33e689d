import { spawn } from 'node:child_process';

/**
 * A watchdog script that outlives this process. It waits for a line, which is written after the program has exited. If
 * its input closes instead, it stops the program. Its arguments are the program's pid and the seconds until SIGKILL
 * (empty for never). The message is written in the background, since its reader may have stalled.
 */
const script =
  'read -r _ && exit\nkill -TERM "$1" 2>/dev/null || exit\necho "lic: lic run was killed and its seat was lost; stopping the program" >&2 &\n[ -n "$2" ] && sleep "$2" && kill -KILL "$1" 2>/dev/null';

/**
 * Stops the program if this process is killed (`kill -9`, out of memory), since the program would then have no seat.
 * Returns a function to call when the program has exited.
 */
export function guardProgram(pid: number, killAfterSeconds: number | undefined): () => void {
  // On Windows, Node's job object ends the program with this process.
  if (process.platform === 'win32') return () => {};
  const args = ['-c', script, 'lic-run-guard', String(pid), String(killAfterSeconds ?? '')];
  // In its own session, so that a signal to this process group does not end it.
  const guard = spawn('/bin/sh', args, { stdio: ['pipe', 'ignore', 'inherit'], detached: true });
  // Without a shell the program runs unguarded.
  guard.on('error', () => {});
  guard.stdin.on('error', () => {});
  guard.unref();
  return () => void guard.stdin.end('\n');
}
