import { LicError } from '@lic/interfaces';
import { inSlices } from '@lic/overload';
import type { StatusReport } from '@lic/protocol';
import type { ApiAccess } from '@lic/protocol/api';
import { sleep } from '@lic/runtime/internal/async';
import type { ApiContext } from './exchanges.ts';
import { failureOf, utf8 } from './responses.ts';
import { httpTiming } from './timing.ts';

/** A state of the triad, encoded once for all streams. */
interface State {
  /** Counts the changes. */
  readonly number: number;
  /** What counts as a change: the report without pools and grants, and each pool, in JSON. */
  readonly comparisonKey: string;
  readonly pools: ReadonlyMap<string, string>;
  /** The event for a stream that has the previous state, and the event for all other streams. */
  readonly change: Uint8Array;
  readonly whole: Uint8Array;
}

const eventOf = (name: string, data: string): Uint8Array => utf8(`event: ${name}\ndata: ${data}\n\n`);
/** A comment, by which a client tells a quiet server from a dead one. */
const ping = utf8(':\n\n');

/**
 * The server-sent events for callers with the same view. It requests one report a second, however many callers listen,
 * and none if nobody listens.
 */
export class StatusFeed {
  readonly #context: Pick<ApiContext, 'runtime' | 'logger'>;
  #state: State | undefined;
  /** When the next report may be asked for, monotonic. */
  #dueMs = 0;
  #next: Promise<State> | undefined;

  constructor(context: Pick<ApiContext, 'runtime' | 'logger'>) {
    this.#context = context;
  }

  /** Nothing is kept for a slow reader: after missing a change, it gets the whole state. */
  stream(access: ApiAccess): ReadableStream<Uint8Array> {
    let sent: number | undefined;
    const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
      try {
        const { number, change, whole } = await this.#stateAfter(sent, access);
        if (!access.isValid())
          throw new LicError(
            'ENDED',
            'The status stream was closed because your access expired or was revoked, or because the server restarted. Reconnect to continue.',
          );
        controller.enqueue(sent === number ? ping : sent === number - 1 ? change : whole);
        sent = number;
      } catch (error) {
        controller.enqueue(eventOf('error', JSON.stringify(failureOf(error, this.#context.logger))));
        controller.close();
      }
    };
    return new ReadableStream({ pull }, { highWaterMark: 0 });
  }

  async #stateAfter(sent: number | undefined, access: ApiAccess): Promise<State> {
    const leftMs = this.#dueMs - this.#context.runtime.monotonic();
    if (this.#state !== undefined && this.#state.number !== sent && leftMs > 0) return this.#state;
    this.#next ??= this.#ask(access, leftMs).finally(() => {
      this.#next = undefined;
    });
    return this.#next;
  }

  async #ask(access: ApiAccess, afterMs: number): Promise<State> {
    const { runtime } = this.#context;
    if (afterMs > 0) await sleep(runtime, afterMs, { keepAlive: false });
    this.#state = await inSlices(runtime, stateOf(await access.status(), this.#state));
    this.#dueMs = runtime.monotonic() + httpTiming.eventEveryMs;
    return this.#state;
  }
}

const poolsPerStep = 256;

function* stateOf(report: StatusReport, before: State | undefined): Generator<void, State> {
  const { grants: _grants, grantsCut: _grantsCut, grantCount: _grantCount, pools: rows, ...fields } = report;
  const head = JSON.stringify(fields);
  // Each event makes a console read its lists again, so the mere passing of time causes one a minute.
  const comparisonKey = JSON.stringify({ ...fields, licenseTime: minuteOf(report.licenseTime) });
  const pools = new Map<string, string>();
  const changed: string[] = [];
  let hasNewPools = false;
  for (const pool of rows) {
    const key = `${pool.feature} ${pool.version}`;
    const text = JSON.stringify(pool);
    const textBefore = before?.pools.get(key);
    if (text !== textBefore) changed.push(text);
    hasNewPools ||= textBefore === undefined;
    if (pools.set(key, text).size % poolsPerStep === 0) yield;
  }
  const hasSamePools = before?.pools.size === pools.size && !hasNewPools;
  if (hasSamePools && changed.length === 0 && comparisonKey === before.comparisonKey) return before;
  const withPools = (texts: readonly string[]): string => `${head.slice(0, -1)},"pools":[${texts.join(',')}]}`;
  const whole = eventOf('status', withPools([...pools.values()]));
  const change = hasSamePools ? eventOf('change', withPools(changed)) : whole;
  return { number: (before?.number ?? 0) + 1, comparisonKey, pools, change, whole };
}

function minuteOf(time: string | null): number | null {
  return time === null ? null : Math.floor(Date.parse(time) / 60_000);
}
