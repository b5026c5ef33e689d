import { kinds } from '../state/record-kinds.ts';
import type { Outcome, Outcomes } from '../state/records.ts';

/**
 * Stores a session's outcomes in a sorted array instead of a map: most sessions have few outcomes and look up the
 * newest, and even the smallest map takes more memory.
 */
export class SortedOutcomes implements Outcomes {
  #sorted: Outcome[] = [];

  get(seq: number): Outcome | undefined {
    const outcome = this.#sorted[this.#find(seq)];
    return outcome !== undefined && seqOf(outcome) === seq ? outcome : undefined;
  }

  set(outcome: Outcome): void {
    const seq = seqOf(outcome);
    const at = this.#find(seq);
    const found = this.#sorted[at];
    // Many sessions have one outcome, and `push` would allocate room for 17.
    if (this.#sorted.length === 0) this.#sorted = [outcome];
    else if (found === undefined) this.#sorted.push(outcome);
    else if (seqOf(found) === seq) this.#sorted[at] = outcome;
    else this.#sorted.splice(at, 0, outcome);
  }

  delete(seq: number): void {
    const at = this.#find(seq);
    const found = this.#sorted[at];
    if (found !== undefined && seqOf(found) === seq) this.#sorted.splice(at, 1);
  }

  values(): readonly Outcome[] {
    return this.#sorted;
  }

  /** The index of `seq`, or its insertion point. */
  #find(seq: number): number {
    const sorted = this.#sorted;
    const last = sorted.at(-1);
    if (last === undefined || seqOf(last) < seq) return sorted.length;
    let low = 0;
    let high = sorted.length - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (seqOf(sorted[middle]!) < seq) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function seqOf(outcome: Outcome): number {
  return outcome.kind === kinds.result ? outcome.seq : outcome.checkoutSeq;
}
