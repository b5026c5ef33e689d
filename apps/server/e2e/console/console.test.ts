import { gzipSync } from 'node:zlib';
import { consoleFiles } from '@lic/console';
import { expect, it } from 'vitest';
import { needsChromium } from '../browser/chromium.ts';
import { until } from '../triad-under-test.ts';
import { Site } from './site.ts';

it('the console has less than 150 kB, gzipped', () => {
  const sizes = Object.values(consoleFiles).map(({ text }) => gzipSync(text).length);
  expect(sizes.reduce((sum, bytes) => sum + bytes)).toBeLessThan(150_000);
});

it.skipIf(needsChromium !== '')(
  `the console outlives the server that served it, and revokes through another${needsChromium}`,
  async () => {
    await using site = await Site.start([{ name: 'compare', version: '12.0', count: 2 }], []);
    const grant = await site.client('ana').checkout('compare');
    const ended = new Promise((resolve) => grant.on('ended', resolve));
    await until('the primary is in control', async () => ((await site.triad.whole()) === 1 ? true : undefined));
    await using tab = await site.open(site.urlOf(1));
    await tab.signIn(await site.addAdministrator('olga', 'admin'));
    await tab.card('primary').getByText('In control', { exact: true }).waitFor();

    site.triad.killServer(1);
    await tab.shows(/Live from secondary/);
    await tab.shows('Degraded');
    await tab.card('primary').getByText('Unreachable').waitFor();
    await tab.card('Notices').getByText('Start it').waitFor();

    await tab.go('Holders');
    expect(await tab.confirm('Revoke compare from ana', 'Needed for the release')).toContain(
      'ana on ana-ws is told to stop',
    );
    expect(await ended).toMatchObject({ code: 'revoked', note: 'Needed for the release' });
    await tab.shows('Nobody holds a seat.');
    expect(
      tab.requests.filter(({ pathname }) => pathname === '/'),
      'loads of the page',
    ).toHaveLength(1);
  },
);
