import { AsyncLocalStorage } from 'node:async_hooks';
import { html } from 'hono/html';
import { expect, it, vi } from 'vitest';
import { Office } from '../office/office.ts';
import { runCall } from '../staff/calls.ts';
import { customerView } from '../staff-page/customer-view.ts';
import type { Visit } from '../staff-page/visit.ts';
import { waiting } from '../staff-page/waiting.ts';
import { folders } from '../store/documents.ts';
import { fullDisk } from '../testing/full-disk.ts';
import { httpOffice } from '../testing/http-office.ts';
import { hostOf, requestOf, salesOffice, vendorKeys } from '../testing/sales-office.ts';
import { hostsPerPlaceMax } from './seen-hosts.ts';

const idOf = (facts: string): string => hostOf(...facts.split(' '));

/** An office with one place, which a machine with these facts has taken. */
async function activated(facts: string) {
  const office = await salesOffice();
  const record = await office.activate('image', { hostId: idOf(facts) });
  const refresh = (reported: string, cardsVary?: boolean) =>
    office.service.refresh({ token: record.token, vendorKeys, hostId: idOf(reported), cardsVary });
  return Object.assign(office, {
    record,
    report: refresh,
    /** A service that closes waits for its pending reports. */
    async usedBy(): Promise<number | undefined> {
      await office.restart();
      return (await office.sales.sale('acme')).machines[0]?.usedBy;
    },
  });
}

it.each([
  ['clones with cards and disks', 'm1', ['m1 c1 d1', 'm1 c2 d2', 'm1 c1 d1'], false, 2],
  ['clones with only cards', 'm1', ['m1 c1', 'm1 c2', 'm1 c3'], false, 3],
  ['clones on Windows', 'm1', ['m1 p1 c1', 'm1 p2 c2'], true, 2],
  ['a machine that has gained devices, and changes a card', 'm1', ['m1 c1 d1', 'm1 c2 d1'], false, undefined],
  [
    'a laptop that was activated in its dock',
    'm1 cDock dUsb',
    ['m1 c1 d1', 'm1 c2 d1', 'm1 p1 c1 d1'],
    false,
    undefined,
  ],
  ['a laptop whose cards vary', 'm1', ['m1 c1', 'm1 c2', 'm1 c3'], true, undefined],
  ['a machine with nothing but varying cards', 'c1', ['c2', 'c3'], true, undefined],
])('counts %s', async (_, first, reports, cardsVary, usedBy) => {
  await using office = await activated(first);
  const signed = await office.refresh(office.record);
  for (const facts of reports) expect(await office.report(facts, cardsVary)).toEqual(signed);
  expect(await office.usedBy()).toBe(usedBy);
});

it('takes no lock for an id that it has seen, or beyond the limit', async () => {
  await using ordinary = await activated('m1 c1 c2 d1');
  const untouched = vi.spyOn(ordinary.sample.office.store, 'change');
  for (const facts of ['m1 c1 c2 d1', 'm1 c3 d1', 'm1 p1 c1 c2 d1']) await ordinary.report(facts);
  await ordinary.service.close();
  expect(untouched).not.toHaveBeenCalled();
  expect(await ordinary.sample.office.store.list(folders.hosts)).toEqual([]);

  await using image = await activated('m1');
  const change = vi.spyOn(image.sample.office.store, 'change');
  for (const number of [0, 0, 1, 0, 2, 3, 4, 5, 6, 7]) await image.report(`m1 c${number} d${number}`);
  await image.service.close();
  expect(change).toHaveBeenCalledTimes(hostsPerPlaceMax);
  expect(await image.usedBy()).toBe(hostsPerPlaceMax);
});

it('answers while the lock is busy or the disk is full', async () => {
  await using office = await activated('m1');
  const outside = AsyncLocalStorage.snapshot();
  await new Office(office.sample.directory.path).store.exclusively(() => outside(() => office.report('m1 c1 d1')));
  await office.restart();

  const disk = fullDisk();
  disk.isFull = true;
  await office.report('m1 c2 d2');
  await office.service.close();
  disk.isFull = false;
  expect(await office.usedBy()).toBeUndefined();
  await office.report('m1 c2 d2');
  expect(await office.usedBy()).toBe(2);
});

it('ignores malformed fields of a request, and reads the others', async () => {
  await using office = await httpOffice();
  await office.start();
  const request = { ...requestOf(await office.sell('acme'), 'image'), hostId: idOf('m1') };
  const { token } = (await office.ask('/v1/activate', request)).body;
  const reports = [
    ...[null, 7, '', 'host:', 'host:c1', 'x'.repeat(2_000), {}].map((hostId) => ({ hostId, cardsVary: 'yes' })),
    ...['m1 c1 d1', 'm1 c2 d2'].map((facts) => ({ hostId: idOf(facts), cardsVary: null })),
  ];
  for (const report of reports) {
    await office.world.run({ forMs: 60_000 });
    expect(await office.ask('/v1/refresh', { token, vendorKeys, ...report })).toMatchObject({ status: 200 });
  }
  await office.start();
  const clerk = { name: 'root', role: 'admin' } as const;
  const shown = await runCall('waiting', {}, { office: office.clerk, clerk, order: () => expect.unreachable() });
  expect(shown).toMatchObject({ sharedPlaces: [{ customer: 'acme', name: 'image', usedBy: 2 }], sharedPlacesCount: 1 });
});

it("shows a shared place on the staff's page until it is released", async () => {
  await using office = await activated('m1');
  for (const facts of ['m1 c1 d1', 'm1 c2 d2']) await office.report(facts);
  await office.restart();
  const clerk = { name: 'root', role: 'admin' } as const;
  const call: Visit['call'] = (name, input) =>
    runCall(name, input, { office: office.sample.office, clerk, order: () => expect.unreachable() });
  const visit = { clerk, call, fields: { customer: 'acme' }, may: () => true } as unknown as Visit;
  const page = async (view: typeof waiting): Promise<string> => String(await html`${(await view(visit)).body}`);
  expect(await page(waiting)).toContain('At least 2 machines have used the activation slot of image');
  expect(await page(customerView)).toContain('used by at least 2 machines');
  await office.sales.release('acme', 'image');
  expect(await page(waiting)).toContain('Nothing is waiting');
  expect(await page(customerView)).not.toContain('used by');
});
