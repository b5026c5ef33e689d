import { encodeCommand } from '@lic/core/internal/ledger';
import { parsePolicy } from '@lic/core/internal/policy-text';
import { type Directory, type GroupReading, LicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { sleep } from '@lic/runtime/internal/async';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

const everyMs = 2_000;
const policy = (directory: string, more = '') =>
  `policy: 1\ngroups:\n  design: { directory: ${directory} }\nfeatures: { compare: { include: [{ group: design }] } }\n${more}`;

/** A triad whose servers share a directory in memory. Requests go through a standby. */
async function start(prepare: (server: ClusterServer) => void = () => {}) {
  const cluster = await Cluster.make({ failback: 'sticky' });
  const directory = { groups: new Map([['Design', ['ann', 'bob', 'cem']]]), isDown: false, answerMs: 1 };
  /** These replace the readings of `groups`. */
  const faults = new Map<string, GroupReading>();
  const clock = cluster.world.runtime('directory');
  const source: Directory = {
    async read(names) {
      const readings = names.map((name): GroupReading => {
        const fault = faults.get(name);
        if (fault !== undefined) return fault;
        const members = directory.groups.get(name)?.map((user) => ({ user }));
        return members === undefined ? { kind: 'missing' } : { kind: 'found', members };
      });
      await sleep(clock, directory.answerMs);
      if (directory.isDown) throw new LicError('DIRECTORY_FAILED', 'It is down.');
      return readings;
    },
  };
  const settings = { source, everyMs };
  for (const server of cluster.servers) {
    server.directory = () => settings;
    prepare(server);
  }
  await cluster.startAll();
  const asked = cluster.server(3);
  const ask = async (request: AdminRequest) => (await cluster.link(asked)).admin(asked.adminToken, request);
  const inDesign = (user: string) => asked.server.inspect().ledger.groupsOf(user).includes('design');
  const notices = async () =>
    (await cluster.status(asked)).noticeDetails.flatMap(({ code }) => (/^DIR/.test(code) ? code : []));
  return { cluster, directory, faults, ask, inDesign, notices };
}

it('follows the directory through a failover, commits only changes, and keeps the last good list', {
  tags: 'slow',
}, async () => {
  const { cluster, directory, ask, inDesign, notices } = await start();
  const misspelled = await ask({ verb: 'policyApply', text: policy('Desing') });
  expect(misspelled).toMatchObject({ message: expect.stringContaining('line 3: the directory has no group "Desing"') });
  expect(await ask({ verb: 'policyApply', text: policy('Design') })).toMatchObject({ t: 'adminAnswer' });
  const lines = [
    expect.stringContaining('line 4: compare: include group design: includes ANN'),
    expect.stringContaining('"Design"'),
  ];
  expect(await ask({ verb: 'policyExplain', user: 'ANN', feature: 'compare' })).toMatchObject({ result: { lines } });
  await cluster.run(everyMs);
  const hash = () => cluster.server(3).server.inspect().ledger.hash();
  const before = hash();
  await cluster.run(everyMs + 1_000);
  expect([inDesign('ann'), hash()]).toEqual([true, before]);

  cluster.server(1).kill();
  directory.groups.set('Design', ['ann', 'bob', 'dee']);
  await cluster.until('the next leader has synced', () => inDesign('dee') && !inDesign('cem'));
  directory.isDown = true;
  expect(await ask({ verb: 'directorySync' })).toMatchObject({ result: { failure: 'It is down.' } });
  expect([inDesign('ann'), await notices()]).toEqual([true, ['DIRECTORY_FAILING']]);

  directory.isDown = false;
  for (const [users, left, codes] of [
    [['ann', 'eve'], 'bob', []],
    [undefined, 'ann', ['DIRECTORY_GROUP_MISSING']],
  ] as const) {
    if (users === undefined) directory.groups.clear();
    else directory.groups.set('Design', [...users]);
    expect(await ask({ verb: 'directorySync' })).toMatchObject({ result: { groups: [{ state: 'unconfirmed' }] } });
    expect([inDesign(left), await notices()]).toEqual([true, ['DIRECTORY_UNCONFIRMED']]);
    await ask({ verb: 'directoryConfirm', groups: ['design'] });
    await ask({ verb: 'directorySync' });
    expect([inDesign(left), await notices()]).toEqual([false, codes]);
  }
});

const excluding = policy('Design').replace('include', 'exclude');
const partlyHidden = (...users: readonly string[]): GroupReading => ({
  kind: 'found',
  members: users.map((user) => ({ user })),
  unreadable: { count: 1, examples: ['cn=Eve Miller'], mayHideUsers: true },
});

it('refuses a policy whose exclusions would miss hidden members', { tags: 'slow' }, async () => {
  const { faults, ask } = await start();
  const refusal = { message: expect.stringMatching(/line 3: .*"cn=Eve Miller"/) };
  faults.set('Design', partlyHidden());
  expect(await ask({ verb: 'policyApply', text: policy('Design') })).toMatchObject(refusal);
  faults.set('Design', partlyHidden('ann'));
  expect(await ask({ verb: 'policyApply', text: excluding })).toMatchObject(refusal);
  // A hidden user only misses what the group gives.
  expect(await ask({ verb: 'policyApply', text: policy('Design') })).toMatchObject({ t: 'adminAnswer' });
  for (const verb of ['policyCheck', 'policyApply'] as const)
    expect(await ask({ verb, text: excluding })).toMatchObject(refusal);
  faults.clear();
  expect(await ask({ verb: 'policyApply', text: excluding })).toMatchObject({ t: 'adminAnswer' });
});

it('takes a group as empty only while it can be read', { tags: 'slow' }, async () => {
  const { directory, faults, ask, notices } = await start();
  const explained = async () => JSON.stringify(await ask({ verb: 'policyExplain', user: 'eve', feature: 'compare' }));
  directory.groups.set('Design', []);
  expect(await ask({ verb: 'policyApply', text: excluding })).toMatchObject({ t: 'adminAnswer' });
  for (const fault of [partlyHidden(), { kind: 'failed', reason: 'A referral.' } as const]) {
    faults.set('Design', fault);
    await ask({ verb: 'directorySync' });
    await ask({ verb: 'directorySync' });
    expect(await explained()).toContain('its exclusions apply to everybody');
    expect(await notices()).toContain('DIRECTORY_UNREAD');
    faults.clear();
    await ask({ verb: 'directorySync' });
    expect(await explained()).not.toContain('its exclusions apply to everybody');
    expect(await notices()).toEqual([]);
  }
});

it('loses neither a slow sync nor an edit of the policy that overtakes it', { tags: 'slow' }, async () => {
  const { cluster, directory, ask, inDesign } = await start();
  directory.answerMs = 6_000;
  const first = { verb: 'policyApply', text: policy('Design') } as const;
  expect(await ask(first)).toMatchObject({ message: expect.stringContaining('sync is still in progress') });
  const applied = await ask(first);
  const ifRevision = applied.t === 'adminAnswer' ? String(applied.result['revision']) : '';

  directory.groups.get('Design')!.push('dee');
  expect(await ask({ verb: 'directorySync' })).toMatchObject({ result: { isRunning: true } });
  const text = policy('Design', '# edited');
  expect(await ask({ verb: 'policyApply', text, ifRevision })).toMatchObject({ t: 'adminAnswer' });
  expect(inDesign('dee')).toBe(false);
  await cluster.until('the sync has ended', () => inDesign('dee'));
  expect(await ask({ verb: 'policyShow' })).toMatchObject({ result: { text } });
});

it('raises a notice for a group that was never read, as after restoring an older backup', {
  tags: 'slow',
}, async () => {
  const { cluster, directory, ask, inDesign, notices } = await start();
  await cluster.until('all ledgers are initialized', () =>
    cluster.servers.every(({ server }) => server.inspect().ledger.license() !== null),
  );
  directory.isDown = true;
  const text = policy('Design');
  for (const { ledger } of cluster.servers.map(({ server }) => server.inspect()))
    ledger.apply(0, encodeCommand({ kind: 'policy', text, document: parsePolicy(text), at: 0 }));
  expect(await notices()).toContain('DIRECTORY_UNREAD');
  directory.isDown = false;
  await ask({ verb: 'directorySync' });
  await cluster.until('the standby has the members', () => inDesign('ann'));
  expect(await notices()).toEqual([]);
});

it.each([
  ['No directory service is configured', { directory: undefined }],
  ['ledger version 11, but version 10 is active', { ledgerVersions: { min: 1, max: 10 } }],
])('refuses a directory group with the answer "%s"', async (answer, changes) => {
  const { ask } = await start((server) => Object.assign(server, changes));
  const refusal = { t: 'error', message: expect.stringContaining(answer) };
  expect(await ask({ verb: 'policyCheck', text: policy('Design') })).toMatchObject(refusal);
  expect(await ask({ verb: 'directorySync' })).toMatchObject(refusal);
});
