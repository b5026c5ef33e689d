import { errorCode } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { hostingLimits } from './hosting-limits.ts';
import type { VendorRequest } from './maintenance.ts';
import { HostingWorld, labelOf } from './testing/hosting-world.ts';

const label = labelOf(1);

/** A process with three sleeping customers, of which the office has lost the first. */
async function afterRestore() {
  const world = await HostingWorld.start();
  for (const customer of [1, 2, 3]) await world.visit(customer);
  world.refusals.set(label, 'NOT_FOUND');
  /** Resolves to the result, or to the code of the error. */
  const ask = (request: VendorRequest) => world.finish(world.hosting.maintain(request).catch(errorCode));
  return { world, ask };
}

it('lists the pools that do not follow the office, in pages, and wakes no server', async () => {
  const { world, ask } = await afterRestore();
  world.refusals.set(labelOf(3), 'NEEDS_CLERK');
  world.officeMs = hostingLimits.poolList.pageMs;
  const after = labelOf(2);
  const pools = [{ label, state: 'open', office: 'unknown' }];
  expect(await ask({ verb: 'pools' })).toEqual({ pools, checked: 2, after });
  expect(await ask({ verb: 'pools', after })).toMatchObject({ pools: [{ label: labelOf(3), office: 'waiting' }] });
  expect(world.starts).toBe(3);
});

it('calls no pool unknown while the office is silent, and closes none that it knows', async () => {
  const { world, ask } = await afterRestore();
  expect(await ask({ verb: 'close', label: labelOf(2) })).toBe('SALE_KNOWN');
  expect(await ask({ verb: 'close', label: labelOf(4) })).toBe('UNKNOWN_CUSTOMER');
  world.office = 'silent';
  expect(await ask({ verb: 'pools' })).toBe('NOT_READY');
  expect(await ask({ verb: 'close', label })).toBe('NOT_READY');
  expect((await world.connect(1)).outcome).toBe('served');
});

it('keeps a pool closed through a restart and through answers of the office, until it is reopened', async () => {
  const { world, ask } = await afterRestore();
  const holder = await world.connect(1);
  await ask({ verb: 'close', label });
  expect([holder.isClosed, world.server.isStopped]).toEqual([true, true]);
  await world.restart();
  expect((await world.connect(1)).outcome).toBe('ACCESS_REFUSED');
  expect((await world.hosting.health()).problems).toEqual([]);

  world.refusals.clear();
  world.change(1, { file: 2 });
  expect(await ask({ verb: 'erase', label })).toBe('SALE_NOT_ENDED');
  expect(await ask({ verb: 'pools' })).toMatchObject({ pools: [{ label, state: 'closed', office: 'known' }] });
  await ask({ verb: 'reopen', label });
  expect((await world.connect(1)).outcome).toBe('served');
});

it('erases an unknown pool only once it is closed', async () => {
  const { world, ask } = await afterRestore();
  expect(await ask({ verb: 'erase', label })).toBe('SALE_NOT_ENDED');
  await ask({ verb: 'close', label });
  expect(await ask({ verb: 'erase', label })).toBeNull();
  expect(await ask({ verb: 'pools' })).toMatchObject({ pools: [] });
  expect((await world.connect(1)).outcome).toBe('ACCESS_REFUSED');
});

it("returns the office's receipt with each pull", async () => {
  const { world, ask } = await afterRestore();
  world.change(3, { receipt: 'sealed' });
  await world.visit(3);
  await world.visit(3);
  expect(world.pulls.at(-1)?.receipt).toBe('sealed');
  await ask({ verb: 'pools' });
  expect(world.pulls.at(-1)).toMatchObject({ receipt: 'sealed', knownFile: 1, isSecretCheck: true });
});
