import { HostingVendor } from '@lic/support/hosting-vendor';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { click, expectView, otherBrowsers, type ScriptedTab } from '../browser/scripted-tab.ts';
import { startHostedConsole } from './hosted-command.ts';

/** Each view and tab, with a text that it shows only once its data has loaded. */
const routes = {
  overview: /Most in demand.*merge/s,
  seats: /35 features.*compare/s,
  holders: /Revoke/,
  'holders?tab=queue': /^Holders.*Queue.*merge/s,
  'holders?tab=borrows': /yuki/,
  'holders?tab=denials': /Excluded/,
  usage: /To cancel/,
  'usage?tab=payers': /Cost.*structures/s,
  'usage?tab=holds': /Long checkouts/,
  'usage?tab=denials': /NO_SEATS/,
  'usage?feature=merge': /What if there were/,
  license: /DEMO-0042/,
  policy: /Check policy/,
  groups: /^Groups.*contractors/s,
  'groups?name=structures': /All groups/,
  servers: /^Servers.*Drain/s,
  administrators: /^Administrators.*olga/s,
  audit: /applied the first policy/,
  'search?q=a': /^Search.*thermal/s,
  'user?name=gus': /^User.*contractors/s,
  'user?name=ana&tab=history': /^User.*ana.*History/s,
  'feature?name=render': /seats in use/,
};

const hasDrawnChart = `[...document.querySelectorAll('.plot canvas')].some((canvas) =>
  canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data.some((byte) => byte > 0))`;

async function show(tab: ScriptedTab, route: string, expected: RegExp): Promise<void> {
  await tab.evaluate(`location.hash = '#/${route}'`);
  await expectView(tab, expected);
  expect(await tab.evaluate("document.querySelector('main [role=alert]')?.textContent ?? ''"), route).toBe('');
}

describe('the console', { timeout: 600_000 }, () => {
  let triad: TriadUnderTest;
  beforeAll(async () => {
    triad = await TriadUnderTest.startDemo('small', ['failback=sticky']);
  });
  afterAll(() => triad?.[Symbol.asyncDispose]());

  for (const { name, needs, openTab } of otherBrowsers) {
    it.skipIf(needs !== '')(`shows every view, a chart and a dialog in ${name}${needs}`, async () => {
      await using tab = await openTab();
      const [address = ''] = triad.addresses('ws', 1);
      await tab.goto(`${address.replace('ws', 'http')}/#token=${triad.token}`);
      await expectView(tab, routes.overview);
      for (const [route, expected] of Object.entries(routes)) await show(tab, route, expected);
      await until('a chart', () => tab.evaluate<boolean>(hasDrawnChart));
      await click(tab, 'Revoke render');
      await expectView(tab, /will be told to stop/);

      // The test would notice a fault. WebKit may hide the message of an injected script.
      await tab.evaluate("void setTimeout(() => { throw new Error('a fault on purpose'); })");
      await until('the report of a fault', async () => (await tab.faults()).length > 0);
      expect(await tab.faults()).toEqual([expect.stringMatching(/on purpose|Script error/)]);
    });

    it.skipIf(needs !== '')(`shows the views of hosted seats in ${name}${needs}`, async () => {
      await using vendor = await HostingVendor.start([{ name: 'render', version: '1', count: 2 }]);
      await using command = await startHostedConsole(vendor);
      await using tab = await openTab();
      await tab.goto(JSON.parse(await command.line('"url"')).url);
      await expectView(tab, /The vendor hosts these seats/);
      await show(tab, 'license', /Contact the vendor to renew/);
      await show(tab, 'keys', /Issue a key/);
    });
  }
});
