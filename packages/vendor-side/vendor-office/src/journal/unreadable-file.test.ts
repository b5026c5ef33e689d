import { expect, it } from 'vitest';
import { readIssued } from '../office/order-change.ts';
import type { OfficeStore } from '../store/office-store.ts';

const entry = { file: 'one.lic' } as Parameters<typeof readIssued>[1];
const failing = (code: string) => () => Promise.reject(Object.assign(new Error(code), { code }));

it.each([
  ['missing', true, failing('ENOENT')],
  ['damaged', true, async () => '{'],
  ['closed to this user', false, failing('EACCES')],
  ['beyond the limit of open files', false, failing('EMFILE')],
])('for an issued file that is %s, the advice to restore it is %s', async (_, isAdvised, readFile) => {
  const reading = readIssued({ readFile } as unknown as OfficeStore, entry);
  await expect(reading).rejects.toMatchObject({
    code: 'JOURNAL_INVALID',
    message: (isAdvised ? expect : expect.not).stringContaining('Restore it'),
  });
});
