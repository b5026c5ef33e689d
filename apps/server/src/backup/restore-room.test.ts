import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { checkRestoreRoom } from './restore-room.ts';

const mebibyte = 2 ** 20;

it('a restore needs room for a segment, the ledger and the usage record', async () => {
  const data = await mkdtemp(join(tmpdir(), 'lic-room-'));
  onTestFinished(() => rm(data, { recursive: true }));
  const backup = { ledgerBytes: 2 * mebibyte, usageBytes: 3 * mebibyte };
  const check = (freeBytes: number | undefined) =>
    checkRestoreRoom(data, backup, { freeBytes: () => Promise.resolve(freeBytes) });
  await expect(check(20 * mebibyte)).rejects.toMatchObject({
    code: 'STORE_FULL',
    message: `Not enough disk space for the backup in ${data}: 21 MiB needed, 20 MiB free. Nothing has changed.`,
  });
  await expect(check(21 * mebibyte)).resolves.toBeUndefined();
  await expect(check(undefined)).resolves.toBeUndefined();
});
