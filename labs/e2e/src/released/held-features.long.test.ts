// Each feature that needs the newest ledger version, through each interface of real servers. It works, or is refused
// with the reason, and it works without a restart once the upgrade is final.
import { randomUUID } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Entrant } from '@lic/conformance/src/runner/entrant.ts';
import type { Refusal } from '@lic/conformance/src/runner/expectations.ts';
import type { Product } from '@lic/conformance/src/runner/product.ts';
import { Trace } from '@lic/conformance/src/runner/trace.ts';
import type { Target } from '@lic/conformance/src/servers/servers.ts';
import { chosenClients } from '@lic/conformance/src/testing/suite-tests.ts';
import { whyNoLocalCluster } from '@lic/consensus-etcd/internal';
import { startLocalCluster } from '@lic/consensus-etcd/local-cluster';
import { ledgerLimits } from '@lic/core/internal';
import { ledgerVersions } from '@lic/core/internal/ledger';
import type { StatusReport } from '@lic/protocol';
import { runtime } from '@lic/runtime';
import { launchChromium, needsChromium } from '@lic/support/chromium';
import { HostingCluster, loopbackLookup, whyNoHostingCluster } from '@lic/support/hosting-cluster';
import { askHttp, type HttpRequest } from '@lic/support/http-client';
import { previousRelease } from '@lic/support/releases';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { adminTokenPath } from '@lic/support/triad-status';
import { serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ConsoleTab, textOf, views } from '../console/console-tab.ts';
import { writeCertificate } from '../console/hosted-site.ts';
import { outputOf } from './command-output.ts';
import { describePreviousRelease } from './previous-release.ts';
import { today, type Version } from './releases.ts';

const features = [
  { name: 'compare', version: '1', count: 99 },
  { name: 'merge', version: '1', count: 99 },
  { name: 'render', version: '1', count: 999, metered: 'once' },
];
const policy = "policy: 1\nfeatures: { merge: { max: [{ user: '*', count: 1 }] } }";
const dated = `${policy}\nprices: { currency: EUR, features: { compare: { perYear: 1, from: 2027-01-01 } } }`;
const large = `${policy}\n#`.padEnd(ledgerLimits.smallPolicyCharsMax + 1, '-');

const directory = await TemporaryDirectory.make();
const clients = chosenClients(directory.path);
const missing = needsChromium + clients.map((client) => client.missing && ` (${client.missing})`).join('');
afterAll(() => directory[Symbol.asyncDispose]());

/** Servers of today's release at the previous ledger version. */
interface HeldSite {
  readonly target: Target;
  readonly variables?: NodeJS.ProcessEnv;
  /** The address of the console and the HTTP API, and what an administrator's requests need. */
  readonly url: string;
  readonly access: HttpRequest & { readonly token: string };
  /** The key of the hosting process's certificate. Undefined for a customer's own servers. */
  readonly trustedKey?: string;
  /** What a refusal of an administrator's request says. */
  readonly advice: string;
  finalize(): Promise<unknown>;
}

type HttpSite = Pick<HeldSite, 'url' | 'access'>;

/** Resolves to the answer of the HTTP API, or to the text of its refusal. */
async function ask({ url, access }: HttpSite, path: string, fields?: object) {
  const { status, body } = await askHttp(`${url}api/v1/${path}`, { ...access, ...(fields && { body: fields }) });
  return status === 200 ? body : `${status} ${body.details?.reason ?? body.code}: ${body.message}`;
}

const take = (site: HttpSite, verb: string, fields: object) =>
  ask(site, verb, { key: randomUUID(), user: 'http', host: 'desk', ...fields });

const outcomeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'done',
    ({ message }: Refusal) => message,
  );

/** Waits for a grant of `compare` with exactly these fields. The server that answers may be a standby. */
async function expectHolder(site: HttpSite, holder: { user: string; project?: string; label?: string | undefined }) {
  const holders = async (): Promise<object[]> => {
    const { rows } = await ask(site, `grants?feature=compare&user=${holder.user}`);
    return rows.map(({ user, project, label }: typeof holder) => ({ user, project, label }));
  };
  await expect.poll(holders).toContainEqual(holder);
}

const cannotWait = expect.stringMatching(/MAX_REACHED: .*can't wait for a limit until .* upgrade/);
const waitOver = expect.stringContaining('WAIT_OVER');

async function tryClient(site: HeldSite, name: string, product: Product, isFinal: boolean): Promise<void> {
  const named = isFinal ? 'done' : expect.stringMatching(/UPGRADE_REQUIRED: .*finalize the upgrade/);
  for (const holder of [{ user: `${name}-customer` }, { project: 'apollo' }]) {
    expect.soft(await outcomeOf(product.consume('render', holder)), name).toEqual(named);
    expect.soft(await outcomeOf(product.checkoutAll([{ feature: 'compare' }], holder)), name).toEqual(named);
    if (isFinal) await expectHolder(site, { user: name, ...holder });
  }
  await product.consume('render', { label: 'job' });
  await product.checkoutAll([{ feature: 'compare' }], { label: 'job' });
  await expectHolder(site, { user: name, label: isFinal ? 'job' : undefined });
  expect.soft(await outcomeOf(product.checkout('merge', { waitMs: 1 })), name).toEqual(isFinal ? waitOver : cannotWait);
}

/** Each request over HTTP has a session of its own, so its user and project need no new ledger version. */
async function trySeatsOverHttp(site: HttpSite, isFinal: boolean): Promise<void> {
  const holder = { user: randomUUID(), project: 'gemini', label: 'job' };
  expect.soft(await take(site, 'consume', { feature: 'render', ...holder })).toMatchObject({ count: 1 });
  expect
    .soft(await take(site, 'checkout', { feature: 'compare', ...holder }))
    .toMatchObject({ grants: [{ count: 1 }] });
  await expectHolder(site, { ...holder, label: isFinal ? 'job' : undefined });
}

async function tryHttp(site: HeldSite, isFinal: boolean): Promise<void> {
  const service = { user: 'ann', host: 'desk', feature: 'compare', via: 'portal' };
  const requests: [verb: string, fields: object][] = [
    ['explain', { ...service, count: 1 }],
    ['policyExplain', service],
    ...[dated, large].flatMap((text): typeof requests => [
      ['policyCheck', { text }],
      ['policyApply', { text }],
    ]),
  ];
  if (site.trustedKey === undefined) {
    requests.push(['timeReset', { yes: true }]);
    await trySeatsOverHttp(site, isFinal);
    await take(site, 'checkout', { feature: 'merge' });
    const waited = await take(site, 'checkout', { feature: 'merge', waitMs: 1 });
    expect.soft(waited).toEqual(isFinal ? waitOver : cannotWait);
  }
  const refused = expect.stringMatching(`^422 LEDGER_VERSION: .*${site.advice}`);
  for (const [verb, fields] of requests)
    expect.soft(await ask(site, `admin/${verb}`, fields), verb).toEqual(isFinal ? expect.any(Object) : refused);
}

async function tryConsole(site: HeldSite): Promise<void> {
  const { url, access, trustedKey, advice } = site;
  await using browser = await launchChromium({ ...(trustedKey && { trustedKey }) });
  await using tab = new ConsoleTab(await (await browser.newContext()).newPage());
  const { page } = tab;
  const expectRefusal = async (what: string) =>
    expect.soft(await textOf(page.getByText(/ledger version 16/).last()), what).toMatch(advice);
  page.setDefaultTimeout(120_000);
  await page.goto(url);
  if (trustedKey === undefined) {
    await tab.signIn(access.token);
    await tab.shows('is on hold');
  } else {
    await page.getByLabel("Administrator's secret").fill(access.token);
    await tab.button('Sign in').click();
  }
  for (const view of views) {
    await tab.go(view === 'Servers' && trustedKey !== undefined ? 'Personal keys' : view);
    expect.soft(await page.locator('.loaded > [role=alert]').allInnerTexts(), view).toEqual([]);
  }

  await tab.go('Policy');
  await page.getByLabel('Policy, in YAML').fill(dated);
  await tab.button('Apply the policy').click();
  await expectRefusal('a dated price');

  await page.goto(`${url}#/user?name=ann&try=compare`);
  await tab.button('More fields').click();
  await page.getByLabel('Service account').fill('portal');
  await expectRefusal('the forecast for a service');

  if (trustedKey === undefined) return;
  await tab.go('Personal keys');
  await tab.button('Issue a key').click();
  await tab.dialog.getByLabel('User name').fill('portal');
  await tab.dialog.getByLabel('For a service').check();
  await expectRefusal('a key for a service');
}

async function tryAll(site: HeldSite): Promise<void> {
  const entrants: Entrant[] = [];
  await using _drivers = {
    [Symbol.asyncDispose]: async () => void (await Promise.all(entrants.map((one) => one.stop()))),
  };
  const untilActive = (version: number) =>
    until(`ledger version ${version}`, async () => (await ask(site, 'status')).ledgerVersion === version);
  await untilActive(previousRelease.ledgerVersion);
  expect(await ask(site, 'admin/policyApply', { text: policy })).toHaveProperty('result');
  const users = [];
  for (const client of clients) {
    const entrant = new Entrant(client, await client.build(), site.variables);
    entrants.push(entrant);
    const product = await entrant.newPlayer(new Trace(120_000, () => {})).open(site.target, { user: client.id });
    users.push({ name: client.id, product, seat: await product.checkout('merge') });
  }
  for (const { name, product } of users) await tryClient(site, name, product, false);
  await tryHttp(site, false);
  await tryConsole(site);

  await site.finalize();
  await untilActive(ledgerVersions.max);
  for (const { name, product, seat } of users) {
    // The answer to this call comes after the announcement of the new version.
    await product.consume('render');
    await tryClient(site, name, product, true);
    await seat.expectKept();
  }
  await tryHttp(site, true);
}

/** Upgrades a customer's own servers, the leader last. */
async function tryOwnServers(released: Version, names: readonly string[], settings: object = {}): Promise<void> {
  const upgraded = new Set<string>();
  await using triad = await TriadUnderTest.startServers({
    features,
    names,
    settings: { holdUpgrade: true, failback: 'sticky', ...settings },
    scheme: 'tls',
    hiddenScheme: 'ws',
    commandOf: (name) => [process.execPath, (upgraded.has(name) ? today : released).lic],
  });
  const httpOf = async (name: string): Promise<HttpSite> => ({
    url: `${triad.addresses('ws', name).join().replace('ws', 'http')}/`,
    access: { token: (await readFile(adminTokenPath(triad.dataOf(name)), 'utf8')).trim() },
  });
  const configure = async (name: string, keys: object): Promise<string> => {
    const path = join(triad.triadPath, name, 'config.yaml');
    await writeFile(path, JSON.stringify({ ...JSON.parse(await readFile(path, 'utf8')), ...keys }));
    return path;
  };
  const leader = names[(await triad.healthyLeader()) - 1];
  for (const name of names.toSorted((a, b) => Number(a === leader) - Number(b === leader))) {
    await triad.stopServer(name);
    upgraded.add(name);
    await configure(name, { lease: '2m' });
    triad.startServer(name);
    await until(`${name} is ready`, async () => (await askHttp(`${(await httpOf(name)).url}ready`)).status === 200);
    await triad.healthyLeader();
    if (name !== leader) await trySeatsOverHttp(await httpOf(name), false);
  }
  await tryAll({
    target: { addresses: triad.addresses('tls'), vendorKeys: [triad.vendorKey] },
    ...(await httpOf(String(leader))),
    advice: 'The upgrade is on hold, so you must also finalize it',
    async finalize() {
      const isPending = ({ noticeDetails }: StatusReport) =>
        noticeDetails.some(({ code }) => code === 'SETTING_PENDING');
      await triad.until('the lease is pending', isPending);
      for (const name of names)
        await outputOf(today, ['serve', '--reread', '-c', await configure(name, { holdUpgrade: false })]);
      await triad.until('the lease has changed', (status) => !isPending(status));
    },
  });
}

describePreviousRelease((released) => {
  describe.skipIf(missing !== '')(`the new features${missing}`, { timeout: 900_000 }, () => {
    // A compiler would starve the servers.
    beforeAll(async () => {
      for (const client of clients) await client.build();
    }, 900_000);

    it('wait while a single server holds the upgrade', () => tryOwnServers(released(), ['primary']));

    it('wait while a triad on etcd holds the upgrade', async ({ skip }) => {
      skip(whyNoLocalCluster() !== undefined, whyNoLocalCluster());
      await using etcd = await startLocalCluster({ runtime, members: 1 });
      await tryOwnServers(released(), serverNames, { consensus: { kind: 'etcd', endpoints: etcd.endpoints } });
    });

    it('wait while a hosting process of the previous release runs', async ({ skip }) => {
      skip(whyNoHostingCluster !== undefined, whyNoHostingCluster);
      await using cluster = await HostingCluster.prepare({ features });
      const { vendor, postgres } = cluster;
      const [older, newer] = cluster.processes;
      if (older === undefined || newer === undefined) throw new Error('A process is missing.');
      const at = (name: string): string => vendor.directory.at(name);
      const trustedKey = await writeCertificate(vendor.directory.path);
      await vendor.writeCatalog(`tls://127.0.0.1:${newer.port}`);
      older.lic = released().lic;
      await older.start();
      await newer.start('--tls-cert', at('cert.pem'), '--tls-key', at('key.pem'));
      const { key, adminSecret, label } = await vendor.sellWithAdmin('example');
      await tryAll({
        target: { activation: vendor.officeUrl, vendorKeys: [vendor.vendorKey] },
        variables: { XDG_STATE_HOME: at('state'), XDG_CONFIG_HOME: at('config'), ACME_LICENSE_KEY: key },
        url: `https://${label}.seats1.test:${newer.port}/`,
        access: { token: adminSecret, ca: await readFile(at('ca.pem')), lookup: loopbackLookup, family: 4 },
        trustedKey,
        advice: 'once the vendor has upgraded all hosting processes',
        async finalize() {
          await older.child.stop('SIGTERM');
          // A stopped process counts as running for ten minutes.
          const forget = `delete from lic_hosting_processes where ledger_version_max < ${ledgerVersions.max}`;
          await postgres.primary.sql(forget, 'seats');
        },
      });
    });
  });
});
