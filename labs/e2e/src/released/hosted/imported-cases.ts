import { readFile } from 'node:fs/promises';
import { checkUsage } from '@lic/core';
import { verbResults } from '@lic/protocol/internal/api';
import { expect, it } from 'vitest';
import { type HostedSale, oldKeys, periodOf } from './hosted-sample.ts';
import { type HostedSample, ServedSeats } from './served-seats.ts';

/** The code with which a checkout with this key is denied, or `granted`. */
async function checkoutWith(
  served: ServedSeats,
  key: string,
  holder: { readonly user?: string } = {},
): Promise<string> {
  await using client = served.clientOf((await served.redeem(key)) as Pick<HostedSale, 'access'>, 'mallory');
  return await client.checkout('view', holder).then(
    () => 'granted',
    ({ code }: { readonly code: string }) => code,
  );
}

/** Defines the tests of the imported customers in a sample's `hosted/`, one of whom has personal keys. */
export function testImportedCustomers(sample: HostedSample): void {
  it('has the same personal keys, and a product that was activated with one', async () => {
    const served = await ServedSeats.start(sample, 'inPlace');
    const { firm, keys, serviceKeys = [], users, status, usage } = served.answers.imported!;
    const server = await served.connect(firm);
    const { grants, pools, licenseHash } = status;
    expect(grants).toMatchObject([{ user: 'ann' }]);
    expect(await server.status({ token: firm.adminSecret })).toMatchObject({ grants, pools, licenseHash });
    const listed = verbResults.userKeys.parse((await server.admin({ verb: 'userKeys' }, firm.adminSecret)).result);
    const services =
      serviceKeys.length === 0 ? [] : ['portal', 'render-farm'].map((name) => ({ name, isService: true }));
    const others = [{ name: 'ann', seats: 1 }, { name: 'ben' }, { name: 'nightly', isJob: true }];
    expect(listed.users).toMatchObject([...others, ...services]);
    expect(listed).toMatchObject({ users: users.users, isRequired: true });

    const outcomes: Record<string, string> = {};
    for (const [name, key] of Object.entries({ ...keys, firm: oldKeys.firm }))
      outcomes[name] = await checkoutWith(served, key);
    expect(outcomes).toEqual({
      ann: 'granted',
      ben: 'granted',
      nightly: 'granted',
      replaced: 'KEY_REPLACED',
      removed: 'KEY_REMOVED',
      firm: 'KEY_REQUIRED',
    });
    for (const key of serviceKeys) {
      expect(await checkoutWith(served, key, { user: 'dora' })).toBe('granted');
      expect(await checkoutWith(served, key, { user: 'cleo' })).toBe('EXCLUDED');
    }
    served.cutOfficeOff();
    await using product = await served.product('personal');
    expect(await product.checkout('view')).toMatchObject({ holds: true });

    const { lines } = verbResults.usage.parse((await server.admin({ verb: 'usage' }, firm.adminSecret)).result);
    expect(lines.slice(0, usage.length)).toEqual(usage);
    const verdict = await checkUsage([{ source: 'firm', line: 1, texts: lines }], { vendorKey: served.vendorKey });
    expect(verdict).toMatchObject({ broken: null, first: { record: 1 } });
  });

  it('has the same imported customers with their old keys, and renews the subscriber who has returned', async () => {
    const served = await ServedSeats.start(sample, 'inPlace');
    const { exported, orders, shopToken, firm } = served.answers.imported!;
    const ask = async (...args: readonly string[]): Promise<unknown> =>
      JSON.parse(await served.clerk(...args, '--json'));
    for (const name of Object.keys(oldKeys))
      expect(await ask('customers', name)).toMatchObject(served.answers.customers[name]!);
    await served.clerk('office', 'export', '--with-keys', '-o', served.copy.at('export.csv'));
    expect(await readFile(served.copy.at('export.csv'), 'utf8')).toBe(exported);

    expect(await served.redeem(oldKeys.firm)).toMatchObject({ access: firm.access });
    expect(await served.redeem(oldKeys.plant)).toMatchObject({ error: { code: 'LICENSE_KEY_WRONG_KIND' } });
    expect(await served.redeem(oldKeys.sub_old, 'second')).toMatchObject({ licensee: 'Müller AG' });
    expect(await served.redeem(oldKeys.sub_old, 'third')).toMatchObject({ error: { code: 'NO_PLACES' } });

    expect(JSON.stringify(orders)).toContain('in_2093');
    expect(await ask('office', 'orders')).toMatchObject(orders);
    const next = { ...periodOf('sub_new', 2093), at: new Date().toISOString() };
    expect(await served.post('/v1/orders', next, shopToken)).toMatchObject({ state: 'recorded', continues: 'sub_old' });
    expect(await ask('customers', 'sub_old')).toMatchObject({ until: '2093-12-31' });
    expect(await served.clerk('office', 'orders')).not.toContain('in_2093');
  });
}
