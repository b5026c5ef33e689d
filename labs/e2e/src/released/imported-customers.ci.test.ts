import { writeFile } from 'node:fs/promises';
import { dayMs } from '@lic/runtime/internal/durations';
import { Shop } from '@lic/vendor';
import { afterEach, expect, it, vi } from 'vitest';
import { ServedOffice, vendorKey } from '../office-service/served-office.ts';
import { describePreviousRelease } from './previous-release.ts';
import { openDesktop, vendor } from './sales.ts';
import { StripeExample } from './shop/stripe-example.ts';

const oldKey = '7f3k-99qx-m2lp-zt4a';

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

describePreviousRelease((released) => {
  it('activates with the old key of an imported subscriber, whom the webhook then renews', async () => {
    await using served = await ServedOffice.make();
    await served.writeCatalog({ vendor });
    const until = new Date(Date.now() + 2 * dayMs).toISOString().slice(0, 10);
    const file = served.folder.at('customers.csv');
    const lines = [
      'Customer;Key;Product;Seats;Until;Kind;Subscription',
      `Müller AG;${oldKey};studio;2;${until};desktops;sub_1Qx7`,
    ];
    await writeFile(file, lines.join('\r\n'));
    expect(await served.lic(`office import ${file} --yes`)).toMatchObject({ code: 0 });
    await served.start();

    const desktop = { directory: served.folder.path, url: served.url, vendorKey: vendorKey.publicKey };
    await using product = await openDesktop(released().library, desktop);
    expect(await product.activate(oldKey)).toMatchObject({
      licensee: 'Müller AG',
      paidUntilMs: Date.parse(until) + dayMs,
    });
    expect(await product.checkout('compare')).toMatchObject({ holds: true });

    const stripe = await StripeExample.ofToday({ url: served.url, token: await new Shop(served.office).newToken() });
    await stripe.pay({
      id: 'in_1',
      subscription: 'sub_1Qx7',
      reason: 'subscription_cycle',
      price: 'price_studio_desktop',
      quantity: 2,
      days: [2, 32],
    });
    const [renewed] = await product.refresh();
    expect(renewed?.paidUntilMs).toBeGreaterThanOrEqual(Date.parse(until) + 30 * dayMs);
    expect(await served.office.customers()).toMatchObject([{ customer: 'sub_1Qx7', products: [{ quantity: 1 }] }]);
    expect(await served.sales.sale('sub_1Qx7')).toMatchObject({ places: 2, machines: [{ name: 'desk' }] });
  });
});
