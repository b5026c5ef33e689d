import type { LicenseFeature } from '@lic/core';
import { adminKeyOf } from '@lic/core/internal';
import { silentLogger } from '@lic/interfaces';
import type { ApiBackend } from '@lic/protocol/api';
import { dayMs } from '@lic/runtime/internal/durations';
import { type HostingPullAnswer, type HostingPullBody, hostedIdentityOf } from '@lic/vendor/internal/hosting';
import { describe, expect, it } from 'vitest';
import { hourMs, TestCustomer, vendor } from '../customer/customer.test.fixture.ts';
import { startCustomerServer } from '../customer/customer-server.ts';
import { delayedStorage } from '../storage/testing/delayed-storage.ts';
import { hostingLimits } from './hosting-limits.ts';
import { type Hosting, startHosting } from './start-hosting.ts';
import { accessIdOf, labelOf, secretOf } from './testing/hosting-world.ts';

const label = labelOf(1);
const token = 'the-first-secret-of-the-administrator';
/** With this lease, the holders need no heartbeats. */
const seats = (count: number): LicenseFeature => ({ name: 'cad', version: '1', count, leaseSeconds: 86_400 });
const addOn: LicenseFeature = {
  ...seats(2),
  name: 'add-on',
  package: [{ name: 'cad', version: '1' }],
  expiresAt: '2026-01-01T00:05:00Z',
};

/** A process with a real server on virtual time, and a scripted office. */
class Site extends TestCustomer {
  readonly processStorage = delayedStorage(this.runtime, this.delay);
  answer!: HostingPullAnswer;
  isOfficeDown = false;
  lastPull: HostingPullBody | undefined;
  #hosting: Hosting | undefined;

  /** Three users hold seats, of which two came from an add-on that has just ended. */
  static async afterAddOn(): Promise<Site> {
    const site = new Site();
    site.identity = await hostedIdentityOf(secretOf(1), label);
    site.answer = {
      revision: 1,
      file: 1,
      license: await site.sell([seats(1), addOn]),
      vendorKeys: [vendor.publicKey],
      accessIds: [accessIdOf(1)],
      adminKey: (await adminKeyOf(token)).publicKey,
      hasEnded: false,
      isFirstStart: true,
      mayRevokeSurplus: true,
    };
    await site.restart();
    for (const user of ['ann', 'bob', 'cy']) await site.ask(user, { t: 'checkout', feature: 'cad', count: 1 });
    await site.pass(hostingLimits.pullEveryMs);
    return site;
  }

  /** Starts another process on the storage, and wakes the server. `meanwhile` runs while there is none. */
  async restart(meanwhile?: () => Promise<void>): Promise<void> {
    if (this.#hosting !== undefined) await this.until(this.#hosting.stop());
    await meanwhile?.();
    const starting = startHosting({
      runtime: this.runtime,
      storage: this.processStorage,
      logger: silentLogger,
      secret: secretOf(1),
      sendPull: async (body) => {
        await this.delay.wait();
        if (this.isOfficeDown) throw new Error('The office is down.');
        this.lastPull = body;
        return this.answer;
      },
      startServer: async (options) => {
        this.server = await startCustomerServer(options);
        return this.server;
      },
    });
    this.#hosting = await this.until(starting);
    let backend!: ApiBackend;
    this.#hosting.serveConsoles((context) => {
      backend = context.backend;
      return () => {};
    });
    await this.until(backend.access('10.0.0.1', token, `${label}.seats.acme.example`));
  }

  /** Steps the clock, and waits until license time has followed, and the process has pulled. */
  async skip(ms: number): Promise<void> {
    this.runtime.stepWall(ms);
    await this.pass(2.5 * hostingLimits.pullEveryMs);
  }

  async order(count: number): Promise<void> {
    const { revision, file } = this.answer;
    this.answer = { ...this.answer, revision: revision + 1, file: file + 1, license: await this.sell([seats(count)]) };
  }

  async status() {
    const answer = await this.until((await this.connect()).send({ t: 'status', token }));
    if (answer.t !== 'statusAnswer') throw new Error(`Expected a report: ${JSON.stringify(answer)}`);
    const { grants, noticeDetails = [] } = answer.report;
    return {
      active: grants.filter(({ state }) => state === 'active').map(({ user }) => user),
      notice: noticeDetails.find(({ code }) => code === 'LICENSE_EXCEEDED')?.text,
    };
  }
}

describe('seats above the license', { tags: ['slow'] }, () => {
  it('are reported immediately, and revoked after a day that a restart does not prolong', async () => {
    const site = await Site.afterAddOn();
    const notice =
      'cad 1 has more seats in use than the license allows: 3 of 1. After 2026-01-02 00:05 UTC, the newest surplus grants will be revoked.';
    expect((await site.status()).notice).toBe(notice);
    expect(site.lastPull?.figures?.features).toMatchObject([{ licensed: 1, inUse: 3, surplus: { seats: 2 } }]);

    await site.skip(dayMs - hourMs);
    await site.restart();
    expect(await site.status()).toEqual({ active: ['ann', 'bob', 'cy'], notice });
    await site.skip(hourMs / 2);
    expect((await site.status()).active).toEqual(['ann']);
    expect(JSON.stringify(await site.usage())).toContain('more seats were in use than the 1 that the license allows');
  });

  it.each<[string, Partial<HostingPullAnswer> | 'down']>([
    ['is down', 'down'],
    ['waits for an approval, or is too old to tell', { mayRevokeSurplus: undefined }],
    ['gives an outdated answer', { revision: 0 }],
    ["has a newer file that can't be installed", { file: 2, license: 'damaged' }],
  ])('stay while the office %s', async (_, trouble) => {
    const site = await Site.afterAddOn();
    if (trouble === 'down') site.isOfficeDown = true;
    else site.answer = { ...site.answer, ...trouble };
    await site.skip(dayMs);
    expect((await site.status()).active).toEqual(['ann', 'bob', 'cy']);

    // The answer that allows the revocation also brings a purchase, which counts first.
    site.isOfficeDown = false;
    site.answer = { ...site.answer, revision: 2, mayRevokeSurplus: true };
    await site.order(2);
    await site.pass(hostingLimits.pullEveryMs);
    expect((await site.status()).active).toEqual(['ann', 'bob']);
  });

  it('get a new day after a break, even if only the log knows of that break', async () => {
    const site = await Site.afterAddOn();
    const storage = site.processStorage.customer(label);
    const firstDocument = await storage.read('surplus');
    await site.order(3);
    await site.skip(dayMs);
    expect((await site.status()).notice).toBeUndefined();

    await site.order(1);
    await site.pass(2 * hostingLimits.pullEveryMs);
    await site.restart(() => storage.update('surplus', () => firstDocument));
    await site.pass(hostingLimits.pullEveryMs);
    expect(await site.status()).toEqual({
      active: ['ann', 'bob', 'cy'],
      notice: expect.stringContaining('2026-01-03'),
    });
  });
});
