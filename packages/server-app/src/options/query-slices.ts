import type { Runtime } from '@lic/interfaces';
import { inSlices } from '@lic/overload';
import type { AdminHooks } from './admin-hooks.ts';

/** Runs the work of a query in time slices. The hook `nextQuerySlice` decides when each slice begins. */
export async function inQuerySlices<Result>(
  { runtime, adminHooks }: { readonly runtime: Runtime; readonly adminHooks: AdminHooks },
  work: Iterator<void, Result>,
  sliceMsMax?: number,
): Promise<Result> {
  await adminHooks.nextQuerySlice?.();
  return inSlices(runtime, work, sliceMsMax, adminHooks.nextQuerySlice);
}
