import { expect, it } from 'vitest';
import { SampleOffice } from '../testing/sample-office.ts';
import { Shop } from './shop.ts';

const spellings = ['2026-01-11T08:00:00.000Z', '2026-01-11T08:00:00+00:00', '2026-01-11T09:00:00+01:00'];
const days = { customer: 'acme', until: '2026-02-10' };
const period = { type: 'subscription', ...days, reference: 'a', from: '2026-01-11', products: { compare: 5 } } as const;
const end = { type: 'end', ...days, reference: 'b' } as const;

it.each(spellings)('takes an order at %s for the same one in each spelling of that instant', async (first) => {
  await using sample = await SampleOffice.make();
  const shop = new Shop(sample.office);
  const expectRepeats = async (order: typeof period | typeof end, state: string): Promise<void> => {
    const answer = await shop.post({ ...order, at: first });
    expect(answer.state).toBe(state);
    for (const at of spellings) expect(await shop.post({ ...order, at })).toEqual(answer);
    const other = shop.post({ ...order, at: '2026-01-11T08:00:00+01:00' });
    await expect(other).rejects.toMatchObject({ code: 'REFERENCE_USED' });
  };
  await expectRepeats(period, 'recorded');
  await expectRepeats(end, 'waiting');
  await shop.accept('acme', 'b');
  await expectRepeats(end, 'recorded');
});
