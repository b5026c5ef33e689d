import { queryLimits } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { InProcessTriad } from '../testing/in-process-triad.ts';

it('lic name and lic status --find print more than a page', { tags: 'slow' }, async () => {
  const count = queryLimits.rowsMax + 1;
  const feature = { name: 'cad', version: '1', count, named: { changesMax: 1, per: 'year' } };
  await using triad = await InProcessTriad.start([feature], {}, { isSingle: true });
  await using service = triad.client('web');
  await Promise.all(Array.from({ length: count }, (_, at) => service.checkout('cad', { user: `u${at}` })));
  const usersIn = (text: string): number => new Set(text.match(/\bu\d+\b/g)).size;
  expect(usersIn((await triad.lic('name')).stdout)).toBe(count);
  expect(JSON.parse((await triad.lic('name', 'cad', '--json')).stdout)).toMatchObject({ cut: false });
  expect(usersIn((await triad.lic('status', '--find', 'cad')).stdout)).toBe(count);
});
