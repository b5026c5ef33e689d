import { expect, it } from 'vitest';
import { staffOffice } from '../testing/staff-office.ts';
import { roles } from './roles.ts';

const sale = { customer: 'solo', products: { compare: 1 }, for: '1y', machines: 1 };

it('lets a viewer look, support read a key, sales sell, and only an admin see the staff', {
  tags: 'slow',
}, async () => {
  await using office = await staffOffice();
  for (const role of roles) await office.add(role, role);
  await office.start();
  const statuses = async (...call: [name: 'sell' | 'customers' | 'key' | 'staff', input?: object]) => {
    const all: number[] = [];
    for (const role of roles) all.push((await office.ask(role, ...call)).status);
    return all;
  };
  expect(await statuses('sell', { ...sale, reference: 'PO-1' })).toEqual([403, 403, 200, 200]);
  expect(await statuses('customers')).toEqual([200, 200, 200, 200]);
  expect(await statuses('key', { customer: 'solo' })).toEqual([403, 200, 200, 200]);
  expect(await statuses('staff')).toEqual([403, 403, 403, 200]);
});

it('records who has sold, and refuses that member once removed', async () => {
  await using office = await staffOffice();
  await office.add('ann', 'sales');
  await office.start();
  expect((await office.ask('ann', 'sell', sale)).body.entry.by).toBe('ann');
  await office.local('removeStaff', { name: 'ann' });
  expect(await office.ask('ann', 'customers')).toMatchObject({ status: 401, isRead: false });
});

it('refuses a token after its last day', async () => {
  await using office = await staffOffice();
  await office.add('ann', 'viewer', 2);
  await office.start();
  office.sample.today = '2026-01-13';
  expect((await office.ask('ann', 'customers')).status).toBe(200);
  office.sample.today = '2026-01-14';
  expect((await office.ask('ann', 'customers')).status).toBe(401);
});
