// The sentences are copied from the commits of the releases. Never reword them.
import { noticeCodes } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { isServerToken, withUploadAdvice } from './stored-wording.ts';

it.each([
  ['0.2.0 to 0.4.0', 'Load a new license with `lic license add`.'],
  ['0.5.0 to 1.0.0', 'Load a new license with `lic license add FILE`.'],
])('offers an upload for the advice of %s', (_releases, advice) => {
  expect(withUploadAdvice(advice)).toBe('Load a new license by dropping its file on this page.');
});

it.each([
  ['0.2.0 to 0.9.0', ', or ask the vendor for a license that also covers the time until then.'],
  ['1.0.0', ', or ask the vendor for a license that also covers the gap.'],
])('rewords the advice of %s for a license that starts later', (_releases, rest) => {
  expect(withUploadAdvice(`Run \`lic license add\` then${rest}`)).toBe(`Load it then${rest}`);
});

it('leaves the command in the advice of no current notice', () => {
  for (const { advice } of Object.values(noticeCodes))
    expect(withUploadAdvice(advice)).not.toContain('lic license add');
});

it("recognizes a server's token in the usage record of 0.1.0 to 1.0.0", () => {
  expect([isServerToken('admin.token of ash'), isServerToken('ann')]).toEqual([true, false]);
});
