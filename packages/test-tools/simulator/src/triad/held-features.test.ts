// What docs/run/upgrading.md says of each feature that needs the newest ledger version.
import type { CheckoutOptions } from '@lic/client';
import { errorCode, type GroupReading } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { lengthened, noPolicy } from '../workload/policies.ts';

const previous = 15;
const policy = `policy: 1
groups: { guests: { directory: Guests } }
features:
  compare: { exclude: [{ user: eve }], max: [{ user: max, count: 1 }] }
  merge: { exclude: [{ group: guests }] }`;
const dated = `${noPolicy}\nprices: { currency: EUR, features: { compare: { perYear: 1, from: 2027-01-01 } } }`;
const done = 'done';
const refused = expect.stringMatching(/^LEDGER_VERSION: .*ledger version 16.* finalize it by removing `holdUpgrade`/);

/** A triad in which only a standby holds the upgrade, and whose configurations have another lease than the log. */
async function heldSite() {
  const licensed = ['compare', 'merge'].map((name) => ({ name, version: '1', count: 9 }));
  const cluster = await Cluster.make({ failback: 'sticky', features: licensed });
  let guests: GroupReading = { kind: 'found', members: [] };
  const directory = { source: { read: async () => [guests] }, everyMs: 2_000 };
  for (const server of cluster.servers) {
    server.ledgerVersions = { min: 1, max: previous };
    server.directory = () => directory;
  }
  await cluster.startAll();
  const holder = cluster.server(3);
  holder.holdsUpgrade = true;
  for (const server of cluster.servers.toReversed()) {
    await cluster.during(server.stop());
    server.ledgerVersions = undefined;
    server.wantedSettings = { leaseMs: 30_000 };
    await cluster.during(server.start({ isNew: false }));
    await cluster.until(`${server.name} takes part`, () => ['standby', 'in-control'].includes(server.state));
  }
  await cluster.run(5_000);
  const leader = await cluster.leader();
  const link = await cluster.link(leader);
  const ask = (request: AdminRequest) => link.admin(leader.adminToken, request);
  await ask({ verb: 'policyApply', text: policy });
  guests = { kind: 'found', members: [], unreadable: { count: 1, examples: ['cn=Eve'], mayHideUsers: true } };
  await ask({ verb: 'directorySync' });
  const clients = Object.fromEntries(['service', 'EVE', 'max'].map((user) => [user, cluster.client({ user })]));
  await cluster.during(clients['max']!.checkout('compare'));
  const { ledger } = leader.server.inspect();
  return {
    cluster,
    holder,
    leader,
    ledger,
    /** The refusal's reason and message, or `done`. */
    async send(request: AdminRequest): Promise<string> {
      const answer = await ask(request);
      return answer.t === 'error' ? `${answer.details?.['reason']}: ${answer.message}` : done;
    },
    /** The grant as the ledger has it, or the code of the failure. */
    take: (user: string, options: CheckoutOptions = {}, feature = 'compare'): Promise<unknown> =>
      cluster.during(clients[user]!.checkout(feature, options)).then(({ id }) => ledger.grant(id), errorCode),
  };
}

interface Feature {
  readonly use: (site: Awaited<ReturnType<typeof heldSite>>) => unknown;
  readonly held: unknown;
  readonly final: unknown;
}

const granted = (fields: object): unknown => expect.objectContaining({ state: 'active', ...fields });
const request = (sent: AdminRequest): Feature => ({ use: ({ send }) => send(sent), held: refused, final: done });

const features: Readonly<Record<string, Feature>> = {
  'a checkout for another user': {
    use: ({ take }) => take('service', { user: 'ann' }),
    held: 'UPGRADE_REQUIRED',
    final: granted({ user: 'ann', via: 'service' }),
  },
  'a checkout for a project': {
    use: ({ take }) => take('service', { project: 'apollo' }),
    held: 'UPGRADE_REQUIRED',
    final: granted({ project: 'apollo' }),
  },
  'a label': {
    use: ({ take }) => take('service', { label: 'job 7' }),
    held: expect.toSatisfy(({ state, label }) => state === 'active' && label === undefined),
    final: granted({ label: 'job 7' }),
  },
  'names without case': { use: ({ take }) => take('EVE'), held: granted({ user: 'EVE' }), final: 'EXCLUDED' },
  'a wait for a limit': { use: ({ take }) => take('max', { wait: 1_000 }), held: 'MAX_REACHED', final: 'WAIT_OVER' },
  'the exclusion of an unreadable group': {
    use: ({ take }) => take('service', {}, 'merge'),
    held: granted({ feature: 'merge' }),
    final: 'EXCLUDED',
  },
  'a changed lease': { use: ({ ledger }) => ledger.summary().settings?.leaseMs, held: 60_000, final: 30_000 },
  'the notice of what waits': {
    use: async ({ cluster, leader }) => (await cluster.status(leader)).noticeDetails.map(({ text }) => text).join(),
    held: expect.stringMatching(/labels .* case-sensitive .* `max` rules/),
    final: expect.not.stringContaining('labels'),
  },
  'the explanation of a service': request({ verb: 'policyExplain', user: 'ann', feature: 'compare', via: 'service' }),
  'a reset of license time': request({ verb: 'timeReset', yes: true }),
  'the check of a dated price': request({ verb: 'policyCheck', text: dated }),
  'the check of a large policy': request({ verb: 'policyCheck', text: lengthened(noPolicy) }),
  'a large policy': request({ verb: 'policyApply', text: lengthened(noPolicy) }),
  'a dated price': request({ verb: 'policyApply', text: dated }),
};

it('each new feature waits while an upgrade is held, and then works without a restart', { tags: 'slow' }, async () => {
  const site = await heldSite();
  const { cluster, holder, leader, ledger } = site;
  const expectAll = async (phase: 'held' | 'final'): Promise<void> => {
    for (const [name, feature] of Object.entries(features))
      expect.soft(await feature.use(site), `${phase}: ${name}`).toEqual(feature[phase]);
  };
  await expectAll('held');
  expect([ledger.summary().ledgerVersion, leader.holdsUpgrade]).toEqual([previous, false]);
  const grants = [...ledger.grants()];

  holder.holdsUpgrade = false;
  await cluster.run(10_000);
  await expectAll('final');
  expect(grants.map(({ id }) => ledger.grant(id))).toEqual(grants);
});
