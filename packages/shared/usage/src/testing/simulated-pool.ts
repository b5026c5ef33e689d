import type { FeatureUse } from '@lic/protocol/api';
import { CapacityReport } from '../queries/capacity-report.ts';
import type { UnchainedRecord } from '../records/mask.ts';
import { advise } from '../renewal/advise.ts';

/** A request for one seat. Without `waits` or `retry`, a user who is denied does without. */
export interface Request {
  readonly atMs: number;
  readonly holdMs: number;
  readonly user: string;
  readonly host: string;
  readonly waits?: boolean;
  readonly retry?: { readonly everyMs: number; readonly forMs: number };
}

type Listener = (
  kind: 'granted' | 'ended' | 'queued' | 'denied',
  request: Request,
  atMs: number,
  inUse: number,
) => void;

/**
 * Serves requests from a pool, and returns the percentage that got a seat immediately. It shares no code with the
 * model: delayed work ends later, and denied work is lost.
 */
export function serve(requests: readonly Request[], seats: number, listen?: Listener): number {
  /** Checkins and retries. The next is last. */
  const due: { readonly request: Request; readonly atMs: number; readonly run: typeof ask }[] = [];
  const queue: Request[] = [];
  let [inUse, short] = [0, 0];
  function schedule(run: typeof ask, request: Request, atMs: number): void {
    due.splice(due.findLastIndex((one) => one.atMs > atMs) + 1, 0, { request, atMs, run });
  }
  function end(request: Request, atMs: number): void {
    inUse--;
    listen?.('ended', request, atMs, inUse);
    if (queue.length > 0) ask(queue.shift()!, atMs);
  }
  function ask(request: Request, atMs: number): void {
    const { holdMs, waits, retry } = request;
    const kind = inUse < seats ? 'granted' : waits ? 'queued' : 'denied';
    if (kind === 'granted') {
      inUse++;
      schedule(end, request, atMs + holdMs);
    } else if (waits) queue.push(request);
    else if (retry && atMs < request.atMs + retry.forMs) schedule(ask, request, atMs + retry.everyMs);
    listen?.(kind, request, atMs, inUse);
  }
  for (const request of requests) {
    while (due.length > 0 && due.at(-1)!.atMs <= request.atMs) {
      const next = due.pop()!;
      next.run(next.request, next.atMs);
    }
    if (inUse >= seats) short++;
    ask(request, request.atMs);
  }
  return 100 - (100 * short) / requests.length;
}

/** The lowest count that meets a target. */
export function cheapestCount(requests: readonly Request[], target: number): number {
  let [low, high] = [1, 256];
  while (low < high) {
    const seats = Math.floor((low + high) / 2);
    if (serve(requests, seats) >= target) high = seats;
    else low = seats + 1;
  }
  return low;
}

/** The row that a report has for a pool that served these requests. */
export function reportOn(requests: readonly Request[], seats: number, target: number): FeatureUse {
  const report = new CapacityReport({ nowMs: 0, target });
  const ids = new Map(requests.map((request, at) => [request, String(at)]));
  let n = 0;
  serve(requests, seats, (kind, request, atMs, inUse) => {
    const [id, at, { user, host, holdMs, waits }] = [ids.get(request)!, new Date(atMs).toISOString(), request];
    const common = { n: ++n, at, feature: 'cad', version: '1', count: 1, user, host };
    const since = kind === 'ended' ? new Date(atMs - holdMs).toISOString() : at;
    const record: UnchainedRecord =
      kind === 'queued'
        ? { kind, place: id, until: at, ...common }
        : kind === 'denied'
          ? { kind, code: 'NO_SEATS', ...common }
          : kind === 'ended'
            ? { kind, grant: id, seats, inUse, since, reason: 'checkedIn', ...common }
            : { kind, grant: id, seats, inUse, ...common, ...(waits && atMs > request.atMs && { place: id }) };
    report.take(record);
  });
  return advise(report.end()).features[0]!;
}
