import type { Runtime } from '@lic/interfaces';

/** Lets callers share a request's outcome while the request is in flight, and for `pauseMs` after that. */
export function sharedRequest<Result>(
  request: () => Promise<Result>,
  pauseMs: number,
  runtime: Pick<Runtime, 'monotonic'>,
): () => Promise<Result> {
  let last: Promise<Result> | undefined;
  let nextAtMs = Number.POSITIVE_INFINITY;
  return () => {
    if (last !== undefined && runtime.monotonic() < nextAtMs) return last;
    nextAtMs = Number.POSITIVE_INFINITY;
    last = request().finally(() => {
      nextAtMs = runtime.monotonic() + pauseMs;
    });
    return last;
  };
}
