import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { lic } from '../../../testing/lic.ts';

it('erases an ended customer after a confirmation, and says what stays', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  const inOffice = (...args: string[]) => lic(...args, '--office', directory.path);
  const erase = (...args: string[]) => inOffice('office', 'erase', 'ann', ...args);
  await inOffice('office', 'init', '--vendor', 'vendor');
  await inOffice('sell', 'ann', '--product', 'studio=1', '--for', '1y', '--machines', '1');
  expect((await erase('--yes')).stderr).toContain('lic issue ann --cancel');
  await inOffice('issue', 'ann', '--cancel', '--yes');

  expect(await erase()).toMatchObject({ code: 2, stdout: expect.stringContaining('permanently removes') as string });
  expect(JSON.parse((await erase('--json')).stdout)).toMatchObject({ ok: false, code: 'NOT_CONFIRMED' });
  expect((await inOffice('customers')).stdout).toContain('cancelled');
  expect((await erase('--yes')).stdout).toMatch(/^Erased ann\.\n.*license ids.*Git's history.*Backups/s);
  expect(JSON.parse((await erase('--yes', '--json')).stdout)).toMatchObject({ ok: true, changed: false });
  expect((await inOffice('customers')).stdout).toBe('No customers yet.\n');
});
