import type { Runtime } from '@lic/interfaces';
import { runtime } from '@lic/runtime';

/**
 * The runtime of a client that holds seats for jobs. The jobs outlive a command that is killed or crashes, so its
 * client names no process and says no goodbye at an exit. Its seats then stay taken for their hold (guarantees L11
 * Crashed processes and L12 Exiting processes).
 */
export const jobRuntime: Runtime = { ...runtime, processes: undefined, onExit: undefined };
