import { readFile, writeFile } from 'node:fs/promises';
import { openBorrow } from '@lic/client';
import { fileBorrowStore } from '@lic/client/node';
import { listProfiles } from '@lic/common/src/remote/hosted-profiles.ts';
import { checkUsage } from '@lic/core';
import { verbResults } from '@lic/protocol/internal/api';
import { expect, it, vi } from 'vitest';
import { between } from '../releases.ts';
import { teamPolicy } from './hosted-sample.ts';
import { type Arrival, type HostedSample, ServedSeats } from './served-seats.ts';

const unauthorized = { code: 'REFUSED', details: { code: 'UNAUTHORIZED' } };

const secretOf = async (served: ServedSeats, name: string): Promise<string> =>
  (await readFile(served.copy.at(`${name}.secret`), 'utf8')).trim();

/** Checks that the server of `team` has all that the release has stored. */
async function expectWholeTeam(served: ServedSeats): Promise<void> {
  const { sales, status, usage, replaced } = served.answers;
  const server = await served.connect(sales.team);
  const olga = await secretOf(served, 'olga');
  const { grants, pools, licenseHash, sessions } = status;
  expect(grants.map(({ user, state }) => `${user} ${state}`)).toEqual(['ann active', 'ben active', 'ann borrowed']);
  expect(await server.status({ token: olga })).toMatchObject({ grants, pools, licenseHash, sessions });

  for (const secret of [olga, sales.team.adminSecret])
    expect(await server.admin({ verb: 'policyShow' }, secret)).toMatchObject({ result: { text: teamPolicy } });
  for (const secret of [await secretOf(served, 'rolf'), replaced.adminSecret])
    await expect(server.admin({ verb: 'policyShow' }, secret)).rejects.toMatchObject(unauthorized);

  const { lines } = verbResults.usage.parse((await server.admin({ verb: 'usage' }, olga)).result);
  expect(lines.slice(0, usage.length)).toEqual(usage);
  const verdict = await checkUsage([{ source: 'team', line: 1, texts: lines }], { vendorKey: served.vendorKey });
  expect(verdict).toMatchObject({ broken: null, first: { record: 1 }, signed: expect.anything() });
}

/** Defines the tests that a sample's `hosted/` passes in each store. Each test gets a copy of its own. */
export function testHostedSample(sample: HostedSample): void {
  const serve = (arrival: Arrival) => ServedSeats.start(sample, arrival);

  it('serves the same seats and the activated product after an upgrade, even without the office', async () => {
    const served = await serve('inPlace');
    served.cutOfficeOff();
    await expectWholeTeam(served);

    await using product = await served.product();
    await using mallory = served.clientOf(served.answers.sales.team, 'mallory');
    expect(await product.checkout('view')).toMatchObject({ holds: true });
    expect(await product.consume('render')).toMatchObject({ left: 92 });
    await expect(product.checkout('compare')).rejects.toMatchObject({ code: 'NO_SEATS' });

    const store = fileBorrowStore(served.copy.at('compare.borrow'));
    {
      await using borrowed = await openBorrow({ store, vendorKey: served.vendorKey, host: 'desk' });
      expect(borrowed).toMatchObject({ holds: true, borrow: { feature: 'compare', user: 'ann' } });
    }
    await product.returnBorrow(store);
    await expect(mallory.checkout('compare')).rejects.toMatchObject({ code: 'EXCLUDED' });
    expect(await product.checkout('compare')).toMatchObject({ holds: true });
  });

  it('has the same seats after a restore, and grants no new ones yet', async () => {
    const served = await serve('restored');
    await expectWholeTeam(served);
    await using client = served.clientOf(served.answers.sales.team, 'cleo');
    await expect(client.checkout('view')).rejects.toMatchObject({ code: 'NOT_OPEN_YET' });
  });

  it("has the same sales, keys and profile, and continues each customer's history", async () => {
    const served = await serve('inPlace');
    const { sales, customers, replaced, ownAddress } = served.answers;
    for (const [name, { key }] of Object.entries(sales)) {
      expect(JSON.parse(await served.clerk('customers', name, '--json'))).toMatchObject(customers[name]!);
      expect(await served.clerk('office', 'key', name)).toBe(key);
    }
    expect(await served.redeem(sales.team.key)).toMatchObject({ access: sales.team.access });
    expect(await served.redeem(replaced.key)).toMatchObject({ error: { code: 'LICENSE_KEY_UNKNOWN' } });
    await using product = await served.product();
    expect(await product.refresh()).toMatchObject([{ licensee: 'team' }]);
    vi.stubEnv('XDG_STATE_HOME', served.copy.at('state'));
    expect(await listProfiles()).toMatchObject([
      { name: 'admin', secret: sales.team.adminSecret, record: { access: sales.team.access } },
    ]);

    await using newcomer = served.clientOf(sales.unused, 'cleo');
    expect(await newcomer.checkout('compare', { count: 3 })).toMatchObject({ holds: true });

    const movedRecord = await served.redeem(sales.moved.key);
    expect(movedRecord).toMatchObject({ addresses: [ownAddress] });
    expect(movedRecord).not.toHaveProperty('access');
    await expect(served.connect(sales.moved)).rejects.toMatchObject({ code: 'ACCESS_REFUSED' });
  });

  it('installs an add-on, and reports figures that include those from before the snapshot', async () => {
    const served = await serve('inPlace');
    const { team } = served.answers.sales;
    // The server wakes with the stored license, so only a pull for the queued checkout brings the add-on.
    await served.operator('time', '--customer', team.label);
    await using client = served.clientOf(team, 'cleo');
    await served.clerk('issue', 'team', '--add', 'studio=1', '--yes', '-k', served.copy.at('vendor.key'));
    const seats = await client.checkout('compare', { count: 3, wait: 60_000 });
    expect(seats).toMatchObject({ holds: true });
    const { seatUse } = JSON.parse(await served.clerk('customers', 'team', '--json'));
    expect(seatUse.features).toContainEqual(expect.objectContaining({ feature: 'compare', peak: 3, denials: 1 }));
  });

  if (!between('2.0.0').includes(sample.release)) return;

  it('knows which personal keys have moved, and that the first hosting secret was replaced', async () => {
    const served = await serve('inPlace');
    const { movedKeys, ownAddress } = served.answers;
    expect(await served.redeem(movedKeys!.valid)).toMatchObject({ addresses: [ownAddress] });
    expect(await served.redeem(movedKeys!.removed)).toMatchObject({ error: { code: 'LICENSE_KEY_UNKNOWN' } });

    const older = (await served.clerk('office', 'catalog')).replace('"generation":2', '"generation":1');
    await writeFile(served.copy.at('older.yaml'), older);
    await served.clerk('office', 'catalog', '--replace', served.copy.at('older.yaml'));
    await expect(served.clerk('office', 'hosting-secret', '-o', served.copy.at('older.secret'))).rejects.toThrow(
      'generation 1 of the hosting secret, which was replaced',
    );
  });
}
