import type { AdminAction } from '@lic/usage';
import { plain, print, printTable } from '../../output/print.ts';
import { momentText } from '../../output/readable.ts';

/** Prints the administrative actions, oldest first. */
export function showActions(actions: readonly (AdminAction & { readonly text: string })[]): void {
  if (actions.length === 0) {
    print('No administrative actions were recorded in that period.');
    return;
  }
  printTable(
    ['AT', 'WHO', 'WHAT'],
    actions.map(({ at, done = at, by, text }) => [momentText(done), plain(by), plain(text)]),
  );
}
