import { Readable } from 'node:stream';
import type { StateMachine } from '@lic/interfaces';

/** A state machine without state, so that applying a long log takes no time. */
export const emptyMachine: StateMachine<void> = {
  prepare() {},
  apply() {},
  snapshot: () => Readable.from([]),
  async restore() {},
  hash: () => '',
};
