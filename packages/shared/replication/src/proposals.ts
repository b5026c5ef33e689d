import { type Applied, consensusErrors, LicError, type LogEntry } from '@lic/interfaces';

/** The number of answered proposals at which the pending list is compacted. */
const answeredMax = 1_024;

/** A command whose caller waits for its result. */
export interface Proposal<Result> {
  readonly command: Uint8Array;
  readonly resolve: (applied: Applied<Result>) => void;
  readonly reject: (error: LicError) => void;
  /** Called before the caller is answered. */
  readonly settled: (() => void) | undefined;
}

/** Where a proposal is in the log. */
interface LogPosition {
  readonly index: number;
  readonly term: number;
}

/** Pending proposals: in the log, on their way there, or held back during a leadership transfer. */
export class Proposals<Result> {
  /**
   * The proposals in the order of their calls, which is also the order of the log and of the results. This is an array,
   * because a map that grows and shrinks with each burst retains large tables, and through them the results.
   */
  #pending: (Proposal<Result> | undefined)[] = [];
  /** The log positions of the sent proposals, parallel to `#pending`. */
  #positions: LogPosition[] = [];
  /** The index of the first unanswered proposal. */
  #next = 0;
  #held: Proposal<Result>[] = [];
  /** The total size of the pending commands. */
  bytes = 0;

  get count(): number {
    return this.#pending.length - this.#next + this.#held.length;
  }

  /** Adds a command that is being appended. */
  add(proposal: Proposal<Result>): void {
    this.#pending.push(proposal);
    this.bytes += proposal.command.length;
  }

  /** Removes the newest proposal, which could not be appended. */
  takeBack(): void {
    const newest = this.#pending.pop();
    this.bytes -= newest?.command.length ?? 0;
  }

  /** Holds a command back until the leadership transfer is decided. */
  hold(proposal: Proposal<Result>): void {
    this.#held.push(proposal);
    this.bytes += proposal.command.length;
  }

  /** Records the log position of the oldest unsent proposal, which may take effect from now on. */
  sent(index: number, term: number): void {
    const last = this.#positions.at(-1);
    if (this.#positions.length >= this.#pending.length || (last !== undefined && last.index >= index))
      throw broken(`entry ${index} is proposed after entry ${last?.index}`);
    this.#positions.push({ index, term });
  }

  /** Rejects the proposals that were sent for `index` or later, and those that were not sent yet. */
  refuseFrom(index: number, error: LicError): void {
    this.#positions = this.#positions.filter((position) => position.index < index);
    const refused = this.#pending.splice(this.#positions.length) as Proposal<Result>[];
    for (const { command, settled, reject } of refused) {
      this.bytes -= command.length;
      settled?.();
      reject(error);
    }
  }

  /** Answers the caller who waits for this entry, if there is one. */
  applied({ index, term }: LogEntry, result: Result): void {
    const position = this.#positions[this.#next];
    if (position === undefined || position.index > index) return;
    if (position.index < index) throw broken(`entry ${position.index} was skipped while its caller was waiting`);
    if (position.term !== term)
      throw broken(`entry ${index} is of term ${term}, its caller waits for term ${position.term}`);
    const { command, settled, resolve } = this.#pending[this.#next]!;
    this.#pending[this.#next] = undefined;
    this.#next += 1;
    if (this.#next === this.#pending.length || this.#next === answeredMax) {
      this.#pending = this.#pending.slice(this.#next);
      this.#positions = this.#positions.slice(this.#next);
      this.#next = 0;
    }
    this.bytes -= command.length;
    settled?.();
    resolve({ index, result });
  }

  /** The leadership transfer failed. Returns the commands that were held back. */
  takeHeld(): readonly Proposal<Result>[] {
    const held = this.#held;
    this.#held = [];
    for (const { command } of held) this.bytes -= command.length;
    return held;
  }

  /**
   * Rejects all proposals after a loss of leadership. Commands that were sent may still be applied; the others
   * certainly are not.
   */
  fail(why: string, notTaken: LicError): void {
    const pending = this.#pending.slice(this.#next) as Proposal<Result>[];
    const sentCount = this.#positions.length - this.#next;
    const all = [...pending, ...this.#held];
    this.#pending = [];
    this.#positions = [];
    this.#next = 0;
    this.#held = [];
    this.bytes = 0;
    for (const [at, { settled, reject }] of all.entries()) {
      settled?.();
      reject(at < sentCount ? consensusErrors.unknown(why) : notTaken);
    }
  }
}

function broken(what: string): LicError {
  return new LicError('INTERNAL', `${what}. Keep the data directory and report this.`);
}
