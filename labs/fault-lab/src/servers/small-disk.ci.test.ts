import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { missingForSmallDisk, SmallDisk } from './small-disk.ts';

const missing = missingForSmallDisk();

describe.skipIf(missing !== '')(`a small disk${missing === '' ? '' : ` (${missing})`}`, () => {
  it('can be filled to the last byte, and has its old capacity after it is emptied', () => {
    using disk = new SmallDisk('full', 1_048_576);
    const file = join(disk.path, 'file');
    disk.fill();
    expect(() => writeFileSync(file, 'x')).toThrow('ENOSPC');
    disk.empty();
    writeFileSync(file, new Uint8Array(500_000));
  });

  it('can be made read-only, and is unmounted on disposal', () => {
    const disk = new SmallDisk('read-only', 1_048_576);
    disk.setReadOnly(true);
    expect(() => writeFileSync(join(disk.path, 'file'), 'x')).toThrow('EROFS');
    disk.setReadOnly(false);
    writeFileSync(join(disk.path, 'file'), 'x');
    disk[Symbol.dispose]();
    expect(readFileSync('/proc/self/mounts', 'utf8')).not.toContain(disk.path);
  });
});
