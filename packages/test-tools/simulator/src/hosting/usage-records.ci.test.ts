import { expect, it } from 'vitest';
import { onPair, takeoversOf } from './cluster.test.fixture.ts';
import type { Machine } from './machine.ts';
import { feature } from './office.ts';

async function restart(machine: Machine, usageOptions: Machine['usageOptions']): Promise<void> {
  await machine.stop();
  machine.usageOptions = usageOptions;
  await machine.start();
}

it('slows a looping product without failing it or its colleagues, also after a takeover', () =>
  onPair(async ({ cluster, first, second, holder }) => {
    for (const machine of [first, second]) await restart(machine, { usageDailyBytes: 1 });
    await cluster.pass(3_000);
    const customer = await cluster.office.sell(2);
    const { client } = cluster.addUser(customer);
    async function roundsWithin(ms: number): Promise<number> {
      const endMs = cluster.world.nowMs + ms;
      let rounds = 0;
      for (; cluster.world.nowMs < endMs; rounds++) await (await client.checkout(feature)).checkin();
      return rounds;
    }

    await roundsWithin(40_000);
    const rounds = roundsWithin(30_000);
    const colleague = await holder(customer);
    expect(await rounds).toBeLessThan(40);
    expect(await rounds).toBeGreaterThan(20);
    expect(await first.metric('lic_hosting_slowed_requests_total')).toBeGreaterThan(0);

    await first.stop();
    expect(await roundsWithin(30_000)).toBeLessThan(70);
    expect(colleague.holds).toBe(true);
  }));

it('deletes old usage files only if asked to, and takes no customer for it', () =>
  onPair(async ({ cluster, first, second, customer, holder }) => {
    const { database } = cluster;
    const sleeper = await cluster.office.sell(1);
    const name = '2001-01-01-000000000000.jsonl';
    const user = await holder(sleeper);
    await holder(customer);
    for (const { label } of [customer, sleeper]) {
      const { tables } = database;
      const operation = { kind: 'appendFile', name, position: 0, bytes: Uint8Array.of(10) } as const;
      tables.write(
        { label, epoch: tables.epoch, token: `${tables.tokenOf(label)}`, holdMs: undefined, operation },
        database.now(),
      );
    }
    await user.leave();
    await cluster.pass(30_000);
    async function oldFilesAfter(usageOptions: Machine['usageOptions']): Promise<boolean[]> {
      await restart(second, usageOptions);
      await cluster.pass(3_000);
      return [customer, sleeper].map(({ label }) => database.tables.filesOf(label).has(name));
    }

    expect(await oldFilesAfter({})).toEqual([true, true]);
    expect(await oldFilesAfter({ usageKeepDays: 400 })).toEqual([true, false]);
    expect([customer, sleeper].map((one) => takeoversOf(cluster, one))).toEqual([1, 1]);
    expect(await first.metric('lic_hosting_depositions_total')).toBe(0);
  }));
