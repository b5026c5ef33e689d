import { parseUsageLine } from '@lic/core/internal';
import { gapMsOf } from '../time/shifts.ts';

/** The start of a line as servers write it, unless it begins a file: its time, kind and pool. */
const lineStart = /^\{"n":\d+,"at":"([^"]+)","kind":"(\w+)"(?:,"grant":"\w+")?(,"feature":"[^"]+","version":"[^"]+")?/;
const takes = /"takes":\{[^}]*\}/;
/** No total depends on these kinds. */
const irrelevantKinds: ReadonlySet<string> = new Set(['denied', 'queued', 'unqueued', 'signed']);

/**
 * Thins out the lines before a month, without parsing them. Most state their pool's whole use, so only the last line of
 * each kind and pool matters.
 */
export class EarlierLines {
  readonly #monthStart: string;
  readonly #last = new Map<string, string>();

  /** @param fromMs The start of the month. */
  constructor(fromMs: number) {
    this.#monthStart = new Date(fromMs).toISOString();
  }

  /** Keeps the line until a later one outdates it. Returns false if it must be counted in any case. */
  keep(text: string): boolean {
    const [, at, kind = '', pool] = lineStart.exec(text) ?? [];
    if (at === undefined || at >= this.#monthStart) return false;
    let key = '';
    if (kind === 'clock') {
      const record = parseUsageLine(text);
      if (record === undefined || gapMsOf(record) !== 0) return false;
      key = kind;
    } else if (!irrelevantKinds.has(kind)) {
      // A record of overdraft does not say how much of it is in use.
      const statesUse = kind === 'consumed' ? !text.includes('"overdraft":') : text.includes('"inUse":');
      // Each borrow counts through an outage until its own expiry.
      if (pool === undefined || !statesUse || text.includes('"grant":"b')) return false;
      key = kind + pool + (takes.exec(text)?.[0] ?? '');
    }
    this.#last.delete(key);
    this.#last.set(key, text);
    return true;
  }

  /** Removes and returns the lines that were kept, in order. */
  drain(): readonly string[] {
    if (this.#last.size === 0) return [];
    const texts = [...this.#last.values()];
    this.#last.clear();
    return texts;
  }
}
