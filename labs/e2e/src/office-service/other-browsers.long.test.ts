import { LicProcess } from '@lic/support/lic-process';
import { expect, it } from 'vitest';
import { click, expectView, fill, otherBrowsers, type ScriptedTab } from '../browser/scripted-tab.ts';

const linksScript =
  "[...document.querySelectorAll('a')].filter((link) => link.origin === origin).map((link) => link.href)";

/** Each customer has a view of its own, but the form for a kind of order is the same for all. */
function viewOf(link: string): string {
  const { pathname, searchParams } = new URL(link);
  return `${pathname} ${searchParams.get('kind') ?? searchParams.get('customer') ?? ''}`.trim();
}

/** Follows the links from the open view to all others, and returns their names. */
async function visitLinkedViews(tab: ScriptedTab): Promise<string[]> {
  const links = new Map<string, string>();
  const collect = async () => {
    for (const link of await tab.evaluate<string[]>(linksScript)) links.set(viewOf(link), link);
  };
  await collect();
  for (const link of links.values()) {
    await tab.goto(link);
    // A heading, and something below it.
    await expectView(tab, /^(?!The request failed|Sign in)\S.*\n\s*\S/);
    await collect();
  }
  return [...links.keys()];
}

for (const { name, needs, openTab } of otherBrowsers)
  it.skipIf(needs !== '')(`the office shows every view in ${name}${needs}`, { timeout: 600_000 }, async () => {
    await using demo = new LicProcess('office', 'serve', '--demo');
    const printed = async (text: string): Promise<string> => (await demo.line(text)).replace(/.* /, '');
    const key = await printed('license key is');
    await using tab = await openTab();
    const submit = async (button: string, fields: Readonly<Record<string, string>>, expected: RegExp) => {
      for (const [field, value] of Object.entries(fields)) await fill(tab, field, value);
      await click(tab, button);
      await expectView(tab, expected);
    };

    await tab.goto(await printed('staff URL is'));
    await submit('Sign in', { token: await printed('lic-staff-admin-') }, /^Overview/);
    const orders = ['sell', 'renew', 'add', 'reduce', 'rename', 'cancel'].map((kind) => `/order ${kind}`);
    expect(await visitLinkedViews(tab)).toEqual(expect.arrayContaining(['/', '/customers', '/waiting', ...orders]));

    await submit('Find', { text: key }, /^Find/);
    const customerUrl = await tab.evaluate<string>("document.querySelector('main a').href");
    await tab.goto(customerUrl);
    await submit('Show the key', {}, /The license key is/);
    await submit('Replace the key', {}, /^Replace the key.*\?/);
    await tab.goto(customerUrl.replace('customer?', 'order?kind=rename&'));
    await submit('Preview', { licensee: 'Renamed Ltd' }, /Renamed Ltd/);

    await tab.goto(await printed('Serving'));
    await submit('Show my machines', { key }, /Release/);
    await submit('Release', {}, /Yes, release it/);
  });
