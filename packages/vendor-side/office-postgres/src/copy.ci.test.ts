import { describePostgres } from '@lic/support/testing/describe-postgres';
import { until } from '@lic/support/waiting';
import { copyOffice } from '@lic/vendor';
import { expect, it } from 'vitest';
import { create, gate, keysOf, open, record } from './testing/sample-store.ts';

describePostgres('a backup of a database', (cluster) => {
  it('blocks no change, not even one of its own process, and has none that came later', async () => {
    const [source, target] = [await create(await cluster().createDatabase()), open(await cluster().createDatabase())];
    await record(source, 'acme', 'early');
    const [importItems, slowTarget] = [target.import.bind(target), gate()];
    target.import = (items) => slowTarget.wait().then(() => importItems(items));
    const copied = copyOffice(source, target);
    await until('the backup has begun', () => slowTarget.waiting === 1);
    await record(source, 'acme', 'late');
    await source.change(async () => ({ entries: [], result: await source.write('shop/late', 'late') }));
    slowTarget.open();
    expect(await copied).toMatchObject({ customers: 1, lines: 1, documents: 1 });
    expect([await keysOf(target, 'acme'), await target.list('shop')]).toEqual([['early'], []]);
  });
});
