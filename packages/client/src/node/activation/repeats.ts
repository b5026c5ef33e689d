import { errorCode, type LicError, type Runtime } from '@lic/interfaces';
import { backoffAfter, sleep } from '@lic/runtime/internal/async';
import { defaultTiming } from '../../logic/timing.ts';
import { Stopwatch } from '../stopwatch.ts';
import type { VendorRequest } from './vendor-request.ts';

/** The pauses of docs/reference/activation.md, Repeated requests. */
const pauseMs = { min: 250, max: 2000 } as const;

const busyStatuses = new Set([429, 502, 503, 504]);
const brokenCodes = new Set(['ECONNRESET', 'ECONNABORTED', 'EPIPE']);

/** How a request has failed, as far as that decides about repeating it. */
export type Setback =
  | { readonly kind: 'busy'; readonly retryAfterMs: number }
  | { readonly kind: 'brokenConnection' | 'refusedConnection' | 'lasting' };

/** The result of one request. */
export type Outcome = { readonly text: string } | { readonly error: LicError; readonly setback: Setback };

/** Classifies an answer that is neither a success nor a known refusal. */
export function setbackOfAnswer(status: number, retryAfter = ''): Setback {
  if (!busyStatuses.has(status)) return { kind: 'lasting' };
  return { kind: 'busy', retryAfterMs: /^\d+$/.test(retryAfter) ? 1000 * Number(retryAfter) : 0 };
}

/** Classifies the error of a connection. For a name with several addresses, it has one error for each. */
export function setbackOfError(error: unknown): Setback {
  const codes = (error instanceof AggregateError ? error.errors : [error]).map((one) => errorCode(one));
  if (codes.some((code) => brokenCodes.has(code))) return { kind: 'brokenConnection' };
  return { kind: codes.includes('ECONNREFUSED') ? 'refusedConnection' : 'lasting' };
}

/** Makes a request, and repeats it as its option `repeats` allows. Rejects with the last error. */
export async function withRepeats(
  request: VendorRequest,
  runtime: Runtime,
  attempt: () => Promise<Outcome>,
): Promise<string> {
  const { repeats, signal, keepAlive } = request;
  const withinMs = repeats?.withinMs ?? defaultTiming.controlWaitMs;
  using stopwatch = repeats && new Stopwatch(runtime);
  for (let baseMs: number = pauseMs.min; ; baseMs = backoffAfter(baseMs, pauseMs)) {
    const outcome = await attempt();
    if ('text' in outcome) return outcome.text;
    const { error, setback } = outcome;
    if (stopwatch === undefined || !mayRepeat(setback, repeats)) throw error;
    // The jobs of one pipeline should not all ask again at the same moment.
    const [byte = 0] = runtime.random(1);
    const waitMs = Math.max(baseMs + (baseMs / 4) * (byte / 256), setback.kind === 'busy' ? setback.retryAfterMs : 0);
    if (stopwatch.waitedMs() + waitMs > withinMs) throw error;
    await sleep(runtime, waitMs, { signal, keepAlive });
    signal?.throwIfAborted();
  }
}

function mayRepeat({ kind }: Setback, repeats: VendorRequest['repeats']): boolean {
  if (repeats === undefined || kind === 'lasting') return false;
  return kind !== 'refusedConnection' || repeats.afterRefusedConnection === true;
}
