import type { KeyFile } from '@lic/common/src/keys/key-files.ts';
import {
  type AddedLine,
  ed25519Scheme,
  type GrantView,
  type LedgerCommand,
  type LedgerReply,
  sha256Hex,
} from '@lic/core';
import { encodeBase64url, usageSignedBytes } from '@lic/core/internal';
import { createLedger, encodeCommand } from '@lic/core/internal/ledger';
import { LicError } from '@lic/interfaces';
import { type HeapItem, IndexedHeap } from '@lic/runtime/internal/collections';
import type { Job } from './demands.ts';

type Unstamped<Command = LedgerCommand> = Command extends unknown ? Omit<Command, 'at'> : never;

interface Step extends HeapItem {
  readonly atMs: number;
  /** Orders the steps of one instant. */
  readonly serial: number;
  readonly run: () => void;
}

/** What a client needs to continue a session. */
export interface SessionKeys {
  readonly id: string;
  readonly secret: string;
}

/** The real ledger on simulated time. It also does the leader's part: it serves queues, keeps deadlines, and signs. */
export class SimulatedTriad {
  readonly ledger = createLedger({ verifyLicense: () => {} });
  #nowMs: number;
  readonly #steps = new IndexedHeap<Step>((a, b) => (a.atMs - b.atMs || a.serial - b.serial) < 0);
  /** What to do when the queued checkout of a session is granted. */
  readonly #waiting = new Map<string, (grant: GrantView) => void>();
  #lines: AddedLine[] = [];
  #serial = 0;

  constructor(startMs: number) {
    this.#nowMs = startMs;
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  /** Schedules a step. */
  at(atMs: number, run: () => void): void {
    this.#steps.add({ atMs: Math.round(atMs), serial: this.#serial++, run, heapIndex: -1 });
  }

  /** Runs the steps up to this time, signs the record, and returns the lines that were added to it. */
  async runUntil(endMs: number, leader: KeyFile): Promise<readonly AddedLine[]> {
    for (let step = this.#steps.first(); step !== undefined && step.atMs <= endMs; step = this.#steps.first()) {
      this.#steps.delete(step);
      this.#advance(step.atMs);
      step.run();
    }
    this.#advance(endMs);
    const { records: signed, hash: head, unsigned } = this.ledger.usage();
    if (unsigned > 0) {
      const signature = await ed25519Scheme.sign(leader.privateKeyPem, usageSignedBytes({ signed, head }));
      this.apply({ kind: 'sign', signed, head, key: leader.publicKey, signature: encodeBase64url(signature) });
    }
    return this.#lines.splice(0);
  }

  /** Applies a command now, and serves the queues. Throws if the ledger rejects it. */
  apply(command: Unstamped): LedgerReply {
    const { reply, events, lines } = this.ledger.apply(0, encodeCommand({ at: this.#nowMs, ...command }));
    if (reply.kind === 'rejected') throw new LicError(reply.code, `The demo's history failed: ${reply.message}`);
    this.#lines.push(...lines);
    for (const event of events) {
      if (event.kind === 'granted' && event.fromQueue) this.#endWait(event.grant.session)?.(event.grant);
      if (event.kind === 'unqueued' && this.#endWait(event.entry.session)) this.#leave(event.entry.session);
    }
    const [next] = this.#waiting.size === 0 ? [] : this.ledger.assignable(() => true);
    if (next !== undefined) this.apply({ kind: 'assign', entry: next.id, epoch: 1, pool: next.pool });
    return reply;
  }

  /** Begins a session with the job's checkout. */
  checkout(job: Job, onGranted: (grant: GrantView) => void, keys?: SessionKeys): void {
    const { feature, version, count, waitMs } = job;
    const first = this.#firstRequest(job, keys);
    const reply = this.apply({ kind: 'checkout', feature, version, count, waitMs, ...first });
    if (reply.kind === 'granted') onGranted(reply.grant);
    if (reply.kind === 'queued') this.#waiting.set(first.session, onGranted);
  }

  /** Returns the seats, unless they have expired, and ends the session. */
  checkin({ session, id: grant }: GrantView): void {
    const isHeld = this.ledger.grant(grant) !== undefined;
    if (isHeld) this.apply({ kind: 'checkin', session, grant, seq: 2, awaited: 2, attempt: 1, epoch: 1 });
    this.goodbye(session, isHeld ? 3 : 2);
  }

  goodbye(session: string, seq = 2): void {
    this.apply({ kind: 'goodbye', session, seq, awaited: seq, attempt: 1, epoch: 1 });
  }

  borrow(job: Job, untilMs: number): void {
    const { feature, version, count } = job;
    const first = this.#firstRequest(job);
    this.apply({ kind: 'borrow', feature, version, count, untilMs, borrow: this.#newId(), ...first });
    this.#leave(first.session);
  }

  consume(job: Job): void {
    const first = this.#firstRequest(job);
    this.apply({ kind: 'consume', feature: job.feature, count: job.count, consumption: this.#newId(), ...first });
    this.#leave(first.session);
  }

  #firstRequest({ user, host, project }: Job, keys?: SessionKeys) {
    const secretHash = keys === undefined ? '0'.repeat(64) : sha256Hex(keys.secret);
    const opening = { secretHash, user, host, project };
    return { session: keys?.id ?? this.#newId(), seq: 1, awaited: 1, attempt: 1, epoch: 0, opening };
  }

  #leave(session: string): void {
    this.at(this.#nowMs, () => this.goodbye(session));
  }

  #endWait(session: string) {
    const onGranted = this.#waiting.get(session);
    this.#waiting.delete(session);
    return onGranted;
  }

  #newId(): string {
    return `${this.#serial++}A`.padStart(22, '0');
  }

  #advance(toMs: number): void {
    for (
      let dueMs = this.ledger.nextDeadlineMs();
      dueMs !== null && dueMs <= toMs;
      dueMs = this.ledger.nextDeadlineMs()
    ) {
      this.#nowMs = Math.max(this.#nowMs, dueMs);
      this.apply({ kind: 'tick' });
    }
    this.#nowMs = Math.max(this.#nowMs, toMs);
  }
}
