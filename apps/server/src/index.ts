/**
 * Builds a `lic` command with your own transports and consensus engines.
 *
 * @packageDocumentation
 */

import { launch } from '@lic/server/bin/launch.js';
import type { PlugIns } from './daemon/plug-ins.ts';

export type { EngineFactory } from './daemon/plug-ins.ts';

/**
 * Runs the whole `lic` command as this process, with these plug-ins beside the built-in ones. It reads `process.argv`,
 * handles signals, prints errors and sets the exit code.
 *
 * Call it once, at the top of your program's main file. The command starts that file again for its child processes.
 */
export function main(plugIns: PlugIns = {}): Promise<void> {
  // As in bin/lic.js: SIGUSR1 would open Node's debugger, and an early reload would end a server.
  process.on('SIGUSR1', () => {});
  if (process.argv[2] === 'serve') process.on('SIGHUP', () => {});
  return launch(plugIns);
}
