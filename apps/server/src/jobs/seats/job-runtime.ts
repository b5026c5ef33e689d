import type { Runtime } from '@lic/interfaces';
import { runtime } from '@lic/runtime';

/**
 * The runtime of a client that holds seats for jobs. The jobs outlive a killed command, so its client names no process,
 * and its seats stay taken for their hold (guarantee L11 Crashed processes).
 */
export const jobRuntime: Runtime = { ...runtime, processes: undefined };
