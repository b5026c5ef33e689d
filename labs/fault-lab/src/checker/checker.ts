import type { Ledger, LedgerResult } from '@lic/core';
import { createLedger, decodeCommand } from '@lic/core/internal/ledger';
import type { LogEntry } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import type { HistoryRecord } from '@lic/simulator';
import {
  Beliefs,
  type Believed,
  type BrokenPromise,
  checkHistory,
  History,
  LogChecks,
  RuleChecks,
  Violation,
} from '@lic/simulator';
import type { Note } from '../clients/note.ts';
import { latestApplyTimes, type Outcome } from './apply-times.ts';

/** The records of a run. */
export interface Evidence {
  /** The clients' requests, answers and beliefs, in real-time order. */
  readonly notes: readonly Note[];
  /** The triad's log from its first entry on. */
  readonly log: readonly LogEntry[];
  /** The number of servers that have ever had an entry on disk. */
  readonly copiesOf: (entry: LogEntry) => number;
  /** The servers' final status. */
  readonly status: { readonly servers: readonly StatedHash[] };
}

/** A server's state hash with its log index. */
type StatedHash = Pick<StatusReport['servers'][number], 'name' | 'stateHash' | 'hashIndex'>;

/** The verdict on a run. */
export interface Verdict {
  readonly violation: Violation | undefined;
  /** In the format of packages/test-tools/simulator/src/history/README.md. */
  readonly history: readonly HistoryRecord[];
  readonly entries: number;
  readonly grants: number;
}

const quorum = 2;

/** A client's recorded belief that it holds a grant. */
type Belief = { -readonly [Key in keyof Believed]: Believed[Key] };

/** Replays a real run through the simulator's checks: applies the log again, interleaved with the clients' notes. */
export function checkRun({ notes, log, copiesOf, status }: Evidence): Verdict {
  const commands = log.filter(({ kind }) => kind === 'command');
  const applyTimes = latestApplyTimes(outcomesOf(commands), notes);
  const playback = new Playback(copiesOf);
  let next = 0;
  const applyUntil = (atMs: number): void => {
    for (; next < commands.length && (applyTimes[next] as number) <= atMs; next++)
      playback.apply(commands[next] as LogEntry, applyTimes[next] as number);
  };
  try {
    for (const note of notes) {
      // An entry is applied before any client learns of it.
      applyUntil(note.atMs);
      playback.take(note);
    }
    applyUntil(Infinity);
    playback.compareHashes(status);
    const unexplained = checkHistory(playback.history.records);
    if (unexplained !== undefined) throw new Violation(unexplained.promise, unexplained.message);
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    return playback.verdict(error);
  }
  return playback.verdict(undefined);
}

function outcomesOf(commands: readonly LogEntry[]): readonly Outcome[] {
  const ledger = newLedger();
  return commands.map(({ index, data }) => {
    const command = decodeCommand(data);
    return { result: ledger.apply(index, data), mark: command.kind === 'checkout' ? command.display : undefined };
  });
}

/** The servers have verified the license. */
const newLedger = (): Ledger => createLedger({ verifyLicense: () => {} });

const fail = (promise: BrokenPromise, message: string): never => {
  throw new Violation(promise, message);
};

class Playback {
  readonly history: History;
  readonly #ledger = newLedger();
  readonly #beliefs: Beliefs;
  readonly #log: LogChecks;
  readonly #grants = new Map<string, Belief>();
  readonly #copiesOf: Evidence['copiesOf'];
  /** The state's hash after each entry. */
  readonly #hashes: { readonly index: number; readonly hash: string }[] = [];
  #startedMs: number | undefined;
  #nowMs = 0;
  #entry: LogEntry | undefined;

  constructor(copiesOf: Evidence['copiesOf']) {
    this.#copiesOf = copiesOf;
    const isHeld = (grant: string): boolean => this.#beliefs.isHeld(grant);
    const nowMs = (): number => Math.round(this.#nowMs);
    this.#beliefs = new Beliefs((feature) => this.#log.seatsOf(feature), fail);
    this.history = new History({ nowMs, isHeld });
    const rules = new RuleChecks(fail);
    this.#log = new LogChecks({
      fail,
      quorum,
      isHeld,
      released: (grant) => this.#beliefs.release(grant),
      copiesOf: () => this.#copiesOf(this.#entry as LogEntry),
      nowMs,
      // The exact time of a leader change is unknown, so only the simulator checks the queue's order.
      leadership: () => undefined,
      onEntry: (entry) => {
        this.history.applied(entry);
        rules.applied(entry);
      },
    });
  }

  verdict(violation: Violation | undefined): Verdict {
    const { newestIndex: entries, grantsEver: grants } = this.#log;
    return { violation, history: this.history.records, entries, grants };
  }

  apply(entry: LogEntry, atMs: number): void {
    this.#go(atMs);
    this.#entry = entry;
    const { index, data } = entry;
    this.#log.apply('the log', this.#ledger, index, data, (): LedgerResult => this.#ledger.apply(index, data));
    this.#hashes.push({ index, hash: this.#ledger.hash() });
    this.#look();
  }

  take(note: Note): void {
    this.#go(note.atMs);
    switch (note.kind) {
      case 'call':
        this.history.onCall(note.call);
        break;
      case 'return': {
        const { call, outcome } = note;
        this.history.onReturn(call, outcome);
        if (outcome.kind !== 'granted') break;
        this.#log.answered(outcome.grant, call.client);
        const { grant: id, count } = outcome;
        const grant: Belief = { id, feature: call.feature, count, holds: false, ended: undefined };
        this.#grants.set(id, grant);
        this.#beliefs.add(call.client, grant);
        break;
      }
      case 'held':
        this.#grantOf(note.grant).holds = note.value;
        break;
      case 'ended':
        this.#grantOf(note.grant).ended = note.code;
        this.history.onEnded(note.client, note.grant, note.code);
        break;
      case 'died':
        this.#beliefs.forget(note.client);
        this.history.died(note.client);
        break;
      case 'resumed':
        break;
      case 'unexpected':
        fail('bug', `${note.client} got ${note.what}`);
    }
    this.#look();
  }

  /** The servers' own hashes must match those of the replayed log (I9). */
  compareHashes({ servers }: Evidence['status']): void {
    for (const { name, stateHash, hashIndex } of servers) {
      if (stateHash === undefined || hashIndex === undefined) fail('I9', `${name} gave no state hash in the end`);
      const expected = this.#hashes.findLast(({ index }) => index <= (hashIndex as number));
      if (expected?.hash !== stateHash)
        fail(
          'I9',
          `${name} had state ${stateHash} at entry ${hashIndex}, but replaying the log gives ${expected?.hash}`,
        );
    }
  }

  #grantOf(id: string): Belief {
    return this.#grants.get(id) ?? fail('bug', `a client knew of grant ${id} before it got the answer`);
  }

  #go(atMs: number): void {
    this.#startedMs ??= atMs;
    this.#nowMs = atMs - this.#startedMs;
  }

  #look(): void {
    this.#beliefs.check();
    this.history.sample();
  }
}
