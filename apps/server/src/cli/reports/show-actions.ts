import { plain, print, printTable } from '@lic/common/src/output/print.ts';
import { momentText } from '@lic/common/src/output/readable.ts';
import type { AdminAction } from '@lic/usage';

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
