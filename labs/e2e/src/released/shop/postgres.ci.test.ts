import { PostgresCluster, whyNoPostgres } from '@lic/support/postgres';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { between, servedSince } from '../releases.ts';
import { restoreDump, stampInPlace } from '../stores.ts';
import { ServedSample } from './served-sample.ts';
import { testShopSample, testWhatHasEnded, withLaterNotes } from './shop-cases.ts';
import { staffRoles } from './shop-sample.ts';

const refusal = (code: string) => ({ stdout: '', stderr: expect.stringContaining(code) });

let cluster: PostgresCluster;

beforeAll(async () => {
  if (whyNoPostgres !== undefined) return undefined;
  cluster = await PostgresCluster.start();
  return () => cluster[Symbol.asyncDispose]();
});

beforeEach(({ skip }) => {
  if (whyNoPostgres !== undefined) skip(whyNoPostgres);
});

describe.each(servedSince('0.6.0'))('the office with a shop that $version has kept in PostgreSQL', (release) => {
  describe('restored from its dump', () => {
    testShopSample(() => ServedSample.start(release, async (dump) => (await restoreDump(cluster, dump)).url));
  });

  describe('upgraded in place', () => {
    const serveInPlace = (): Promise<ServedSample> =>
      ServedSample.start(release, async (dump) => {
        const { name, url } = await restoreDump(cluster, dump);
        await cluster.primary.sql(stampInPlace('lic_office'), name);
        return url;
      });

    if (between('2.0.0').includes(release)) testWhatHasEnded(serveInPlace);

    it('counts as no restore, so a new machine needs no approval', async () => {
      const sample = await serveInPlace();
      const answer = await sample.activate(sample.answers.keys.sub_desktops, 'second');
      expect(answer).toMatchObject({ licensee: 'Example Ltd' });
    });

    it("accepts the shop's token", async () => {
      const sample = await serveInPlace();
      const sale = { type: 'sale', customer: 'new', reference: '1', products: { studio: 1 }, for: '1y', machines: 1 };
      expect(await sample.order(sale)).toMatchObject({ state: 'recorded' });
    });

    it("accepts the staff's tokens, but not that of a removed member", async () => {
      const sample = await serveInPlace();
      const { staffTokens, orders } = sample.answers;
      for (const role of staffRoles) {
        const { stdout } = await sample.asMember(staffTokens[role], 'office', 'orders', '--json');
        expect(JSON.parse(stdout), role).toMatchObject(withLaterNotes(orders));
      }
      expect(await sample.asMember(staffTokens.removed, 'office', 'orders')).toMatchObject(refusal('UNAUTHORIZED'));
    });

    it('lets each member of the staff accept only what their role allows', async () => {
      const sample = await serveInPlace();
      const { staffTokens, orders } = sample.answers;
      const accept = (token: string, reference: string) =>
        sample.asMember(token, 'office', 'orders', 'sub_seats', '--accept', reference);
      const request = orders.serverRequests![0]!.reference;
      expect(await accept(staffTokens.sales, request)).toMatchObject(refusal('FORBIDDEN'));
      expect(await accept(staffTokens.admin, request)).toMatchObject({ code: 0 });
      expect(await accept(staffTokens.viewer, 'in_seats_2')).toMatchObject(refusal('FORBIDDEN'));
      expect(await accept(staffTokens.sales, 'in_seats_2')).toMatchObject({ code: 0 });
      expect(await sample.customer('sub_seats')).toMatchObject({
        products: [{ product: 'studio', quantity: 8 }],
        history: [{ by: 'shop' }, { by: 'shop' }, { text: 'activate' }, { by: 'admin-clerk' }, { by: 'sales-clerk' }],
      });
    });
  });
});
