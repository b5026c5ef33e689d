import type { UsageLine } from '@lic/core';
import { plain, print, printTable } from '../output/print.ts';
import { momentText } from '../output/readable.ts';
import type { UnchainedRecord } from './mask.ts';

/** An administrator's request. `done`: when, if it was recorded later. */
export type Act = Pick<UnchainedRecord, 'n' | 'at'> &
  Pick<Extract<UsageLine, { kind: 'act' }>, 'by' | 'verb' | 'about' | 'done'>;

/** The act in a record; undefined if it is of another kind. */
export function actOf(record: UnchainedRecord): Act | undefined {
  if (record.kind !== 'act') return undefined;
  const { n, at, by, verb, about = '', done } = record;
  return { n, at, by, verb, about, ...(done === undefined ? {} : { done }) };
}

/** Prints all acts, the newest last. */
export function showActs(acts: readonly Act[]): void {
  if (acts.length === 0) {
    print('The usage record has no administrative actions in that period.');
    return;
  }
  printTable(
    ['AT', 'WHO', 'VERB', 'ABOUT'],
    acts.map(({ at, done = at, by, verb, about }) => [momentText(done), plain(by), plain(verb), plain(about)]),
  );
}
