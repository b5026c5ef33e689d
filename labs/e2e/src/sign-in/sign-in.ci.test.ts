import { readFile, writeFile } from 'node:fs/promises';
import { InProcessTriad } from '@lic/command/src/testing/in-process-triad.ts';
import { certificatePath, loadOrMakeCertificate } from '@lic/common/src/keys/certificate.ts';
import { needsChromium } from '@lic/support/chromium';
import { freeBasePort } from '@lic/support/free-ports';
import { licCommand, RunningProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { ConsoleTab, textOf } from '../console/console-tab.ts';
import { Site } from '../console/site.ts';
import { needsGlewlwyd, startGlewlwyd } from './glewlwyd.ts';
import { type Person, TestProvider } from './test-provider.ts';

const features = [
  { name: 'cad', version: '1.0', count: 4 },
  { name: 'solver', version: '1.0', count: 2, named: { changesMax: 4, per: 'month' } },
];

let home: TemporaryDirectory;
let provider: TestProvider;
let site: Site;
/** Requests of pages to other machines. They are blocked. */
const outside: string[] = [];

/** Opens a page in a browser of its own. */
async function open(url: string): Promise<ConsoleTab> {
  const tab = await site.open('about:blank', { ignoreHTTPSErrors: true });
  await tab.page.context().route(
    ({ hostname }) => hostname !== '127.0.0.1',
    (route) => route.abort().then(() => outside.push(route.request().url())),
  );
  await tab.page.goto(url);
  return tab;
}

async function signedIn(person: Person, url = `${site.urlOf(1)}?sign-in`): Promise<ConsoleTab> {
  const tab = await open(url);
  await provider.signIn(tab.page, person);
  await tab.signedInAs(person);
  return tab;
}

/** The options that name a triad, without access to its files. */
const at = (addresses: readonly string[], key: string) => ['--servers', addresses.join(), '--vendor-key', key];
const atSite = () => at(site.triad.addresses('tcp'), site.triad.vendorKey);
const lic = (...args: readonly string[]) => runLic(args, { XDG_STATE_HOME: home.path });

/** Runs `lic login`, and lets `browse` use the page that it names. Returns its output. */
async function login(args: readonly string[], browse: (tab: ConsoleTab) => Promise<void>): Promise<string> {
  await using command = new RunningProcess(
    'env',
    `XDG_STATE_HOME=${home.path}`,
    ...licCommand,
    'login',
    '--no-open',
    ...args,
  );
  await using tab = await open(await command.line('://127.0.0.1'));
  await browse(tab);
  expect([await command.ended(), command.lines]).toEqual([0, expect.anything()]);
  return command.lines.join('\n');
}

describe.skipIf(needsChromium !== '')(`sign-in${needsChromium}`, () => {
  let signIn: TestProvider['settings'];
  beforeAll(async () => {
    home = await TemporaryDirectory.make();
    provider = await TestProvider.start(await loadOrMakeCertificate(home.path, ['127.0.0.1']));
    signIn = { ...provider.settings, ca: certificatePath(home.path) };
    site = await Site.start(features, [`signIn=${JSON.stringify(signIn)}`, 'failback=sticky']);
  });
  afterEach(() => expect(outside).toEqual([]));
  afterAll(async () => {
    for (const part of [site, provider, home]) await part?.[Symbol.asyncDispose]();
  });

  describe('a member of the help desk', () => {
    const views = ['Overview', 'Seats', 'Holders', 'License', 'Servers'];
    let tab: ConsoleTab;
    beforeAll(async () => {
      await site.client('nils').checkout('cad');
      tab = await signedIn('hanna', `${site.urlOf(2)}?sign-in#/holders`);
    });
    afterAll(() => tab?.[Symbol.asyncDispose]());

    it('returns from the provider to the view of the link, revokes a seat and names a user', async () => {
      expect(tab.page.url()).toBe(`${site.urlOf(2)}#/holders`);
      await tab.confirm('Revoke cad from nils');
      await tab.page.goto(`${site.urlOf(2)}#/feature?name=solver`);
      await tab.confirm('Assign a seat of solver 1.0', 'kira');
      await tab.button('Free the seat of kira').waitFor();
      expect(await tab.flaws()).toEqual([]);
    });

    it('is offered only what the role allows', async () => {
      const links = tab.page.getByRole('navigation', { name: 'Views' }).getByRole('link');
      expect(await links.allTextContents()).toEqual(views);
      const refused: string[] = [];
      tab.page.on('response', (response) => [401, 403].includes(response.status()) && refused.push(response.url()));
      for (const view of views) {
        await tab.go(view);
        expect(await textOf(tab.page.getByRole('main'))).not.toMatch(/does not allow|Drain|Transfer|Acknowledge/);
      }
      for (const page of ['user?name=nils', 'search?q=n', 'audit']) {
        await tab.page.goto(`${site.urlOf(2)}#/${page}`);
        await tab.loaded();
      }
      await tab.shows('The helpdesk role does not allow you to see the audit trail.');
      expect(refused).toEqual([]);
    });

    it('is signed in in a second tab, and signs out of both', async () => {
      const second = new ConsoleTab(await tab.page.context().newPage());
      await second.page.goto(`${site.urlOf(2)}?sign-in`);
      await second.signedInAs('hanna');
      await second.button('Sign out').click();
      await second.button('Sign in').waitFor();
      await tab.button('Sign in').waitFor();
      const texts = [
        'signed out',
        'assigned a named seat of solver 1.0 to kira',
        expect.stringMatching(/^revoked nils's seat/),
        'signed in as helpdesk',
      ];
      await expect
        .poll(async () => (await site.admin({ verb: 'acts', q: 'hanna' }))['rows'], { timeout: 60_000 })
        .toMatchObject(texts.map((text) => ({ by: 'hanna', text })));
    });
  });

  it('tells a person without a role why, and takes no redirect that the tab has not asked for', async () => {
    await using tab = await open(site.urlOf(1));
    await tab.button('Sign in').click();
    await provider.signIn(tab.page, 'nils');
    await tab.shows('nils has no role on these servers. No value of the claim "groups"');
    const [redirect] = tab.requests.filter(({ searchParams }) => searchParams.has('code'));
    await tab.page.goto(String(redirect));
    await tab.shows('This sign-in was not started in this tab.');
  });

  it('lic login signs in at two triads, by redirect and by device, and lic logout at one', async () => {
    await using other = await InProcessTriad.start(features, { signIn });
    const atOther = at(other.addresses, other.vendorKey);
    const [byRedirect, byDevice] = await Promise.all([
      login(atSite(), ({ page }) => provider.signIn(page, 'ada')),
      login([...atOther, '--device'], ({ page }) => provider.approveDevice(page, 'vera')),
    ]);
    expect(byRedirect).toMatch(/ada is signed in as admin until .* UTC/);
    expect(byDevice).toMatch(/The code is [A-Z-]+\nvera is signed in as viewer/);
    const add = ['admin', 'add', 'hal', '--role', 'helpdesk'];
    expect((await lic(...add, ...atSite())).stdout).toContain('hal has the role helpdesk');
    expect((await lic(...add, ...atOther)).stderr).toContain('vera has the role viewer');

    expect((await lic('logout', ...atOther)).stdout).toBe('vera is signed out.\n');
    expect((await other.lic('admin', 'list')).stdout).not.toContain('vera');
    expect((await lic('admin', 'list', ...atOther)).stderr).toContain('run `lic login`');
    expect((await lic('admin', 'list', ...atSite())).stdout).toMatch(/hal +helpdesk.*SIGNED IN.*ada +admin/s);
  });

  it.skipIf(needsGlewlwyd !== '')(
    `works with glewlwyd, after the servers have reread their configuration${needsGlewlwyd}`,
    { tags: 'long' },
    async () => {
      const loginRedirect = `http://127.0.0.1:${await freeBasePort()}/callback`;
      await using glewlwyd = await startGlewlwyd([site.urlOf(1), loginRedirect], ['otto', 'hanna', 'vera']);
      await configure({ ...glewlwyd.settings, loginRedirect });
      await using _restored = { [Symbol.asyncDispose]: () => configure(signIn) };
      await using tab = await open(`${site.urlOf(1)}?sign-in`);
      await glewlwyd.signIn(tab.page, 'otto');
      await tab.signedInAs('otto');
      expect(await login(atSite(), ({ page }) => glewlwyd.signIn(page, 'hanna'))).toContain(
        'hanna is signed in as helpdesk',
      );
      const byDevice = await login([...atSite(), '--device'], ({ page }) => glewlwyd.signIn(page, 'vera'));
      expect(byDevice).toContain('vera is signed in as viewer');
      // Each `lic login` has ended the one before.
      expect((await site.admin({ verb: 'admins' }))['signIns']).toMatchObject([{ name: 'otto' }, { name: 'vera' }]);
    },
  );

  it('survives an outage of the provider and a failover, until an administrator ends it', async () => {
    await site.client('lena').checkout('cad');
    const rank = await site.triad.healthyLeader();
    const secret = await site.addAdministrator('root', 'admin');
    await using tab = await signedIn('hanna', `${site.urlOf(rank)}?sign-in#/holders`);
    await provider.stop();
    site.triad.killServer(rank);
    await site.triad.until('another server is in control', ({ inControl }) => inControl !== null && inControl !== rank);
    await tab.shows('Degraded');
    await tab.confirm('Revoke cad from lena');

    await using other = await open(`${site.urlOf((rank % 3) + 1)}?sign-in#/audit`);
    await other.shows(/can't use the identity provider .* You can still sign in with a secret/);
    await other.confirm('Use a secret', secret);
    expect(await textOf(other.row('Administrative actions', "revoked lena's seat"))).toContain('hanna');

    const ending = await runLic(['admin', 'sign-out', 'hanna', ...atSite()], { LIC_ADMIN_TOKEN: secret });
    expect(ending.stdout).toContain('hanna is signed out everywhere');
    await tab.shows('Your access was removed');
    // The server of this page is dead, and the provider still knows the person.
    await provider.resume();
    await tab.button('Sign in').click();
    await tab.signedInAs('hanna');
  });
});

/** Changes `signIn` at the server that the tests ask first. */
async function configure(signIn: object): Promise<void> {
  const path = site.triad.servers[0]?.config ?? '';
  await writeFile(path, stringify({ ...parse(await readFile(path, 'utf8')), signIn }));
  expect(await runLic(['serve', '--reread', '-c', path])).toMatchObject({
    code: 0,
    stdout: expect.not.stringContaining('signIn'),
  });
}
