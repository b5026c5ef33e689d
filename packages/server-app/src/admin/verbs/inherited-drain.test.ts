import type { License } from '@lic/core';
import { inheritedDrainVersion } from '@lic/core/internal/ledger';
import { expect, it } from 'vitest';
import { inheritedDrain } from './inherited-drain.ts';

const licenseOf = (...names: string[]) => ({ servers: names.map((name) => ({ name, key: name })) }) as License;

it.for([
  ['a drained server', 'ash birch oak', 'cedar', inheritedDrainVersion, ['`lic undrain oak`']],
  ['another server', 'ash birch oak', 'ash', inheritedDrainVersion, []],
  ['two servers', 'ash elm oak', 'cedar', inheritedDrainVersion, []],
  ['a drained server during a held upgrade', 'ash birch oak', 'cedar', inheritedDrainVersion - 1, ['`lic drain oak`']],
] as const)('says whether the successor of %s is drained', ([, names, key, ledgerVersion, commands]) => {
  const [current, next] = [licenseOf('ash', 'birch', 'cedar'), licenseOf(...names.split(' '))];
  const remarks = inheritedDrain(current, next, { drained: [key], ledgerVersion });
  expect(remarks).toEqual(commands.map((command) => expect.stringContaining(command)));
});
