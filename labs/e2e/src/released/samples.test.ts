import { existsSync } from 'node:fs';
import { cp, readdir, readFile } from 'node:fs/promises';
import { openBorrow, openLicense } from '@lic/client';
import { fileBorrowStore, fileLicenseStore } from '@lic/client/node';
import { lic } from '@lic/command/src/testing/lic.ts';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { readIdentity } from '@lic/common/src/keys/key-files.ts';
import { findSignIn } from '@lic/common/src/remote/saved-sign-ins.ts';
import { fileLogStore } from '@lic/consensus';
import { checkUsage, type Ledger, parseLicense, type UsageLine, verifyLicense, verifyLicenses } from '@lic/core';
import { adminKeyOf } from '@lic/core/internal';
import { createLedger } from '@lic/core/internal/ledger';
import type { LogEntry } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import { runtime } from '@lic/runtime';
import { dayMs } from '@lic/runtime/internal/durations';
import { ledgerChunksIn } from '@lic/server/src/backup/backup-file.ts';
import { readBackup } from '@lic/server/src/backup/read-backup.ts';
import { upcomingRelease } from '@lic/support/releases';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { serverNames } from '@lic/support/triad-under-test';
import { linesOfPaths } from '@lic/usage/node';
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { testIncidents } from './incident-cases.ts';
import { ledgerOf } from './incidents.ts';
import { unpackLogs } from './packed-logs.ts';
import { between, sampledReleases } from './releases.ts';
import { archiveOf, readTriadFacts, unpackSample } from './sample.ts';

/** Writing a sample runs hundreds of commands. */
const writingMsMax = 1_200_000;

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

describe.each(sampledReleases)('what $version has stored', (release) => {
  // Version 0.5.0 has kept the ledger version, and so has 1.1.0.
  const isFrom050 = between('0.5.0').includes(release);
  const isFrom110 = between('1.1.0').includes(release);
  /** `npm test` runs the costly tests of reports, trials and offices only for the newest release. */
  const tags = release === sampledReleases.at(-1) ? 'guarantee' : 'slow';
  /** All tests of the release share it, so they change only copies of its files. */
  let sample: TemporaryDirectory;
  /** The last output of the release's own `lic status`. */
  let status: StatusReport;
  let vendorKey: string;

  beforeAll(async () => {
    if (process.env.LIC_GENERATE === '1' && release === upcomingRelease && !existsSync(archiveOf(release))) {
      // Imported only here, because it loads a browser's driver and an identity provider.
      const { writeSample } = await import('./write-sample.ts');
      await writeSample(release);
    }
    sample = await unpackSample(release);
    ({ status, vendorKey } = await readTriadFacts(sample));
    return () => sample[Symbol.asyncDispose]();
  }, writingMsMax);

  const newLedger = (): Ledger =>
    createLedger({
      async verifyLicense(text) {
        await verifyLicense(text, vendorKey);
      },
    });
  /** Applies the entries after `index`, up to the index of that status. */
  const apply = async (ledger: Ledger, entries: readonly LogEntry[], index: number): Promise<void> => {
    const wanted = entries.filter((entry) => entry.index > index && entry.index <= (status.hashIndex ?? 0));
    for (const { index: at, kind, data } of wanted) {
      if (kind !== 'command') continue;
      await ledger.prepare(data);
      ledger.apply(at, data);
    }
  };

  // The other servers' directories have the same formats.
  const otherTags = release === sampledReleases.at(-1) ? ['slow'] : ['slow', 'long'];
  for (const server of serverNames)
    it(`replays to the same state from the log and the snapshots of ${server}`, {
      tags: server === 'primary' ? 'guarantee' : otherTags,
    }, async () => {
      await using directory = await TemporaryDirectory.make();
      await cp(sample.at('triad', server), directory.path, { recursive: true });
      await unpackLogs(directory.path);
      const store = fileLogStore({ directory: directory.at('data/log') });
      const { entries, damage, history, commitIndex } = await store.open();
      expect(damage).toBeUndefined();
      expect([history !== undefined, commitIndex !== undefined]).toEqual([isFrom050, isFrom050]);
      const [whole, restored] = [newLedger(), newLedger()];
      await apply(whole, entries, 0);
      const snapshot = await store.readSnapshot();
      await restored.restore(snapshot!.chunks);
      await apply(restored, entries, snapshot!.meta.index);
      await store.close();
      expect([whole.hash(), restored.hash()]).toEqual([status.stateHash, status.stateHash]);
      expect(whole.summary()).toMatchObject({ ledgerVersion: release.ledgerVersion, sessions: status.sessions });
      expect([...whole.grants()].map(({ id }) => id)).toEqual(status.grants.map(({ id }) => id));

      const lines: UsageLine[] = [];
      const visit = (line: UsageLine | undefined): void => {
        if (line !== undefined) lines.push(line);
      };
      const verdict = await checkUsage(linesOfPaths([directory.at('data')]), { vendorKey, visit });
      expect(verdict).toMatchObject({ broken: null, first: { record: 1 }, signed: expect.anything() });
      const { records, hash } = whole.usage();
      expect(lines[records - 1]).toMatchObject({ n: records, hash });
    });

  it('is read as the configuration and identity of a server', async () => {
    const config = await readServerConfig(sample.at('triad/primary/config.yaml'));
    expect(config).toMatchObject({
      profile: { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 },
      lease: 120_000,
      drift: 0.02,
      failback: 'sticky',
      snapshotEntries: 20,
      holdUpgrade: isFrom110,
      usage: { keepDays: 36_500 },
    });
    const { license } = await verifyLicenses(await readFile(config.license[0]!, 'utf8'), vendorKey);
    expect((await readIdentity(config.identity)).publicKey).toBe(license.servers[0]?.key);
  });

  it('opens as a borrow on its own host, until the borrow expires', async () => {
    await using directory = await TemporaryDirectory.make();
    await cp(sample.at('compare.borrow'), directory.at('compare.borrow'));
    const store = fileBorrowStore(directory.at('compare.borrow'));
    const until = Date.parse(status.grants.find(({ state }) => state === 'borrowed')?.until ?? '');
    const at = (now: number) => openBorrow({ store, vendorKey, host: 'desk', runtime: { ...runtime, now: () => now } });
    {
      await using open = await at(until - 60_000);
      expect(open).toMatchObject({ holds: true, borrow: { feature: 'compare', user: 'ann', untilMs: until } });
    }
    await expect(at(until)).rejects.toMatchObject({ code: 'BORROW_OVER' });
  });

  // Version 0.0.0 has none of the following.
  if (release.ledgerVersion < 8) return;

  it('is read as a configuration with limits and alerts', async () => {
    expect(await readServerConfig(sample.at('triad/primary/config.yaml'))).toMatchObject({
      origins: ['https://app.example.com'],
      public: 'names',
      limits: { sessionsPerAddress: 500, waitingPerAddress: 100, requestsPerConnection: 32, unreadMiB: 64 },
      alerts: { after: 300_000, ignore: ['POOL_FULL'], denials: { count: 50, within: 300_000 }, diskFreeMiB: 10 },
    });
  });

  it('passes the verification of its usage record, also in its backup', { tags }, async () => {
    // Version 0.0.0 has no backups.
    const paths = release.ledgerVersion < 8 ? ['triad/primary/data'] : ['triad/primary/data', 'triad.backup'];
    for (const path of paths) {
      const { code, stdout } = await lic('report', 'verify', sample.at(path), '--vendor-key', vendorKey);
      expect(code, stdout).toBe(0);
    }
  });

  it('is reported with its actions, administrators and projects', { tags }, async () => {
    const read = async (...args: readonly string[]): Promise<string> => {
      const { code, stdout, stderr } = await lic('report', ...args, sample.at('triad/primary/data'));
      expect(code, stderr).toBe(0);
      return stdout;
    };
    const acts = await read('--acts', '--vendor-key', vendorKey);
    expect(acts).toMatch(/admin\.token of primary +removed the administrator rolf\n/);
    expect(acts).toMatch(/olga +drained server secondary-2\n/);
    const lines = (await read('export', '--vendor-key', vendorKey)).trimEnd().split('\n');
    expect(lines.map((line): unknown => JSON.parse(line))).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ kind: 'administrator', name: 'vera', role: 'viewer', until: expect.any(String) }),
        expect.objectContaining({ kind: 'granted', user: 'ben', project: 'bridge' }),
        expect.objectContaining({ kind: 'borrowed', user: 'ann', project: 'bridge' }),
      ]),
    );
  });

  it('opens as the store of a trial, with its first use and used units', { tags }, async () => {
    await using directory = await TemporaryDirectory.make();
    await cp(sample.at('trial.store'), directory.at('trial.store'));
    const text = await readFile(sample.at('trial.lic'), 'utf8');
    const issuedMs = Date.parse((await verifyLicense(text, vendorKey)).issuedAt);
    const store = fileLicenseStore(directory.at('trial.store'));
    const openAfter = (days: number) =>
      openLicense({ text, vendorKey, store, runtime: { ...runtime, now: () => issuedMs + days * dayMs } });
    {
      await using trial = await openAfter(29);
      expect(await trial.checkout('compare')).toMatchObject({ holds: true });
      expect(await trial.consume('render')).toMatchObject({ left: 5 });
    }
    await using expired = await openAfter(31);
    await expect(expired.checkout('compare')).rejects.toMatchObject({ code: 'EXPIRED' });
  });

  if (release.ledgerVersion < 10) return;

  it('opens as an office, which knows its orders, statements and revocations, and renews a license', {
    tags,
  }, async () => {
    await using directory = await TemporaryDirectory.make();
    await cp(sample.at('office'), directory.path, { recursive: true });
    const read = (path: string): Promise<string> => readFile(directory.at(path), 'utf8');
    const ask = async (...args: readonly string[]): Promise<unknown> =>
      JSON.parse((await lic(...args, '--office', directory.path, '--json')).stdout);
    vi.setSystemTime(Date.parse(parseLicense(await read('licenses/test/test-0004.lic')).issuedAt) + dayMs);

    expect(await ask('customers')).toMatchObject(JSON.parse(await read('customers.json')));
    expect(await ask('customers', '--revoked')).toEqual({ licenses: ['test-0001'], serverKeys: [] });
    const [statement = ''] = await readdir(directory.at('statements/test'));
    expect(await ask('statement', 'check', directory.at('statements/test', statement))).toMatchObject({
      customer: 'test',
      repeated: true,
    });
    await ask('issue', 'test', '--renew', '1y', '--yes', '-k', directory.at('vendor.key'));
    const { supersedes, features } = parseLicense(await read('licenses/test/test-0005.lic'));
    expect(supersedes).toContain('test-0004');
    expect(features).toContainEqual(expect.objectContaining({ name: 'compare', count: 25, expiresAt: '2100-12-31' }));
  });

  if (release.ledgerVersion < 11) return;

  it('is read as a configuration with a directory and an identity provider', async () => {
    expect(await readServerConfig(sample.at('triad/primary/config.yaml'))).toMatchObject({
      directory: { base: 'dc=lic,dc=test' },
      signIn: { clientId: 'lic', roles: { helpdesk: ['lic-helpdesk'] } },
    });
  });

  it('has the members of a group, a booking, and the sign-in that lic login has saved', async () => {
    const { ledger } = await readBackup(sample.at('triad.backup'));
    expect(['cleo', 'dora'].map((user) => ledger.groupsOf(user))).toEqual([[], ['analysis']]);
    expect([...ledger.grants()].filter(({ feature }) => feature === 'solver')).toMatchObject([
      { count: 2, booked: { count: 3 } },
      { count: 1, fromBooking: true },
    ]);

    vi.setSystemTime(status.licenseTime ?? '');
    vi.stubEnv('XDG_STATE_HOME', sample.at('state'));
    const { servers } = parseLicense(await readFile(sample.at('triad/license.json'), 'utf8'));
    const saved = await findSignIn(servers.map(({ address }) => address));
    const { publicKey } = await adminKeyOf(saved?.secret ?? '');
    expect(ledger.administratorBy(publicKey)).toMatchObject({ name: 'hanna', role: 'helpdesk' });
  });

  if (release.ledgerVersion < 12) return;

  it('has a policy with patterns and domains, a seat of a replaced version, and the fields of actions', async () => {
    const { ledger } = await readBackup(sample.at('triad.backup'));
    expect(['s123456', 'EXAMPLE\\ben'].map((user) => ledger.groupsOf(user))).toEqual([['students'], ['design']]);
    expect(ledger.pools().filter(({ feature }) => feature === 'extra')).toMatchObject([{ version: '2.0', inUse: 1 }]);
    const { stdout } = await lic('report', '--acts', '--json', sample.at('triad/primary/data'));
    expect(stdout).toMatch(/"fields":\{[^}]*"server":"secondary-2"/);
  });

  it('opens as the store of a trial that a product in Python has started', async () => {
    await using directory = await TemporaryDirectory.make();
    await cp(sample.at('shared.store'), directory.at('store'));
    const text = await readFile(sample.at('shared.lic'), 'utf8');
    const firstUseMs = Number(/"firstUseMs": ?(\d+)/.exec(await readFile(directory.at('store'), 'utf8'))?.[1]);
    const store = fileLicenseStore(directory.at('store'));
    const later = { ...runtime, now: () => firstUseMs + 29 * dayMs };
    await using trial = await openLicense({ text, vendorKey, store, runtime: later });
    expect((await trial.checkout('compare')).expiresAt).toEqual(new Date(firstUseMs + 30 * dayMs));
  });

  it('opens as an office with maintenance, corrections, a merge and a single seat, and continues each', {
    tags,
  }, async () => {
    await using directory = await TemporaryDirectory.make();
    await cp(sample.at('office'), directory.path, { recursive: true });
    vi.setSystemTime(Date.parse(status.licenseTime ?? '') + dayMs);
    const files = ['--office', directory.path, '-k', directory.at('vendor.key'), '-o', directory.at('new.lic')];
    const renewed = async (customer: string) => {
      const { code, stderr } = await lic('issue', customer, '--renew', '1y', '--yes', ...files);
      expect(code, stderr).toBe(0);
      return (await verifyLicenses(await readFile(directory.at('new.lic'), 'utf8'), officeKey)).license.features[0];
    };
    const officeKey = (await readFile(directory.at('vendor.pub'), 'utf8')).trim();
    expect(await renewed('maintained')).toMatchObject({ name: 'compare', count: 10, supportedUntil: '2099-12-31' });
    const count = isFrom050 ? 'uncounted' : 1;
    expect(await renewed('single')).toMatchObject({ name: 'compare', count, expiresAt: '2099-12-31' });
  });

  if (release.ledgerVersion < 14) return;

  it('has more reserved seats than licensed ones, which the first rule has got', async () => {
    const { ledger } = await readBackup(sample.at('triad.backup'));
    expect(ledger.overReserved?.()).toEqual([{ feature: 'review', reserved: 4, seats: 3, isOrdered: true }]);
    expect([...ledger.grants()].filter(({ feature }) => feature === 'review')).toMatchObject([
      { user: 'ann', count: 2 },
    ]);
  });

  if (release.ledgerVersion < 15) return;

  it('has a wait for each feature after a recovery', async () => {
    const { ledger } = await readBackup(sample.at('recovered.backup'));
    expect(ledger.openingTimes?.(0)).toEqual({
      earlier: [{ inMs: 124_400, features: expect.arrayContaining(['compare', 'review']) }],
      othersInMs: 3_674_000,
    });
  });

  if (release.ledgerVersion < 16) return;

  it("has a service's seats and waits for its users, an unread group, a dated price and the start of a role", async () => {
    const ledger = await ledgerOf(ledgerChunksIn(sample.at('triad.backup')));
    const holder = (user: string, label: string) => ({ user, label, via: 'portal', project: 'tunnel' });
    expect([...ledger.grants()].filter(({ feature }) => feature === 'convert')).toMatchObject([
      holder('cleo', 'job-1'),
      holder('erin', 'job-3'),
    ]);
    expect([...ledger.queue('convert')]).toMatchObject([
      { ...holder('dora', 'job-4'), limit: 'admitted' },
      { ...holder('cleo', 'job-5'), limit: 'waiting' },
    ]);
    expect(['analysis', 'guests'].map((group) => ledger.directoryGroup(group)?.isRead)).toEqual([true, false]);
    expect(ledger.policy()?.document.prices?.features).toMatchObject([
      { amount: 5200, per: 'year', from: '2020-01-01' },
    ]);
    const vera = ledger.administrators().find(({ name }) => name === 'vera')!;
    expect((vera.untilMs! - ledger.roleSinceMs!(vera.key)!) / dayMs).toBeCloseTo(90, 1);
  });

  it("is reported with a service's users, and with a request that a role did not allow", { tags }, async () => {
    const read = async (...args: readonly string[]): Promise<string> =>
      (await lic('report', ...args, sample.at('triad/primary/data'), '--vendor-key', vendorKey)).stdout;
    const lines = (await read('export')).trimEnd().split('\n');
    const holder = { via: 'portal', project: 'tunnel' };
    expect(lines.map((line): unknown => JSON.parse(line))).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ ...holder, kind: 'granted', user: 'erin', label: 'job-3' }),
        expect.objectContaining({ ...holder, kind: 'queued', user: 'dora', label: 'job-4' }),
        expect.objectContaining({ ...holder, kind: 'consumed', user: 'cleo', label: 'frames' }),
      ]),
    );
    expect(await read('--acts')).toMatch(/vera +.*"drain" as viewer/);
  });

  testIncidents(() => sample.at('incidents'), tags);
});
