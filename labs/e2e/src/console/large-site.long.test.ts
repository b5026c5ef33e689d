import { needsChromium } from '@lic/support/chromium';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ConsoleTab } from './console-tab.ts';
import { Site } from './site.ts';

/** More than the first page of a usage summary has. */
const features = Array.from({ length: 2_100 }, (_, at) => ({ name: `f${at}`, version: '1', count: 5 }));
/** More than a page of a group lists, and enough for several parts in the editor. */
const members = Array.from({ length: 8_000 }, (_, at) => `    - member${at}\n`);
const policy = `policy: 1\ngroups:\n  all:\n${members.join('')}`;

describe.skipIf(needsChromium !== '')(`the console of a large site${needsChromium}`, { timeout: 300_000 }, () => {
  let site: Site;
  let token: string;
  beforeAll(async () => {
    site = await Site.start(features, ['failback=sticky']);
    token = await site.addAdministrator('olga', 'admin');
    await site.admin({ verb: 'policyApply', text: policy });
  }, 300_000);
  afterAll(() => site?.[Symbol.asyncDispose]());

  async function signedIn(route: string): Promise<ConsoleTab> {
    const tab = await site.open(`${site.urlOf(1)}#/${route}`);
    await tab.signIn(token);
    await tab.loaded();
    return tab;
  }

  it('lists all features in the usage report, and all members of a group', async () => {
    await using tab = await signedIn('usage');
    await tab.shows('2,100 rows');
    await tab.page.evaluate("location.hash = '#/groups?name=all'");
    await tab.shows('8,000 rows');
  });

  it('edits one part of a long policy, keeps the others, and loads it only when it has changed', async () => {
    await using tab = await signedIn('policy');
    const loads = (): number => tab.requests.filter(({ pathname }) => pathname.endsWith('policyShow')).length;
    await tab.shows(/Lines 1 to [\d,]+ of 8,003/);
    const loadsBefore = loads();
    await tab.page.getByLabel('Text or line number to find').fill('member7777');
    await tab.button('Find next').click();
    // It finds the same match again, and must not replace it.
    await tab.page.keyboard.press('Enter');
    await tab.page.keyboard.type('ann');
    await site.client('bob').checkout('f0');
    await tab.confirm('Apply the policy');
    expect((await site.policy()) === policy.replace('member7777', 'ann')).toBe(true);
    await tab.button('Discard changes').waitFor({ state: 'detached' });
    await expect.poll(loads, { timeout: 60_000 }).toBe(loadsBefore + 1);
    expect(await tab.flaws()).toEqual([]);
  });
});
