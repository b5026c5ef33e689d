import type { SeededRandom } from '@lic/testkit';
import type { LogDisk } from './log-disk.ts';

const kinds = [
  'full',
  'noSpace',
  'readOnly',
  'noHandles',
  'short',
  'write',
  'sync',
  'open',
  'folder',
  'rename',
] as const;

/** Injects one random disk fault, either lasting or for one of the next calls. */
export function injectDiskFault(disk: LogDisk, random: SeededRandom): void {
  const { faults } = disk;
  let after = random.between(0, 6);
  const meets =
    (wanted: string) =>
    ({ kind }: { readonly kind: string }): boolean =>
      kind === wanted && after-- <= 0;
  const isLost = (): boolean => random.chance(0.5);
  switch (random.pick(kinds)) {
    case 'full':
      disk.isFull = true;
      break;
    case 'noSpace':
      faults.inject({ meets: meets('write'), code: 'ENOSPC', writtenBytes: random.between(0, 300) });
      break;
    case 'readOnly':
      faults.isReadOnly = true;
      break;
    case 'noHandles':
      faults.hasNoHandles = true;
      break;
    case 'short':
      faults.inject({ meets: meets('write'), times: random.between(1, 8) });
      break;
    case 'write':
      faults.inject({ meets: meets('write'), code: 'EIO', writtenBytes: random.between(0, 5_000) });
      break;
    case 'sync':
      faults.inject({ meets: meets('sync'), code: random.pick(['EIO', 'ENOSPC']), isLost });
      break;
    case 'open':
      faults.inject({ meets: meets('open'), code: random.pick(['EMFILE', 'EACCES']) });
      break;
    case 'folder':
      faults.inject({ meets: meets('syncFolder'), code: random.pick(['EIO', 'EMFILE']) });
      break;
    case 'rename':
      faults.inject({ meets: meets('rename'), code: random.pick(['EIO', 'EROFS', 'ENOSPC']) });
  }
}

/** Ends all faults that {@link injectDiskFault} has injected. */
export function endDiskFaults(disk: LogDisk): void {
  disk.isFull = disk.faults.isReadOnly = disk.faults.hasNoHandles = false;
  disk.faults.forget();
}
