import { needsChromium } from '@lic/support/chromium';
import { LicProcess } from '@lic/support/lic-process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Site } from './site.ts';

describe.skipIf(needsChromium !== '')(`the console of servers with TLS${needsChromium}`, () => {
  let site: Site;
  beforeAll(async () => {
    // A paused leader is replaced after an election timeout.
    site = await Site.start(
      [{ name: 'compare', version: '12.0', count: 2 }],
      ['failback=sticky', 'profile=lan'],
      'wss',
    );
  });
  afterAll(() => site?.[Symbol.asyncDispose]());

  it('keeps working through `lic console` when the leader is killed', async () => {
    const { triad } = site;
    const inControl = await triad.healthyLeader();
    await using command = new LicProcess('console', '--dir', triad.triadPath, '--no-open', '--json');
    const { url } = JSON.parse(await command.line('"url"'));
    await using tab = await site.open(url);
    await tab.shows(/^Healthy$/);
    expect(tab.page.url()).not.toContain('token');
    triad.killServer(inControl);
    await tab.shows(/because .* was lost/);
    triad.startServer(inControl);
    await tab.shows(/^Healthy$/);
    await tab.go('Policy');
    await tab.shows('There is no active policy');
  });

  it('switches away from a hung server, reports a lost quorum and a total outage, and recovers', async () => {
    const { triad } = site;
    await using tab = await site.open(site.urlOf(1), { ignoreHTTPSErrors: true });
    await tab.signIn(await site.addAdministrator('olga', 'admin'));
    triad.pauseServer(1);
    await tab.shows(/Live from secondary/).finally(() => triad.killServer(1));
    triad.killServer(2);
    await tab.shows('No quorum');
    triad.killServer(3);
    await tab.shows('No server is reachable');
    await tab.card('secondary-2').getByText('Last known').waitFor();
    await tab.page.getByRole('link', { name: 'Holders' }).click();
    await tab.card('Holders').getByText('Waiting for a server').waitFor();
    expect(await tab.flaws()).toEqual([]);

    for (const { rank } of triad.servers) triad.startServer(rank);
    await tab.shows(/^Healthy$/);
    await tab.card('Tools').getByText('olga').waitFor();
    await tab.shows('No seats are checked out.');
  });
});
