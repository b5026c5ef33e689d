import { kinds } from '../state/record-kinds.ts';
import type { Outcome, Outcomes } from '../state/records.ts';

/** Beyond this number of outcomes, a session uses a map, since a change at the front of an array moves all of it. */
const arrayLengthMax = 256;

/**
 * Stores a session's outcomes in a sorted array instead of a map: most sessions have few outcomes and look up the
 * newest, and even the smallest map takes more memory. Only a session with many outcomes, such as a service's, gets a map.
 */
export class SortedOutcomes implements Outcomes {
  #outcomes: Outcome[] | Map<number, Outcome> = [];

  get(seq: number): Outcome | undefined {
    const outcomes = this.#outcomes;
    if (outcomes instanceof Map) return outcomes.get(seq);
    const outcome = outcomes[find(outcomes, seq)];
    return outcome !== undefined && seqOf(outcome) === seq ? outcome : undefined;
  }

  set(outcome: Outcome): void {
    const outcomes = this.#outcomes;
    const seq = seqOf(outcome);
    if (outcomes instanceof Map) {
      outcomes.set(seq, outcome);
      return;
    }
    const at = find(outcomes, seq);
    const found = outcomes[at];
    // Many sessions have one outcome, and `push` would allocate room for 17.
    if (outcomes.length === 0) this.#outcomes = [outcome];
    else if (found === undefined) outcomes.push(outcome);
    else if (seqOf(found) === seq) outcomes[at] = outcome;
    else outcomes.splice(at, 0, outcome);
    if (outcomes.length > arrayLengthMax) this.#outcomes = new Map(outcomes.map((one) => [seqOf(one), one]));
  }

  delete(seq: number): void {
    const outcomes = this.#outcomes;
    if (outcomes instanceof Map) {
      outcomes.delete(seq);
      return;
    }
    const at = find(outcomes, seq);
    const found = outcomes[at];
    if (found !== undefined && seqOf(found) === seq) outcomes.splice(at, 1);
  }

  values(): readonly Outcome[] {
    const outcomes = this.#outcomes;
    return outcomes instanceof Map ? [...outcomes.values()].sort((a, b) => seqOf(a) - seqOf(b)) : outcomes;
  }
}

/** The index of `seq`, or its insertion point. */
function find(sorted: readonly Outcome[], seq: number): number {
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

function seqOf(outcome: Outcome): number {
  return outcome.kind === kinds.result ? outcome.seq : outcome.checkoutSeq;
}
