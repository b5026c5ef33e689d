import { inSlices } from '@lic/overload';
import type { ServerOptions } from './server-options.ts';

/** Runs the work of a query in time slices. A host decides when each slice begins, and charges the server for it. */
export async function inQuerySlices<Result>(
  { runtime, host }: Pick<ServerOptions, 'runtime' | 'host'>,
  work: Iterator<void, Result>,
  sliceMsMax?: number,
): Promise<Result> {
  await host?.nextQuerySlice?.();
  return inSlices(runtime, work, sliceMsMax, host?.nextQuerySlice);
}
