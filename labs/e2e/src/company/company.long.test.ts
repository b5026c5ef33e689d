import { type Grant, isDenialError } from '@lic/client';
import { launchChromium, needsChromium } from '@lic/support/chromium';
import { freeBasePort } from '@lic/support/free-ports';
import { slowProfile } from '@lic/support/patient-profile';
import { type Slapd, startSlapd, whyNoSlapd } from '@lic/support/slapd';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { ConsoleTab } from '../console/console-tab.ts';
import { TestProvider } from '../sign-in/test-provider.ts';
import { needsSlurm } from '../slurm/slurm-cluster.ts';
import { runTwelveJobs } from '../slurm/twelve-jobs.ts';
import { Company } from './company.ts';

const missing = `${needsChromium}${needsSlurm}${whyNoSlapd === undefined ? '' : ` (${whyNoSlapd})`}`;
const lastDay = new Date(Date.now() + 200 * 86_400_000).toISOString().slice(0, 10);
const policy = `policy: 1
groups:
  design: { directory: design }
features:
  cad: { reserve: [{ group: design, count: 1 }] }
`;

describe.skipIf(missing !== '')(`a company with two vendors${missing}`, { timeout: 600_000 }, () => {
  let slapd: Slapd;
  let provider: TestProvider;
  let company: Company;
  let seatOfNora: Grant;
  let hasFailed = false;

  beforeAll(async () => {
    slapd = await startSlapd({ groups: { design: ['dora'] } });
    provider = await TestProvider.start();
    // With long timeouts, six servers and a browser on two cores cause no failover of their own.
    const settings = { profile: slowProfile, directory: { ...slapd.config, every: '1s' }, signIn: provider.settings };
    company = await Company.start([{ name: 'solver', version: '1.0', count: 4 }], settings);
  }, 180_000);
  afterAll(async () => {
    for (const part of [company, provider, slapd]) await part?.[Symbol.asyncDispose]();
  }, 60_000);
  beforeEach(({ skip, onTestFailed }) => {
    skip(hasFailed, 'each step builds on the earlier ones, and one has failed');
    onTestFailed(() => {
      hasFailed = true;
    });
  });

  it('adds the second vendor with one command on each machine, and all take the ports of the first machine', async () => {
    await company.buyFromGlobex([
      { name: 'cad', version: '1.0', count: 2, expiresAt: lastDay },
      { name: 'mesher', version: '1.0', count: 1 },
    ]);
    // The command would choose ports outside the range of this test file, which another test may be about to use.
    const port = await freeBasePort();
    const chosen = [0, 10, 20].map((offset) => `tls://127.0.0.1:${port + offset}`);
    await company.addGlobex(1, '--servers', chosen.join());
    for (const rank of [2, 3]) {
      const { takenOver } = await company.addGlobex(rank);
      expect(company.globexServers).toEqual(chosen);
      expect(takenOver).toEqual(expect.arrayContaining(['tls', 'directory', 'signIn']));
    }
    await company.shows('healthy', 'healthy');
    await until('the policy is in force', () => company.applyGlobexPolicy(policy).then(() => true));
  });

  it('gives a new hire the reserved seat once she is in the directory group', async () => {
    const [otto, nora] = [company.globexClient('otto'), company.globexClient('nora')];
    await otto.checkout('cad');
    await expect(nora.checkout('cad')).rejects.toSatisfy(isDenialError);
    await slapd.addMember('design', 'nora');
    await expect(otto.checkout('cad')).rejects.toSatisfy(isDenialError);
    seatOfNora = await until('the seat of the new hire', () => nora.checkout('cad'));

    await until('the full feature is listed', async () =>
      new RegExp(`^globex +In sync +cad +${lastDay} UTC \\(cad\\) +https:`, 'm').test(
        (await company.lic('status', '--all')).stdout,
      ),
    );
  });

  it("lets the help desk sign in once, follow the link to the other vendor's console, and revoke that seat", async () => {
    await using browser = await launchChromium();
    const context = await browser.newContext({ ignoreHTTPSErrors: true });
    context.setDefaultTimeout(60_000);
    await using tab = new ConsoleTab(await context.newPage());
    await tab.page.goto(`${company.acme.addresses('wss')[0]?.replace('wss', 'https')}/?sign-in`);
    await provider.signIn(tab.page, 'hanna');
    await tab.signedInAs('hanna');
    const link = tab.row('Triads of the site', /globex.*In sync.*cad.*cad/s).getByRole('link');
    await link.waitFor();
    expect(await tab.flaws()).toEqual([]);

    // Nobody fills in a form of the provider from here on.
    await link.click();
    await tab.shows('globex licenses');
    await tab.signedInAs('hanna');
    const ended = new Promise((resolve) => seatOfNora.on('ended', resolve));
    await tab.page.getByRole('searchbox').fill('nora');
    await tab.confirm('Revoke cad from nora', 'Wrong project');
    expect(await ended).toMatchObject({ code: 'revoked', note: 'Wrong project' });
    await until('the revocation is recorded under her name', async () =>
      /hanna.*revoked nora's seat of cad/.test((await company.licOfGlobex('report', '--acts')).stdout),
    );
  });

  it('runs 12 Slurm jobs with seats of both vendors through a kill -9 of a leader', async () => {
    await company.acme.healthyLeader();
    const other = { servers: company.globexServers, vendorKey: company.globexKey, totals: { mesher: 1 } };
    await runTwelveJobs({ triad: company.acme, servers: company.acme.addresses('tls'), feature: 'solver', other });
  });

  it('lists both vendors while either hangs or is down', async () => {
    for (const server of company.globex) server.signal('SIGSTOP');
    await company.shows('degraded', 'unreachable');
    for (const server of company.globex) server.signal('SIGCONT');
    await company.acme.stopAll();
    await company.shows('unreachable', 'healthy');
    const onServer = await company.lic('status', '-c', company.acme.servers[0]?.config ?? '');
    expect(onServer).toMatchObject({ code: 1, stdout: expect.stringMatching(/^acme +Unreachable.*\nglobex /m) });
  });
});
