import type { Runtime } from '@lic/interfaces';
import { inSlices } from '@lic/overload';
import type { AdminHooks } from './admin-hooks.ts';

/** The start of the last slice that is waiting on each event loop. */
const lastSlices = new WeakMap<Runtime, Promise<void>>();

/** Starts one slice in each iteration of the event loop, so that concurrent queries don't add up to a long one. */
function nextFreeIteration(runtime: Runtime): Promise<void> {
  const last = lastSlices.get(runtime) ?? Promise.resolve();
  const next = last.then(() => new Promise<void>((resolve) => void runtime.setTimer(0, resolve)));
  lastSlices.set(runtime, next);
  return next;
}

/** Runs the work of a query in time slices. The hook `nextQuerySlice` decides when each slice begins. */
export async function inQuerySlices<Result>(
  { runtime, adminHooks }: { readonly runtime: Runtime; readonly adminHooks: Pick<AdminHooks, 'nextQuerySlice'> },
  work: Iterator<void, Result>,
  sliceMsMax?: number,
): Promise<Result> {
  await adminHooks.nextQuerySlice?.();
  return inSlices(runtime, work, sliceMsMax, adminHooks.nextQuerySlice ?? (() => nextFreeIteration(runtime)));
}
