import type { Runtime } from '@lic/interfaces';
import { inSlices } from '@lic/overload';
import { sleep } from '@lic/runtime/internal/async';

/** All later commands wait for a preparation, so its slices are longer than those of a query. */
const sliceMsMax = 10;

/** Runs the preparation of a command in time slices. One that ends within its first slice costs no promise. */
export function prepareInSlices(runtime: Runtime, work: Iterator<void, void>): Promise<void> | undefined {
  const beganMs = runtime.monotonic();
  while (runtime.monotonic() - beganMs < sliceMsMax) if (work.next().done === true) return undefined;
  const paused = sleep(runtime, 0);
  return paused.then(() => inSlices(runtime, work, sliceMsMax));
}
