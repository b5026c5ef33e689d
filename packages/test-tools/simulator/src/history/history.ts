import type { Denial, EndReason, Ledger } from '@lic/core';
import type { FirstApplied } from '../checks/log-checks.ts';
import { seatPools } from '../checks/seat-pools.ts';
import type { CallObserver, ClientCall, ClientOutcome } from '../workload/client-calls.ts';
import type { AccountRecord, CallRecord, HistoryRecord, SeenRecord } from './history-record.ts';

type Unplaced<Record> = Record extends HistoryRecord ? Omit<Record, 'index' | 'time'> : never;

export interface HistoryParts {
  readonly nowMs: () => number;
  /** Whether a client believes that it holds this grant, now. */
  readonly isHeld: (grant: string) => boolean;
}

/** The calls, answers and beliefs of all clients in a run, and the events of the servers' log, in real-time order. */
export class History implements CallObserver {
  readonly records: HistoryRecord[] = [];
  readonly #parts: HistoryParts;
  /** Keyed by client: its threads, each with the call in flight; undefined: the thread is idle. */
  readonly #threads = new Map<string, { readonly process: number; op: number | undefined }[]>();
  readonly #processOf = new Map<number, number>();
  #processes = 0;
  /** Grants that clients were told of, and whether they were held after the last event. */
  readonly #held = new Map<string, { readonly client: string; isHeld: boolean }>();
  /** Keyed by feature and version: the seats, with the overdraft, of its last `seats` record. */
  #seats = new Map<string, number | 'uncounted'>();

  constructor(parts: HistoryParts) {
    this.#parts = parts;
  }

  onCall(call: ClientCall): void {
    this.#processOf.set(call.id, this.#threadFor(call.client, call.id));
    this.#addCall('invoke', call, {});
  }

  onReturn(call: ClientCall, outcome: ClientOutcome): void {
    switch (outcome.kind) {
      case 'granted':
        this.#held.set(outcome.grant, { client: call.client, isHeld: false });
        this.#addCall('ok', { ...call, count: outcome.count }, { grant: outcome.grant, version: outcome.version });
        break;
      case 'done':
        this.#addCall('ok', call, {});
        break;
      case 'denied':
        this.#addCall('fail', call, { code: outcome.code });
        break;
      case 'unknown':
        // The call may still take effect, so its thread makes no other one.
        this.#addCall('info', call, { code: outcome.code });
        return;
    }
    const thread = this.#threads.get(call.client)?.find(({ op }) => op === call.id);
    if (thread !== undefined) thread.op = undefined;
  }

  onEnded(client: string, grant: string, code: EndReason): void {
    this.#sample(grant);
    this.#add({ type: 'info', f: 'ended', client, grant, code });
    this.#held.delete(grant);
  }

  /** A client's process has died. */
  died(client: string): void {
    for (const [grant, held] of this.#held) if (held.client === client) this.#held.delete(grant);
    this.#add({ type: 'info', f: 'died', client });
  }

  /** Called after every event. */
  sample(): void {
    for (const grant of this.#held.keys()) this.#sample(grant);
  }

  /** Called once for each entry of the log, when the first server has applied it. */
  applied({ index: entry, command, result: { events, reply }, ledger }: FirstApplied): void {
    this.#countSeats(ledger);
    if (command.kind === 'checkout' && reply.kind === 'denied')
      this.#deny(command.opening?.host ?? ledger.session(command.session)?.host, reply.denial);
    for (const event of events)
      if (event.kind === 'granted') {
        const { id: grant, host: client, feature, version, count, session, share, takes } = event.grant;
        const how = { ...(share === undefined ? {} : { share }), ...(takes === undefined ? {} : { takes }) };
        this.#add({ type: 'info', f: 'taken', grant, client, feature, version, count, entry, session, ...how });
      } else if (event.kind === 'ended') {
        this.#sample(event.grant.id);
        this.#add({ type: 'info', f: 'freed', grant: event.grant.id, code: event.reason });
      } else if (event.kind === 'unqueued' && event.denial !== undefined)
        this.#deny(ledger.session(event.entry.session)?.host, event.denial);
  }

  #deny(client: string = '', { feature, code }: Denial): void {
    this.#add({ type: 'info', f: 'denied', client, feature, code });
  }

  #countSeats(ledger: Ledger): void {
    const seats = new Map([...this.#seats.keys()].map((key): [string, number | 'uncounted'] => [key, 0]));
    for (const { feature, version, count, overdraft = 0 } of seatPools(ledger))
      seats.set(`${feature} ${version}`, count === 'uncounted' ? count : count + overdraft);
    for (const [key, count] of seats) {
      if (this.#seats.get(key) === count) continue;
      const [feature = '', version = ''] = key.split(' ');
      this.#add({ type: 'info', f: 'seats', feature, version, count });
    }
    this.#seats = seats;
  }

  #sample(grant: string): void {
    const held = this.#held.get(grant);
    if (held === undefined) return;
    const isHeld = this.#parts.isHeld(grant);
    if (isHeld === held.isHeld) return;
    held.isHeld = isHeld;
    this.#add({ type: 'info', f: 'held', client: held.client, grant, value: isHeld });
  }

  #threadFor(client: string, op: number): number {
    const threads = this.#threads.get(client) ?? [];
    this.#threads.set(client, threads);
    const idle = threads.find((thread) => thread.op === undefined);
    if (idle !== undefined) {
      idle.op = op;
      return idle.process;
    }
    threads.push({ process: this.#processes, op });
    return this.#processes++;
  }

  #addCall(
    type: CallRecord['type'],
    { id: op, client, kind: f, feature, count, countMin, waitMs, grant, together }: ClientCall,
    outcome: Pick<CallRecord, 'grant' | 'version' | 'code'>,
  ): void {
    const process = this.#processOf.get(op) as number;
    const known = {
      ...(grant === undefined ? {} : { grant }),
      ...(together === undefined ? {} : { together }),
      ...(countMin < count ? { countMin } : {}),
    };
    this.#add({ type, f, op, process, client, feature, count, waitMs, ...known, ...outcome });
  }

  #add(record: Unplaced<CallRecord> | Unplaced<SeenRecord> | Unplaced<AccountRecord>): void {
    const time = Math.round(this.#parts.nowMs() * 1_000) / 1_000;
    this.records.push({ index: this.records.length, time, ...record });
  }
}
