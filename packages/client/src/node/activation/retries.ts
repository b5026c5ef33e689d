import { errorCode, type LicError, type Runtime } from '@lic/interfaces';
import { backoffAfter, sleep } from '@lic/runtime/internal/async';
import { defaultTiming } from '../../logic/timing.ts';
import { Stopwatch } from '../stopwatch.ts';
import type { VendorRequest } from './vendor-request.ts';

/** The backoff of docs/reference/activation.md, Repeated requests. */
const backoffMs = { min: 250, max: 2000 } as const;

const busyStatuses = new Set([429, 502, 503, 504]);
const brokenCodes = new Set(['ECONNRESET', 'ECONNABORTED', 'EPIPE']);

/** How a request has failed, as far as that decides about retrying it. */
export type FailureKind =
  | { readonly kind: 'busy'; readonly retryAfterMs: number }
  | { readonly kind: 'brokenConnection' | 'refusedConnection' | 'permanent' };

/** The result of one request. */
export type Outcome = { readonly text: string } | { readonly error: LicError; readonly failure: FailureKind };

/** Classifies an answer that is neither a success nor a known refusal. */
export function failureKindOfAnswer(status: number, retryAfter = ''): FailureKind {
  if (!busyStatuses.has(status)) return { kind: 'permanent' };
  return { kind: 'busy', retryAfterMs: /^\d+$/.test(retryAfter) ? 1000 * Number(retryAfter) : 0 };
}

/** Classifies the error of a connection. For a name with several addresses, it has one error for each. */
export function failureKindOfError(error: unknown): FailureKind {
  const codes = (error instanceof AggregateError ? error.errors : [error]).map((one) => errorCode(one));
  if (codes.some((code) => brokenCodes.has(code))) return { kind: 'brokenConnection' };
  return { kind: codes.includes('ECONNREFUSED') ? 'refusedConnection' : 'permanent' };
}

/** Makes a request, and retries it as its option `retries` allows. Rejects with the last error. */
export async function withRetries(
  request: VendorRequest,
  runtime: Runtime,
  attempt: () => Promise<Outcome>,
): Promise<string> {
  const { repeats, signal, keepAlive } = request;
  const withinMs = repeats?.withinMs ?? defaultTiming.controlWaitMs;
  using stopwatch = repeats && new Stopwatch(runtime);
  for (let baseMs: number = backoffMs.min; ; baseMs = backoffAfter(baseMs, backoffMs)) {
    const outcome = await attempt();
    if ('text' in outcome) return outcome.text;
    const { error, failure } = outcome;
    if (stopwatch === undefined || !mayRetry(failure, repeats)) throw error;
    // The jobs of one pipeline should not all ask again at the same moment.
    const [byte = 0] = runtime.random(1);
    const waitMs = Math.max(baseMs + (baseMs / 4) * (byte / 256), failure.kind === 'busy' ? failure.retryAfterMs : 0);
    if (stopwatch.waitedMs() + waitMs > withinMs) throw error;
    await sleep(runtime, waitMs, { signal, keepAlive });
    signal?.throwIfAborted();
  }
}

function mayRetry({ kind }: FailureKind, repeats: VendorRequest['repeats']): boolean {
  if (repeats === undefined || kind === 'permanent') return false;
  return kind !== 'refusedConnection' || repeats.afterRefusedConnection === true;
}
