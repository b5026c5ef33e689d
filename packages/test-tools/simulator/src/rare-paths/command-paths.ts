import type { LedgerCommand } from '@lic/core';
import { commandFields } from '@lic/core/internal/testing';

/**
 * Commands that need what no schedule has: a lost quorum of disks, a second triad, or servers of different versions.
 * The ledger's random runs generate them.
 */
const unsimulated: ReadonlySet<string> = new Set<LedgerCommand['kind']>([
  'recover',
  'waited',
  'prolongWait',
  'acceptBorrow',
  'yield',
  'incident',
  'raiseVersion',
  // Only hosted servers propose these, so the searches on hosted seats generate them.
  'userAdd',
  'userRemove',
  'userRequire',
]);

/** A rare path for each other kind of command, so that a kind without a generator fails a long search. */
export const commandPaths: Readonly<Record<`${string}Applied`, string>> = Object.fromEntries(
  Object.keys(commandFields)
    // `reclaim` nearly always comes before `settle`, so the path `endingSettled` counts both.
    .filter((kind) => !unsimulated.has(kind) && kind !== 'settle')
    .map((kind) => [`${kind}Applied`, `the ledger applied the command "${kind}"`]),
);
