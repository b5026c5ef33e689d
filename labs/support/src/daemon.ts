import { existsSync } from 'node:fs';

/** It is part of util-linux. The path is absolute, because some daemons get no `PATH`. */
const setpriv = '/usr/bin/setpriv';

/** Whether {@link asDaemon} has an effect on this system. */
export const canEndWithParent: boolean = existsSync(setpriv);

/**
 * The command line that runs `command` as a child that can't outlive this process: Linux sends it `signal` when this
 * process ends, even by SIGKILL. The command keeps the child's process id, so signals and the exit code are its own.
 * On other systems it is returned unchanged.
 *
 * Linux forgets the signal when a process changes its user, so do that first. The daemon's own children don't get the
 * signal: it has to end them itself, as `unshare --pid --kill-child` does.
 */
export function asDaemon(
  command: readonly string[],
  signal: NodeJS.Signals = 'SIGKILL',
): readonly [string, ...string[]] {
  const [program, ...args] = command;
  if (program === undefined) throw new Error("The daemon's command is empty.");
  return canEndWithParent ? [setpriv, '--pdeathsig', signal, program, ...args] : [program, ...args];
}
