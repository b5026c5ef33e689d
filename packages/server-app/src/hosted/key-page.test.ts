import type { PersonalKeyView } from '@lic/core';
import { ledgerLimits } from '@lic/core/internal';
import { expect, it } from 'vitest';
import { type KeyPage, keyPage, keysPerPageMax } from './key-page.ts';

it('has room on the first page for all keys that an older release allows', () => {
  expect(keysPerPageMax).toBeGreaterThanOrEqual(ledgerLimits.smallPersonalKeysMax);
});

it('lists each key once, by name and in pages', { tags: 'slow' }, () => {
  const total = 2 * keysPerPageMax + 1;
  const all = Array.from(
    { length: total },
    (_, at): PersonalKeyView => ({ name: `u${total - at}`, key: '', isJob: false, standing: 'valid' }),
  );
  const pages: KeyPage[] = [];
  while (pages.at(-1)?.hasMore !== false) {
    const work = keyPage(all, pages.at(-1)?.keys.at(-1)?.name);
    let step = work.next();
    while (step.done !== true) step = work.next();
    pages.push(step.value);
  }
  expect(pages.map((page) => [page.keys.length, page.total])).toEqual([
    [keysPerPageMax, total],
    [keysPerPageMax, total],
    [1, total],
  ]);
  expect(pages.flatMap(({ keys }) => keys.map(({ name }) => name))).toEqual(all.map(({ name }) => name).sort());
});
