import { type Applied, type ConfiguredMember, consensusErrors, type LicError, type PeerId } from '@lic/interfaces';
import type { LeaderWrites, SharedEntry } from './shared-log.ts';

interface Caller<Value> {
  readonly resolve: (value: Value) => void;
  readonly reject: (error: LicError) => void;
}

interface Proposal<Result> extends Caller<Applied<Result>> {
  readonly command: Uint8Array;
}

interface Barrier extends Caller<void> {
  /** The index that must be applied first. Undefined until a transaction that began after the call has returned it. */
  throughIndex: number | undefined;
}

interface Transfer extends Caller<void> {
  readonly to: PeerId;
  readonly untilMs: number;
  isOver: boolean;
}

interface MemberChange extends Caller<void> {
  readonly members: readonly ConfiguredMember[];
}

/** A leader's state for one term: its pending writes to the service, and the callers that wait for results. */
export class LeaderTerm<Result> {
  readonly term: number;
  /** The term's first entry: once that is applied everything before it is. */
  readonly firstIndex: number;
  /** The first entry is applied, so the server may grant. */
  isGained = false;
  /** The size of the commands in flight. */
  bytes = 0;
  #lastIndex: number;
  #appliedIndex = 0;
  /** Entries that the service has not confirmed. */
  #unconfirmed: SharedEntry[] = [];
  readonly #proposals = new Map<number, Proposal<Result>>();
  /** Proposals that wait for the outcome of a leadership transfer. */
  #held: Proposal<Result>[] = [];
  #barriers: Barrier[] = [];
  #transfer: Transfer | undefined;
  #memberChange: MemberChange | undefined;
  /** How much of the pending work the transaction in flight covers. */
  #sent = { entries: 0, barriers: [] as readonly Barrier[], isTransferOver: false, members: false };

  constructor(term: number, firstIndex: number) {
    this.term = term;
    this.firstIndex = firstIndex;
    this.#lastIndex = firstIndex;
  }

  /** Whether a membership change awaits confirmation. */
  get isChangingMembers(): boolean {
    return this.#memberChange !== undefined;
  }

  /** The target of the current transfer. */
  get movesTo(): PeerId | null {
    return this.#transfer?.to ?? null;
  }

  propose(command: Uint8Array): Promise<Applied<Result>> {
    return new Promise((resolve, reject) => {
      const proposal = { command: command.slice(), resolve, reject };
      this.bytes += command.length;
      if (this.#transfer === undefined) this.#append(proposal);
      else this.#held.push(proposal);
    });
  }

  readBarrier(): Promise<void> {
    return new Promise((resolve, reject) => this.#barriers.push({ resolve, reject, throughIndex: undefined }));
  }

  changeMembers(members: readonly ConfiguredMember[]): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#memberChange = { members, resolve, reject };
    });
  }

  /** Offers leadership to another server until `untilMs`. */
  transfer(to: PeerId, untilMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#transfer = { to, untilMs, isOver: false, resolve, reject };
    });
  }

  /** Returns the writes for the next transaction. */
  writes(nowMs: number): LeaderWrites {
    const transfer = this.#transfer;
    if (transfer !== undefined && nowMs >= transfer.untilMs) transfer.isOver = true;
    this.#sent = {
      entries: this.#unconfirmed.length,
      // A count would not do: answered barriers leave the list meanwhile, and later ones move up.
      barriers: [...this.#barriers],
      isTransferOver: transfer?.isOver ?? false,
      members: this.isChangingMembers,
    };
    // Leadership is offered only when no proposal is pending, so that no outcome becomes unknown.
    const isReady = transfer?.isOver === false && this.#proposals.size === 0;
    return {
      term: this.term,
      entries: [...this.#unconfirmed],
      members: this.#memberChange?.members ?? null,
      offersTo: isReady ? transfer.to : null,
      givesUp: false,
    };
  }

  /** Called when the transaction has succeeded in this term. `lastIndex` was the end of the log then. */
  confirmed(lastIndex: number): void {
    this.#unconfirmed.splice(0, this.#sent.entries);
    for (const barrier of this.#sent.barriers) barrier.throughIndex ??= lastIndex;
    this.#answerBarriers();
    if (this.#sent.members) {
      this.#memberChange?.resolve();
      this.#memberChange = undefined;
    }
    if (!this.#sent.isTransferOver) return;
    this.#transfer?.reject(
      consensusErrors.transferFailed(this.#transfer.to, 'it did not take over within one election timeout'),
    );
    this.#transfer = undefined;
    for (const proposal of this.#held.splice(0)) this.#append(proposal);
  }

  /** Called when the entry at `index` is applied. `result` is set if it was a command. */
  applied(index: number, result: Result | undefined): void {
    this.#appliedIndex = index;
    const proposal = this.#proposals.get(index);
    if (proposal !== undefined) {
      this.#proposals.delete(index);
      this.bytes -= proposal.command.length;
      proposal.resolve({ index, result: result as Result });
    }
    this.#answerBarriers();
  }

  /** Ends the term. Proposals that were sent have an unknown outcome. Held ones are certainly not applied. */
  end(why: string, error: LicError, leader: PeerId | null): void {
    for (const { reject } of this.#proposals.values()) reject(consensusErrors.unknown(why));
    for (const { reject } of this.#held) reject(consensusErrors.notInControl(leader));
    for (const { reject } of this.#barriers) reject(error);
    this.#memberChange?.reject(consensusErrors.unknown(why));
    if (leader === null) this.#transfer?.reject(consensusErrors.transferFailed(this.#transfer.to, why));
    else this.#transfer?.resolve();
  }

  #append(proposal: Proposal<Result>): void {
    this.#lastIndex += 1;
    this.#unconfirmed.push({ index: this.#lastIndex, term: this.term, command: proposal.command });
    this.#proposals.set(this.#lastIndex, proposal);
  }

  #answerBarriers(): void {
    const isDone = ({ throughIndex }: Barrier): boolean =>
      throughIndex !== undefined && throughIndex <= this.#appliedIndex;
    for (const { resolve } of this.#barriers.filter(isDone)) resolve();
    this.#barriers = this.#barriers.filter((barrier) => !isDone(barrier));
  }
}
