import type { Ledger, LedgerCommand, LedgerResult } from '@lic/core';
import type { Leadership } from './leadership.ts';
import type { Fail } from './violation.ts';

/**
 * How long the head of a queue may take to resume in a new term before others are served first, ms: 1 s, measured by a
 * clock that may run fast.
 */
const headAwaitedMs = 980;

/** The ledger state before a command, as far as the queue checks need it. */
export interface QueuesBefore {
  readonly command: LedgerCommand;
  /** The epoch of the command's session; 0: there is no session. */
  readonly epoch: number;
  /** Keyed by the queue's name: the session at its head. */
  readonly heads: ReadonlyMap<string, string>;
}

export function queuesBefore(ledger: Ledger, command: LedgerCommand): QueuesBefore {
  const epoch = 'session' in command ? (ledger.session(command.session)?.epoch ?? 0) : 0;
  const heads = new Map(
    ledger
      .queueHeads()
      .filter(({ limit }) => limit !== 'waiting')
      .map(({ feature, session }) => [ledger.queueNameOf(feature), session] as const),
  );
  return { command, epoch, heads };
}

/**
 * Queue entries are served only while their session is bound in this term, and the head of a queue gets time to resume
 * (guarantee Q3 Queue order).
 */
export class QueueChecks {
  readonly #fail: Fail;
  readonly #nowMs: () => number;
  readonly #leadership: () => Leadership | undefined;
  /** Keyed by session: the entry that raised its epoch last. */
  readonly #raisedAt = new Map<string, number>();

  constructor(fail: Fail, nowMs: () => number, leadership: () => Leadership | undefined) {
    this.#fail = fail;
    this.#nowMs = nowMs;
    this.#leadership = leadership;
  }

  /** Notes whether the command of an entry has bound its session. */
  noteEpoch({ command, epoch }: QueuesBefore, ledger: Ledger, index: number): void {
    if ('session' in command && (ledger.session(command.session)?.epoch ?? 0) > epoch)
      this.#raisedAt.set(command.session, index);
  }

  /** Checks what an entry granted, against the queues before it. */
  check(
    { command, heads }: QueuesBefore,
    { events, reply }: LedgerResult,
    { index, ledger }: { readonly index: number; readonly ledger: Ledger },
  ): void {
    const leadership = this.#leadership();
    if (leadership === undefined) return;
    const isHere = (session: string): boolean => (this.#raisedAt.get(session) ?? 0) > leadership.index;
    for (const event of events) {
      if (event.kind !== 'granted') continue;
      const { session, feature, id } = event.grant;
      // A queued checkout that no longer needs a seat of its own is granted immediately, even if its session is
      // unbound.
      if (event.fromQueue && !(reply.kind === 'granted' && reply.grant.id === id)) continue;
      if (event.fromQueue && !isHere(session))
        this.#fail(
          'queue',
          `grant ${id} of entry ${index} went to session ${session}, which has not resumed in term ${leadership.term}`,
        );
      const head = heads.get(ledger.queueNameOf(feature));
      const isPast = event.fromQueue || (command.kind === 'checkout' && command.pastQueue === true);
      if (head === undefined || head === session || !isPast || isHere(head)) continue;
      if (this.#nowMs() - leadership.atMs < headAwaitedMs)
        this.#fail(
          'queue',
          `grant ${id} of entry ${index} went past the head of its queue, which had no time to resume`,
        );
    }
  }
}
