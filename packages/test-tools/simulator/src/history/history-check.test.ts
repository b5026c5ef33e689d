import { describe, expect, it } from 'vitest';
import { checkHistory } from './history-check.ts';
import type { HistoryRecord } from './history-record.ts';

/** Writes a history by hand. */
class Script {
  readonly #records: HistoryRecord[] = [];

  add(record: Record<string, unknown>): this {
    const { length: index } = this.#records;
    const usual = { index, time: index, type: 'info', client: 'a', feature: 'compare', count: 1 };
    this.#records.push({ ...usual, ...record } as unknown as HistoryRecord);
    return this;
  }

  ask(op: number, call: object = {}): this {
    return this.add({ f: 'checkout', type: 'invoke', op, ...call });
  }

  taken(grant: string, how: object = {}): this {
    return this.add({ f: 'taken', grant, entry: 7, session: 's', ...how });
  }

  granted(op: number, grant: string, call: object = {}): this {
    return this.add({ f: 'checkout', type: 'ok', op, grant, ...call });
  }

  denied(op: number, code = 'NO_SEATS'): this {
    return this.add({ f: 'checkout', type: 'fail', op, code });
  }

  get verdict(): string {
    const { promise, message } = checkHistory(this.#records) ?? {};
    return promise === undefined ? 'fine' : `${promise}: ${message}`;
  }
}

const script = (): Script => new Script();

describe('a history is accepted if', () => {
  it('each answer matches an entry logged after the call', () => {
    const first = script().ask(1).taken('g1').granted(1, 'g1').add({ f: 'checkin', type: 'invoke', grant: 'g1' });
    const second = first.add({ f: 'freed', grant: 'g1' }).add({ f: 'checkin', type: 'ok', grant: 'g1' }).ask(2);
    expect(second.add({ f: 'denied', code: 'NO_SEATS' }).denied(2).verdict).toBe('fine');
  });

  it('a call without an answer takes effect later, or never', () => {
    const lost = script().ask(1).add({ f: 'checkout', type: 'info', op: 1, code: 'NO_SERVER' }).ask(2);
    expect(lost.denied(2, 'WAIT_OVER').taken('g1').taken('g2', { session: 'other' }).verdict).toBe('fine');
  });

  it('a client has given up a session before its first reply arrived', () => {
    const asked = script().ask(1).taken('g1', { session: 'second' }).granted(1, 'g1');
    expect(asked.taken('g2', { session: 'first' }).verdict).toBe('fine');
    expect(asked.taken('g3', { session: 'second' }).verdict).toMatch(/^I5: a was given grant g3, .* had not asked/);
  });
});

describe('a history is rejected if', () => {
  it('a denial is not in the log, or was there before the call', () => {
    expect(script().ask(1).denied(1).verdict).toMatch(/^history: a was denied compare: NO_SEATS/);
    const before = script().add({ f: 'denied', code: 'NO_SEATS' }).ask(1).denied(1);
    expect(before.verdict).toMatch(/^history: /);
    const others = script().ask(1).add({ f: 'denied', client: 'b', code: 'NO_SEATS' }).denied(1);
    expect(others.verdict).toMatch(/^history: /);
  });

  it("a client's answer is not in the log (I4)", () => {
    expect(script().ask(1).granted(1, 'g1').verdict).toMatch(/^I4: a was told of grant g1/);
    const early = script().ask(1).taken('g1').granted(1, 'g1').add({ f: 'checkin', type: 'ok', grant: 'g1' });
    expect(early.verdict).toMatch(/^I4: a .* given back grant g1/);
  });

  it('a grant was taken before it was asked for', () => {
    expect(script().taken('g1').ask(1).granted(1, 'g1').verdict).toMatch(/^history: a was given grant g1 before/);
  });

  it('one grant answers two calls, or the wrong call (I5)', () => {
    const once = script().ask(1).ask(2, { client: 'b' }).taken('g1').granted(1, 'g1');
    expect(once.granted(2, 'g1', { client: 'b' }).verdict).toMatch(/^I5: grant g1 was the answer to two calls/);
    expect(script().ask(1, { count: 2 }).taken('g1').granted(1, 'g1', { count: 2 }).verdict).toMatch(/^I5: a got 1 of/);
  });

  it('several features in one checkout come with several entries (I5)', () => {
    const pair = (entry: number): string =>
      script()
        .ask(1, { together: 1 })
        .ask(2, { together: 1 })
        .taken('g1')
        .taken('g2', { entry })
        .granted(1, 'g1', { together: 1 })
        .granted(2, 'g2', { together: 1 }).verdict;
    expect(pair(7)).toBe('fine');
    expect(pair(8)).toMatch(/^I5: a was given g2 with entry 8/);
  });
});
