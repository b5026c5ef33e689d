// The advice about licenses, the demand for their seats, and groups from a directory.
import { writeFile } from 'node:fs/promises';
import type { GroupReading } from '@lic/interfaces';
import { Cluster } from '@lic/simulator';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, describe, expect, it } from 'vitest';
import { ClusterTerminal } from './cluster-terminal.ts';
import { follow, type Step } from './follow.ts';

/** Virtual time begins on 1 January 2026. */
const compare = { name: 'compare', version: '12.0', count: 1, leaseSeconds: 3_600 };
const directory = await TemporaryDirectory.make();
afterAll(() => directory[Symbol.asyncDispose]());

async function saved(text: string): Promise<string> {
  await writeFile(directory.at('file'), text);
  return directory.at('file');
}

/** The step that loads a new license from the vendor. */
async function loading(cluster: Cluster, changes: Parameters<Cluster['signLicense']>[0]): Promise<Step> {
  return { values: { FILE: await saved(await cluster.signLicense({ id: 'license-2', ...changes })) } };
}

describe('a license', () => {
  it('that expires is renewed', async () => {
    const cluster = await Cluster.start({ features: [{ ...compare, expiresAt: '2026-01-20' }] });
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    const renewal = await loading(cluster, { features: [{ ...compare, startsAt: '2026-01-21' }] });
    await follow(terminal, 'FEATURE_ENDING', { 'lic license add FILE': renewal });
  });

  it('in its grace period is renewed', async () => {
    const cluster = await Cluster.start({ features: [{ ...compare, expiresAt: '2025-12-30', graceDays: 10 }] });
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    const renewal = await loading(cluster, { features: [compare] });
    await follow(terminal, 'FEATURE_IN_GRACE', { 'lic license add FILE': renewal });
  });

  it('that has expired is renewed', async () => {
    const cluster = await Cluster.start({ features: [{ ...compare, expiresAt: '2026-01-01T00:00:05Z' }] });
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    const renewal = await loading(cluster, { features: [compare] });
    await follow(terminal, 'FEATURE_ENDED', { 'lic license add FILE': renewal });
  });

  it('that has not begun is preceded by another', async () => {
    const cluster = await Cluster.start({ features: [{ ...compare, startsAt: '2026-06-01' }] });
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    const bridge = await loading(cluster, { features: [{ ...compare, expiresAt: '2026-05-31' }] });
    await follow(terminal, 'FEATURE_GAP', { 'lic license add FILE': bridge });
  });

  it('that was superseded gives way to its successor', async () => {
    const cluster = await Cluster.start();
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    const successor = { id: 'license-2', supersedes: ['license-1'] };
    for (const changes of [successor, {}])
      expect(await terminal.lic('reload', await saved(await cluster.signLicense(changes)))).toMatchObject({ code: 0 });
    await follow(terminal, 'LICENSE_SUPERSEDED', { 'lic license add FILE': await loading(cluster, successor) });
  });

  it("that was copied over a server's file is added to the active one, and the file gets both", async () => {
    const cluster = await Cluster.start();
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    const server = cluster.server(3);
    const changes = { id: 'license-2', features: [{ ...compare, name: 'merge' }] };
    server.licenseFile = await cluster.signLicense(changes);
    const other = await saved(await cluster.signLicense({ ...changes, id: 'license-3' }));
    expect(await terminal.lic('license', 'add', other)).toMatchObject({ code: 0 });
    await follow(terminal, 'LICENSE_NOT_LOADED', { 'lic license add FILE': await loading(cluster, changes) });
    expect(server.licenseFile.match(/license-\d/g)?.sort()).toEqual(['license-1', 'license-2', 'license-3']);
  });
});

describe('demand', () => {
  async function startAlerting(features = [compare]): Promise<Cluster> {
    const cluster = await Cluster.make({ features });
    const channels = [{ id: 'hook', name: 'hook', severity: 'warning', send: async () => {} } as const];
    const limits = { poolFullMs: 5_000, denials: { count: 1, withinMs: 15_000 } };
    for (const server of cluster.servers) server.alerts = () => ({ channels, afterMs: 0, ignore: [], ...limits });
    await cluster.startAll();
    return cluster;
  }

  it('that fills a pool is shown with its holders', async () => {
    const cluster = await startAlerting();
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    const grant = await cluster.during(cluster.client({ user: 'bob' }).checkout('compare'));
    await follow(terminal, 'POOL_FULL', {
      'lic status': { shows: /compare +1 +bob/ },
      'lic report --feature compare': { shows: /^compare +12\.0 /m, after: () => cluster.during(grant.checkin()) },
    });
  });

  it('that nearly fills a pool is shown with its holders', async () => {
    const cluster = await startAlerting([{ ...compare, count: 20 }]);
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    const grant = await cluster.during(cluster.client({ user: 'bob' }).checkout('compare', { count: 19 }));
    await follow(terminal, 'POOL_NEARLY_FULL', {
      'lic status': { shows: /compare +19 +bob/ },
      'lic report --feature compare': { shows: /^compare +12\.0 /m, after: () => cluster.during(grant.checkin()) },
    });
  });

  it('that is denied is explained', async () => {
    const cluster = await startAlerting();
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    await cluster.during(cluster.client().checkout('compare'));
    for (const feature of ['unknown', 'compare', 'compare'])
      await expect(cluster.during(cluster.client().checkout(feature))).rejects.toThrow();
    await follow(terminal, 'MANY_DENIALS', {
      'lic explain NO_SEATS': { shows: 'Wait in the queue' },
      'lic report': { shows: /compare +NO_SEATS +2/ },
    });
  });
});

describe('a directory group', () => {
  const members = ['ann', 'bob', 'cem'].map((user) => ({ user }));

  /** A triad whose policy has the group `design`. The directory answers with `group.reading`. */
  async function startWithGroup() {
    const cluster = await Cluster.make({ failback: 'sticky' });
    const group: { reading: GroupReading } = { reading: { kind: 'found', members } };
    const settings = { source: { read: async () => [group.reading] }, everyMs: 2_000 };
    for (const server of cluster.servers) server.directory = () => settings;
    await cluster.startAll();
    const terminal = await ClusterTerminal.ofAdministrator(cluster);
    const policy = await saved('policy: 1\ngroups:\n  design: { directory: Design }\n');
    expect(await terminal.lic('policy', 'apply', policy)).toMatchObject({ code: 0 });
    return { group, terminal, [Symbol.asyncDispose]: () => terminal[Symbol.asyncDispose]() };
  }

  it.each<GroupReading>([{ kind: 'missing' }, { kind: 'found', members: members.slice(2) }])(
    'that has lost most of its members is confirmed ($kind)',
    async (reading) => {
      await using site = await startWithGroup();
      site.group.reading = reading;
      await site.terminal.untilStatus(/DIRECTORY_UNCONFIRMED/);
      expect((await site.terminal.lic('directory', 'show')).stdout).toContain('`lic directory sync --confirm design`');
      await follow(site.terminal, 'DIRECTORY_UNCONFIRMED', { 'lic directory sync --confirm design': {} });
    },
  );

  it('with entries that cannot be read shows them', async () => {
    await using site = await startWithGroup();
    const { group, terminal } = site;
    group.reading = { kind: 'found', members, unreadable: { count: 1, examples: ['uid=dee'], mayHideUsers: true } };
    const after = (): void => {
      group.reading = { kind: 'found', members };
    };
    await follow(terminal, 'DIRECTORY_INCOMPLETE', { 'lic directory show': { exitCode: 1, shows: 'uid=dee', after } });
  });
});
