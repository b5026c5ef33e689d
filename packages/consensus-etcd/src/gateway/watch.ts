import { errorMessage, type Runtime } from '@lic/interfaces';
import type { Range } from '../keys.ts';
import type { Gateway } from './gateway.ts';
import { refusalIn } from './refusal.ts';
import { type KeyValue, keyValue, type RawKeyValue } from './transaction.ts';

/** How long a member may take to confirm a watch. Milliseconds. */
const createMsMax = 1_000;

/** One change of a key. */
export interface KeyEvent extends KeyValue {
  readonly isDeleted: boolean;
}

export interface WatchOptions {
  readonly range: Range;
  /** The first revision to report. */
  readonly from: number;
  readonly runtime: Runtime;
  readonly signal: AbortSignal;
  /** Called with changes in order. Those of one transaction come together. */
  onEvents(events: readonly KeyEvent[]): void;
}

interface RawResponse {
  readonly result?: {
    readonly created?: boolean;
    readonly canceled?: boolean;
    readonly cancel_reason?: string;
    readonly compact_revision?: string;
    readonly events?: readonly { readonly type?: string; readonly kv: RawKeyValue }[];
  };
}

/**
 * Reports each change from a revision on. Resolves with a reason when the stream ends: the member is gone or was given
 * up, or etcd has compacted the revision. The caller then reads the current state and watches from there.
 */
export async function watch(gateway: Gateway, options: WatchOptions): Promise<string> {
  const { range, from, runtime, signal, onEvents } = options;
  const text = (key: string) => Buffer.from(key).toString('base64');
  const create = { key: text(range.from), range_end: text(range.end), start_revision: String(from), fragment: true };
  const request = await gateway.open('/v3/watch', { create_request: create });
  return new Promise((resolve) => {
    const end = (why: string) => {
      stopFollowing();
      timer.cancel();
      signal.removeEventListener('abort', onAbort);
      request.destroy();
      resolve(why);
    };
    const onAbort = () => end('the watch was stopped');
    const stopFollowing = gateway.onMoved(() => end('the client switched to another etcd member'));
    const timer = runtime.setTimer(createMsMax, () => end(`no response within ${createMsMax} ms`));
    signal.addEventListener('abort', onAbort, { once: true });
    if (signal.aborted) onAbort();
    const onLine = (line: Buffer) => {
      const response = JSON.parse(line.toString()) as RawResponse;
      const refusal = refusalIn(response);
      if (refusal !== undefined) throw refusal;
      const { created, canceled, cancel_reason, compact_revision, events } = response.result ?? {};
      if (created === true) timer.cancel();
      if (canceled === true)
        throw new Error(cancel_reason ?? `etcd has compacted everything before revision ${compact_revision}`);
      if (events === undefined) return;
      onEvents(events.map(({ type, kv }) => ({ ...keyValue(kv), isDeleted: type === 'DELETE' })));
    };
    request.on('error', (error) => end(errorMessage(error)));
    request.on('close', () => end('the connection was closed'));
    request.on('response', (response) => {
      const lines = new Lines(onLine);
      response.on('error', (error) => end(errorMessage(error)));
      response.on('data', (chunk: Buffer) => {
        try {
          lines.take(chunk);
        } catch (error) {
          end(errorMessage(error));
        }
      });
    });
  });
}

/** Cuts a stream of bytes into lines. */
class Lines {
  readonly #onLine: (line: Buffer) => void;
  #parts: Buffer[] = [];

  constructor(onLine: (line: Buffer) => void) {
    this.#onLine = onLine;
  }

  take(chunk: Buffer): void {
    let from = 0;
    for (let at = chunk.indexOf(10); at >= 0; at = chunk.indexOf(10, from)) {
      const line = Buffer.concat([...this.#parts, chunk.subarray(from, at)]);
      this.#parts = [];
      from = at + 1;
      if (line.length > 0) this.#onLine(line);
    }
    if (from < chunk.length) this.#parts.push(chunk.subarray(from));
  }
}
