import { LedgerFixture, type TestClient } from '@lic/core/internal/testing';
import type { LogEntry } from '@lic/interfaces';
import type { ClientCall, ClientOutcome } from '@lic/simulator';
import { describe, expect, it } from 'vitest';
import { markOf, type Note } from '../clients/note.ts';
import { checkRun, type Evidence } from './checker.ts';
import { historyOfClients } from './client-history.ts';

const servers = ['a', 'b', 'c'];

/** A run in which one seat passes from client to client: the clients' notes and the log. */
class Run {
  readonly rig = new LedgerFixture([{ name: 'compare', count: 1, leaseSeconds: 10 }]);
  readonly notes: Note[] = [];
  #atMs = 0;
  #calls = 0;

  note(note: Note extends infer N ? (N extends Note ? Omit<N, 'atMs'> : never) : never): void {
    this.notes.push({ atMs: ++this.#atMs, ...note });
  }

  client(name: string): TestClient {
    return this.rig.client(name, { host: name });
  }

  call(client: string, grant?: string): ClientCall {
    const kind = grant === undefined ? 'checkout' : 'checkin';
    const asked = { kind, feature: 'compare', count: 1, countMin: 1, waitMs: 0, grant } as const;
    const call: ClientCall = { id: ++this.#calls, client, ...asked };
    this.note({ kind: 'call', call });
    return call;
  }

  answer(call: ClientCall, outcome: ClientOutcome): void {
    this.note({ kind: 'return', call, outcome });
  }

  /** A seat is taken and held. */
  take(client: TestClient, name: string): string {
    const call = this.call(name);
    const grant = client.take('compare', { display: markOf(call.id) });
    this.answer(call, { kind: 'granted', grant, version: '1.0', count: 1 });
    this.note({ kind: 'held', client: name, grant, value: true });
    return grant;
  }

  giveBack(client: TestClient, name: string, grant: string): void {
    this.note({ kind: 'held', client: name, grant, value: false });
    const call = this.call(name, grant);
    client.checkin(grant);
    this.answer(call, { kind: 'done' });
  }

  deny(client: TestClient, name: string): void {
    const call = this.call(name);
    client.checkout('compare', { display: markOf(call.id) });
    this.answer(call, { kind: 'denied', code: 'NO_SEATS' });
  }

  get evidence(): Evidence {
    const log = this.rig.log.map((data, at): LogEntry => ({ index: at + 1, term: 1, kind: 'command', data }));
    const state = { stateHash: this.rig.ledger.hash(), hashIndex: this.rig.index };
    const status = { servers: servers.map((name) => ({ name, ...state })) };
    return { notes: this.notes, log, copiesOf: () => 2, status };
  }
}

/** A takes the seat, B is denied, A gives it back, B takes it. */
function usualRun(): Run {
  const run = new Run();
  const [a, b] = [run.client('a'), run.client('b')];
  const grant = run.take(a, 'a');
  run.deny(b, 'b');
  run.giveBack(a, 'a', grant);
  run.take(b, 'b');
  return run;
}

const brokenBy = (evidence: Evidence): string | undefined => checkRun(evidence).violation?.message;

describe('the checker', () => {
  it('finds no violation in a correct run, and returns the history', () => {
    const { violation, history, entries, grants } = checkRun(usualRun().evidence);
    expect(violation).toBeUndefined();
    expect({ entries, grants }).toEqual({ entries: 5, grants: 2 });
    expect(history.filter(({ f }) => f === 'taken' || f === 'checkout').map(({ type, f }) => `${type} ${f}`)).toEqual([
      ...['invoke checkout', 'info taken', 'ok checkout'],
      ...['invoke checkout', 'fail checkout'],
      ...['invoke checkout', 'info taken', 'ok checkout'],
    ]);
  });

  it('finds a grant that no server has any more', () => {
    const { log, ...rest } = usualRun().evidence;
    expect(brokenBy({ ...rest, log: log.slice(0, -1) })).toContain('I4: b was told of grant');
  });

  it('finds an entry that was committed with one copy', () => {
    const { copiesOf, ...rest } = usualRun().evidence;
    const broken = brokenBy({ ...rest, copiesOf: (entry) => (entry.index === 3 ? 1 : copiesOf(entry)) });
    expect(broken).toContain('I4: entry 3 was applied at the log with 1 copies on disks');
  });

  it('finds a seat that is taken away while its client holds it', () => {
    const run = new Run();
    const [a, b] = [run.client('a'), run.client('b')];
    run.take(a, 'a');
    run.rig.atMs += 20_000;
    run.rig.run({ kind: 'reclaim', session: a.session, silentMs: 20_000 });
    run.take(b, 'b');
    expect(brokenBy(run.evidence)).toMatch(/I3: grant \w+ of compare ended \(reclaimed\) .* while its client holds it/);
  });

  it('finds a denial that nothing explains', () => {
    const run = new Run();
    const [a, b] = [run.client('a'), run.client('b')];
    run.giveBack(a, 'a', run.take(a, 'a'));
    const call = run.call('b');
    run.answer(call, { kind: 'denied', code: 'NO_SEATS' });
    run.take(b, 'b');
    expect(brokenBy(run.evidence)).toContain('history: b was denied compare: NO_SEATS');
  });

  it('finds a checkin that was confirmed and left its seat taken', () => {
    const run = new Run();
    const a = run.client('a');
    const grant = run.take(a, 'a');
    run.note({ kind: 'held', client: 'a', grant, value: false });
    run.answer(run.call('a', grant), { kind: 'done' });
    expect(brokenBy(run.evidence)).toContain(grant);
  });

  it('finds a server whose state differs from the replayed log', () => {
    const { status, ...rest } = usualRun().evidence;
    const [first, ...others] = status.servers;
    const odd = { ...status, servers: [{ ...first, stateHash: 'odd' }, ...others] } as Evidence['status'];
    expect(brokenBy({ ...rest, status: odd })).toContain('I9: a had state odd at entry 5');
  });

  it('reports an unexpected outcome of a call', () => {
    const run = usualRun();
    run.note({ kind: 'unexpected', client: 'b', what: 'INTERNAL for the checkout of 1 of compare' });
    expect(brokenBy(run.evidence)).toBe('bug: b got INTERNAL for the checkout of 1 of compare');
  });
});

it('the history of a run without a log has all requests, answers and beliefs of the clients', () => {
  const { evidence } = usualRun();
  const ofClients = (records: readonly { readonly f: string }[]): readonly string[] =>
    records.filter(({ f }) => ['checkout', 'checkin', 'held'].includes(f)).map(({ f }) => f);
  const found = ofClients(historyOfClients(evidence.notes));
  expect(found).toEqual(ofClients(checkRun(evidence).history));
  expect(found).toHaveLength(11);
});
