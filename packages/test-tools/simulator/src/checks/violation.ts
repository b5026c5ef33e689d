/**
 * The properties that a run may violate: the invariants, guarantees C1 Covered grants and F8 In sync, queue order, the
 * licensing `rules` of the reference model, the usage record, seats `kept` by connected clients, the clients'
 * `history`, the status's `advice`, progress after the last fault, and assertions (`bug`).
 */
export type BrokenPromise =
  | 'I1'
  | 'I2'
  | 'I3'
  | 'I4'
  | 'I5'
  | 'I7'
  | 'I8'
  | 'I9'
  | 'C1'
  | 'F8'
  | 'queue'
  | 'rules'
  | 'usage'
  | 'kept'
  | 'history'
  | 'advice'
  | 'progress'
  | 'bug';

/** A violated guarantee. */
export class Violation extends Error {
  readonly promise: BrokenPromise;

  constructor(promise: BrokenPromise, message: string) {
    super(`${promise}: ${message}`);
    this.name = 'Violation';
    this.promise = promise;
  }
}

/** Reports a violation. Only the first of a run counts, because others may follow from it. */
export type Fail = (promise: BrokenPromise, message: string) => void;
