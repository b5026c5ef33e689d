import type { Runtime } from '@lic/interfaces';
import { inSlices } from '@lic/overload';

/** All later commands wait for a preparation, so its slices are longer than those of a query. */
const sliceMsMax = 10;

/** Runs the preparation of a command in time slices. One that ends within its first slice costs no promise. */
export function prepareInSlices(runtime: Runtime, work: Iterator<void, void>): Promise<void> | undefined {
  const beganMs = runtime.monotonic();
  while (runtime.monotonic() - beganMs < sliceMsMax) if (work.next().done === true) return undefined;
  const paused = new Promise<void>((resolve) => void runtime.setTimer(0, resolve));
  return paused.then(() => inSlices(runtime, work, sliceMsMax));
}
