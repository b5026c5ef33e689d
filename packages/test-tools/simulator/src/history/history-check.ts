import type { BrokenPromise } from '../checks/violation.ts';
import type { AccountRecord, CallRecord, HistoryRecord } from './history-record.ts';

/** An answer that the servers' log does not explain. */
export interface Unexplained {
  readonly promise: BrokenPromise;
  readonly message: string;
}

type Taken = Extract<AccountRecord, { f: 'taken' }>;

/**
 * Compares the clients' answers with the log. Each answer must match an entry that was applied between the start and
 * the end of the call. So the log orders all calls consistently with real time. The reference model checks that each
 * answer is correct in that order (`RuleChecks`), which makes the history linearizable.
 */
export function checkHistory(records: readonly HistoryRecord[]): Unexplained | undefined {
  const reader = new Reader();
  for (const record of records) {
    const problem = reader.read(record);
    if (problem !== undefined)
      return { ...problem, message: `${problem.message} (record ${record.index} of the history)` };
  }
  return reader.end();
}

class Reader {
  /** Checkouts without an answer: they may take effect at any later time. */
  readonly #open = new Map<number, CallRecord>();
  readonly #clients = new Set<string>();
  readonly #taken = new Map<string, Taken>();
  readonly #freed = new Set<string>();
  /** Keyed by client, feature and code: the last denial in the log. */
  readonly #denied = new Map<string, number>();
  /** Grants and sessions that clients were told of. */
  readonly #received = new Set<string>();
  /** Keyed by checkout of several features: the entry that granted the first of them. */
  readonly #entries = new Map<number, number | undefined>();
  /** Grants that answer no open call. */
  readonly #unasked: Taken[] = [];

  read(record: HistoryRecord): Unexplained | undefined {
    switch (record.f) {
      case 'checkout':
        return this.#readCheckout(record);
      case 'checkin':
        if (record.type !== 'ok' || this.#freed.has(record.grant ?? '')) return undefined;
        return broken(
          'I4',
          `${record.client} was told that it had given back grant ${record.grant}, which still exists`,
        );
      case 'taken':
        this.#taken.set(record.grant, record);
        // Clients whose calls are not in the history may ask for anything.
        if (this.#clients.has(record.client) && ![...this.#open.values()].some((call) => isFor(call, record)))
          this.#unasked.push(record);
        return undefined;
      case 'freed':
        this.#freed.add(record.grant);
        return undefined;
      case 'denied':
        this.#denied.set(keyOf(record), record.index);
        return undefined;
      default:
        return undefined;
    }
  }

  end(): Unexplained | undefined {
    // A client abandons a session whose first reply it never got. That request may still arrive, and its grant is then
    // reclaimed.
    const unasked = this.#unasked.find(({ session = '' }) => this.#received.has(session));
    if (unasked === undefined) return undefined;
    const { client, grant, count, feature } = unasked;
    return broken('I5', `${client} was given grant ${grant}, ${count} of ${feature}, and had not asked`);
  }

  #readCheckout(record: CallRecord): Unexplained | undefined {
    const { type, op, client, feature, code = '' } = record;
    const call = this.#open.get(op);
    if (call === undefined) {
      this.#open.set(op, record);
      this.#clients.add(client);
      return undefined;
    }
    // The client times the wait out itself, while its request may still be in flight.
    if (type === 'info' || code === 'WAIT_OVER') return undefined;
    this.#open.delete(op);
    if (type === 'ok') return this.#readGrant(record, call);
    if (code === 'NOT_ALL' || (this.#denied.get(keyOf(record)) ?? 0) > call.index) return undefined;
    return broken('history', `${client} was denied ${feature}: ${code}, and no entry since its call says so`);
  }

  #readGrant({ grant = '', client, feature, count, together }: CallRecord, call: CallRecord): Unexplained | undefined {
    const taken = this.#taken.get(grant);
    if (taken === undefined)
      return broken('I4', `${client} was told of grant ${grant}, which no server has in its log`);
    if (this.#received.has(grant))
      return broken('I5', `grant ${grant} was the answer to two calls, the second by ${client}`);
    this.#received.add(grant).add(taken.session ?? '');
    if (taken.feature !== feature || taken.count !== count)
      return broken('I5', `${client} got ${taken.count} of ${taken.feature} for ${count} of ${feature}`);
    if (taken.index < call.index) return broken('history', `${client} was given grant ${grant} before it asked`);
    if (together === undefined) return undefined;
    const entry = this.#entries.get(together) ?? taken.entry;
    this.#entries.set(together, entry);
    if (entry === taken.entry) return undefined;
    return broken(
      'I5',
      `${client} was given ${grant} with entry ${taken.entry}, and the rest of its checkout with ${entry}`,
    );
  }
}

function isFor({ client, feature, count: most, countMin = most }: CallRecord, taken: Taken): boolean {
  return client === taken.client && feature === taken.feature && taken.count <= most && taken.count >= countMin;
}

function keyOf({ client, feature, code }: Pick<CallRecord, 'client' | 'feature' | 'code'>): string {
  return JSON.stringify([client, feature, code]);
}

function broken(promise: BrokenPromise, message: string): Unexplained {
  return { promise, message };
}
