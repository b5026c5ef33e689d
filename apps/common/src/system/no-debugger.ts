import { runtime } from '@lic/runtime';
import { sleep } from '@lic/runtime/internal/async';

/** A flag by which the user asks for the debugger. */
const inspectFlag = /--inspect(?:[-_](?:brk|wait))?(?:[=\s]|$)/;

/**
 * Closes Node's debugger unless a flag has requested it, since any local user could read keys and run code through it.
 * SIGUSR1 can open the debugger until the first line of a launcher (`bin/lic.js`, `binary-main.cjs`) installs a
 * listener for that signal.
 *
 * `--disable-sigusr1` is not an alternative: Node 20 lacks it, and it blocks the signal, which `lic run` must forward.
 */
export async function closeUnaskedDebugger(): Promise<void> {
  const flags = [...process.execArgv, process.env['NODE_OPTIONS'] ?? ''];
  if (!process.features.inspector || flags.some((flag) => inspectFlag.test(flag))) return;
  // Node handles the signal a second time in the first iteration of the event loop, which would open the debugger
  // again.
  await sleep(runtime, 0);
  const inspector = process.getBuiltinModule('node:inspector');
  if (inspector.url() !== undefined) inspector.close();
}
