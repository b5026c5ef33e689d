import { cp, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Client } from '@lic/client';
import { parseLicense } from '@lic/core';
import { dayMs } from '@lic/runtime/internal/durations';
import { execFileAsync } from '@lic/support/children';
import { launchChromium } from '@lic/support/chromium';
import { RunningProcess } from '@lic/support/lic-process';
import { inRepository } from '@lic/support/repository';
import { runLic } from '@lic/support/run-lic';
import { slapdBase, startSlapd } from '@lic/support/slapd';
import { serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { TestProvider } from '../sign-in/test-provider.ts';
import { createClient, fileBorrowStore, fileLicenseStore, openLicense, tcp } from './library.ts';
import { packLogs } from './packed-logs.ts';

/** A feature for each kind of license term. */
const features = [
  {
    name: 'compare',
    version: '12.0',
    count: 4,
    borrow: { longestSeconds: 31_622_400, countMax: 2 },
    vendorData: 'blue',
  },
  { name: 'merge', version: '12.0', count: 1, lingerSeconds: 604_800, graceDays: 30, expiresAt: '2099-12-31' },
  { name: 'cad', version: '3.1', count: 2, named: { changesMax: 1, per: 'year' } },
  { name: 'render', version: '1.0', count: 100, metered: 'once' },
  { name: 'studio', version: '1.0', count: 2, suite: [{ name: 'view', version: '1.0' }] },
  { name: 'units', version: '1.0', count: 10, overdraft: 1, tokens: [{ name: 'mesh', version: '4.0', tokens: 3 }] },
  { name: 'solver', version: '1.0', count: 4 },
  { name: 'starter', version: '1.0', count: 2, package: [{ name: 'plot', version: '1.0', seats: 2 }] },
  { name: 'review', version: '1.0', count: 3 },
  { name: 'batch', version: '1.0', count: 1, leaseSeconds: 3_600 },
  { name: 'convert', version: '1.0', count: 2 },
];

/** Every configuration key that needs no further file. */
const settings = [
  'profile={round: 100ms, electionTimeoutMin: 500ms, electionTimeoutMax: 1s}',
  'lease=2m',
  'drift=0.02',
  'margin=2s',
  'borrowMargin=20m',
  'allowShortLeases=true',
  'failback=sticky',
  'failbackAfter=30s',
  'snapshotEntries=20',
  'usage={keepDays: 36500}',
  'logLevel=info',
  'consensus={kind: raft}',
  'plain=refuse',
  'holdUpgrade=true',
  'origins=["https://app.example.com"]',
  'public=names',
  'limits={sessionsPerAddress: 500, waitingPerAddress: 100, requestsPerConnection: 32, unreadMiB: 64}',
  'alerts={after: 5m, ignore: [POOL_FULL], poolFullFor: 1h, denials: {count: 50, within: 5m}, diskFreeMiB: 10}',
];

const policy = `policy: 1
ignoreCase: true
patterns: true
domains: [EXAMPLE]
groups:
  students: ['s??????']
  design: [ann, ben]
  analysis: { directory: analysis }
  guests: { directory: guests }
features:
  solver:
    reserve:
      - { group: analysis, count: 1 }
  compare:
    reserve:
      - { group: design, count: 1 }
    max:
      - { user: '*', count: 3 }
    borrow: { longest: 365d, countMax: 1, keep: 0 }
    includeBorrow:
      - { group: design }
  merge:
    exclude:
      - { address: 10.9.0.0/16 }
      - { group: students }
    priority:
      - { user: ben, level: 5 }
  review:
    reserve:
      - { user: ann, count: 2 }
      - { user: ben, count: 2 }
  convert:
    max:
      - { user: cleo, count: 1 }
      - { user: dora, count: 1 }
prices:
  currency: EUR
  features:
    convert: { perYear: 5200, from: 2020-01-01 }
`;

/** The servers can't read the only member of `guests`, so the group becomes unread. */
const hiddenGuest = `dn: cn=Hidden Guest,${slapdBase}
objectClass: inetOrgPerson
cn: Hidden Guest
sn: Guest
uid: guest
description: hidden

dn: cn=guests,${slapdBase}
changetype: modify
add: member
member: cn=Hidden Guest,${slapdBase}
`;

const trialFeatures = [
  { name: 'compare', version: '12.0', count: 1, days: 30 },
  { name: 'render', version: '1.0', count: 10, days: 30, metered: 'once' },
];

/** Writes a triad and the files of its clients and administrators into `directory`, as `samples/README.md` lists them. */
export async function writeTriad(directory: string): Promise<void> {
  await using slapd = await startSlapd({ groups: { analysis: ['ann', 'cleo'], guests: [] } });
  await using provider = await TestProvider.start();
  const services = [`directory=${JSON.stringify(slapd.config)}`, `signIn=${JSON.stringify(provider.settings)}`];
  await using triad = await TriadUnderTest.start(features, [...settings, ...services], 'tls');
  const run = async (...args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await runLic([...args, '--json']);
    if (code !== 0) throw new Error(`lic ${args.join(' ')}: ${stdout}${stderr}`);
    return stdout;
  };
  const ask = (...args: readonly string[]): Promise<string> => run(...args, '--dir', triad.triadPath);
  const expectFailure = async (...args: readonly string[]): Promise<void> => {
    const { code, stdout, stderr } = await runLic([...args, '--dir', triad.triadPath]);
    if (code !== 1) throw new Error(`lic ${args.join(' ')} has exited with ${code}: ${stdout}${stderr}`);
  };
  const licensePath = join(triad.triadPath, 'license.json');
  const { vendor, licensee, servers } = parseLicense(await readFile(licensePath, 'utf8'));
  const sign = async (id: string, terms: object, path = join(triad.directory, `${id}.lic`)): Promise<string> => {
    const termsPath = join(triad.directory, `${id}.json`);
    await writeFile(termsPath, JSON.stringify({ vendor, licensee, servers, ...terms }));
    await run('sign', termsPath, '-k', join(triad.triadPath, 'vendor/vendor.key'), '--id', id, '-o', path);
    return path;
  };
  await writeTrial(triad.vendorKey, {
    license: await sign('trial', { servers: [], features: trialFeatures }, join(directory, 'trial.lic')),
    scratch: join(triad.directory, 'trial.store'),
    store: join(directory, 'trial.store'),
  });
  await writeSharedTrial(triad.vendorKey, {
    license: await sign('shared', { servers: [], features: trialFeatures.slice(0, 1) }, join(directory, 'shared.lic')),
    store: join(directory, 'shared.store'),
  });

  const extra = (count: number, version = '1.0') => [{ name: 'extra', version, count }];
  await ask('reload', licensePath, await sign('extra-1', { features: extra(1) }));
  await ask('reload', licensePath, await sign('extra-2', { features: extra(2), supersedes: ['extra-1'] }));
  await ask('admin', 'add', 'olga', '--role', 'admin', '-o', join(directory, 'olga.secret'));
  await ask('admin', 'add', 'vera', '--expires', '90d', '-o', join(triad.directory, 'vera.secret'));
  await ask('admin', 'add', 'rolf', '--role', 'operator', '-o', join(directory, 'rolf.secret'));
  await ask('admin', 'remove', 'rolf');
  await ask('admin', 'add', 'hal', '--role', 'helpdesk', '-o', join(triad.directory, 'hal.secret'));
  await signIn(triad, provider, join(directory, 'state'));

  const clientOf = (user: string, options: { readonly booking?: string } = {}) =>
    createClient({
      ...options,
      servers: triad.addresses('tls'),
      transports: [tcp()],
      vendorKey: triad.vendorKey,
      identity: { user, host: 'desk', project: 'bridge' },
    });
  await using ann = clientOf('ann');
  await using ben = clientOf('ben');
  const policyPath = join(triad.directory, 'policy.yaml');
  await writeFile(policyPath, policy);
  await ask('policy', 'apply', policyPath);
  await slapd.addMember('analysis', 'dora');
  await slapd.removeMember('analysis', 'cleo');
  await ask('directory', 'sync');
  await slapd.modify(hiddenGuest);
  await expectFailure('directory', 'sync');
  const booking = 'A'.repeat(22);
  await ann.book([{ feature: 'solver', count: 3 }], { key: booking });
  await using job = clientOf('ann', { booking });
  await job.checkout('solver');
  for (const feature of ['compare', 'cad', 'view', 'mesh', 'plot']) {
    await ann.checkout(feature);
    await ben.checkout(feature);
  }
  // Four of three seats are reserved, so the order of the rules decides who gets two.
  await ben.checkout('review', { count: 2 }).catch(() => {});
  await ann.checkout('review', { count: 2 });
  await ann.checkout('extra');
  await ask('reload', licensePath, await sign('extra-3', { features: extra(2, '2.0'), supersedes: ['extra-2'] }));
  await using portal = clientOf('portal');
  await portal.consume('render', { count: 5, user: 'cleo', project: 'tunnel', label: 'frames' });
  await serveOthers(portal, triad);
  await ben.checkout('unheard-of').catch(() => {});
  // The seat lingers after its checkin, so that ben waits.
  await (await ann.checkout('merge')).checkin();
  let place: number | undefined;
  const onQueued = ({ position }: { readonly position: number }): void => {
    place = position;
  };
  const giveUp = new AbortController();
  const waiting = ben.checkout('merge', { wait: dayMs, signal: giveUp.signal, onQueued }).catch(() => {});
  await until('a place in the queue', async () => place);
  const store = fileBorrowStore(join(directory, 'compare.borrow'));
  await ann.borrow('compare', { store, for: dayMs });
  await ann.returnBorrow(store);
  await ann.borrow('compare', { store, for: 365 * dayMs });
  await expectFailure('drain', 'primary', '--token-file', join(triad.directory, 'vera.secret'));
  await ask('drain', 'secondary-2', '--token-file', join(directory, 'olga.secret'));
  // An export makes the servers sign the usage record.
  await runLic(['report', 'export', '--dir', triad.triadPath]);

  await ask('backup', join(directory, 'triad.backup'));
  await triad.agreed();
  await writeFile(join(directory, 'status.json'), await ask('status'));
  await triad.cutPower();
  giveUp.abort();
  await waiting;
  // Servers never read their own logs, and a spare segment has only zeros.
  const filter = (path: string): boolean => !/\.(?:log|tmp)$/.test(path);
  await cp(triad.triadPath, join(directory, 'triad'), { recursive: true, filter });
  await packLogs(directory);
  await replaceTemporaryPaths(directory);

  // `batch` has the longest lease, so the other features open before it.
  triad.startServer('primary');
  await until('the recovery', () => ask('recover', '--yes').catch(() => undefined));
  await until('a backup', () => ask('backup', join(directory, 'recovered.backup')).catch(() => undefined));
}

/**
 * A service takes both seats of `convert` for its users. One more checkout still waits for its user's limit, and another
 * has joined the queue after such a wait. The waits end with the client.
 */
async function serveOthers(service: Client, triad: TriadUnderTest): Promise<void> {
  const holder = (user: string, job: number) => ({ user, project: 'tunnel', label: `job-${job}` });
  const wait = (user: string, job: number): Promise<unknown> =>
    new Promise((onQueued, reject) => {
      service.checkout('convert', { ...holder(user, job), wait: dayMs, onQueued }).catch(reject);
    });
  await service.checkout('convert', holder('cleo', 1));
  const seat = await service.checkout('convert', holder('dora', 2));
  await wait('erin', 3);
  await wait('dora', 4);
  await wait('cleo', 5);
  await seat.checkin();
  await triad.until('job 3 has the seat', ({ grants }) => grants.some(({ label }) => label === 'job-3'));
}

/** The configurations and the status name temporary files, whose place on the writer's machine is of no use to a test. */
async function replaceTemporaryPaths(directory: string): Promise<void> {
  for (const name of ['status.json', ...serverNames.map((server) => `triad/${server}/config.yaml`)]) {
    const text = await readFile(join(directory, name), 'utf8');
    await writeFile(join(directory, name), text.replaceAll(`${tmpdir()}/`, '/sample/'));
  }
}

/** Signs hanna in with `lic login`, which saves her secret under `stateHome`. */
async function signIn(triad: TriadUnderTest, provider: TestProvider, stateHome: string): Promise<void> {
  const access = ['--servers', triad.addresses('tls').join(), '--vendor-key', triad.vendorKey];
  const command = [process.execPath, triad.lic, 'login', '--no-open', ...access];
  await using browser = await launchChromium();
  await using login = new RunningProcess('env', `XDG_STATE_HOME=${stateHome}`, ...command);
  const page = await browser.newPage();
  await page.goto(await login.line('://127.0.0.1'));
  await provider.signIn(page, 'hanna');
  if ((await login.ended()) !== 0) throw new Error(`lic login: ${login.lines.join('\n')}`);
}

/** Writes the `store` of a product that has used 4 units and died while it held the trial's seat. */
async function writeTrial(
  vendorKey: string,
  paths: { readonly license: string; readonly scratch: string; readonly store: string },
): Promise<void> {
  const text = await readFile(paths.license, 'utf8');
  const identity = { user: 'ann', host: 'desk' };
  await using trial = await openLicense({ text, vendorKey, identity, store: fileLicenseStore(paths.scratch) });
  await trial.consume('render', { count: 4 });
  await trial.checkout('compare');
  await cp(paths.scratch, paths.store);
}

const pythonProduct = `import os, sys, lic_client
key, license, store = sys.argv[1:]
client = lic_client.Client([], key, trial=open(license).read(), license_store=store)
seat = client.checkout("compare")
os._exit(0)`;

/** Writes the `store` of a product with the Python client, which died while it held the trial's seat. */
async function writeSharedTrial(
  vendorKey: string,
  paths: { readonly license: string; readonly store: string },
): Promise<void> {
  await execFileAsync('python3', ['-c', pythonProduct, vendorKey, paths.license, paths.store], {
    env: { ...process.env, PYTHONPATH: inRepository('clients/python') },
  });
}
