import { constants, setPriority } from 'node:os';

/** Lets other processes, such as the server that has started this one, have the CPUs first. */
export function lowerOwnPriority(): void {
  try {
    setPriority(constants.priority.PRIORITY_BELOW_NORMAL);
  } catch {
    // The priority is lower already, or a sandbox does not let it be changed.
  }
}
