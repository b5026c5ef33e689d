import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runLic } from '../run-lic.ts';
import { TriadUnderTest } from '../triad-under-test.ts';
import { until } from '../waiting.ts';
import { packLogs } from './packed-logs.ts';
import type { Version } from './releases.ts';

const dayMs = 86_400_000;
/** Servers sign the usage record ten minutes after its first record. */
const signedMsMax = 720_000;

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
  { name: 'starter', version: '1.0', count: 2, package: [{ name: 'plot', version: '1.0', seats: 2 }] },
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
];

const policy = `policy: 1
groups:
  design: [ann, ben]
features:
  compare:
    reserve:
      - { group: design, count: 1 }
    max:
      - { user: '*', count: 3 }
    borrow: { longest: 365d, countMax: 1, keep: 0 }
  merge:
    exclude:
      - { address: 10.9.0.0/16 }
    priority:
      - { user: ben, level: 5 }
`;

/**
 * Writes a version's stored data into `folder`: `triad` as left by `lic triad --tls` and a power cut, a client's
 * `compare.borrow`, and its last `lic status` in `status.json`. Takes ten minutes.
 */
export async function writeSample({ lic, library }: Version, folder: string): Promise<void> {
  await using triad = await TriadUnderTest.start(features, settings, 'tls', {}, lic);
  const ask = async (...args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await runLic([...args, '--json', '--dir', triad.triadPath], {}, '', lic);
    if (code !== 0) throw new Error(`lic ${args.join(' ')}: ${stdout}${stderr}`);
    return stdout;
  };
  const { createClient, tcp, fileBorrowStore } = library;
  const clientOf = (user: string) =>
    createClient({
      servers: triad.addresses('tls'),
      transports: [tcp()],
      vendorKey: triad.vendorKey,
      identity: { user, host: 'desk' },
    });
  await using ann = clientOf('ann');
  await using ben = clientOf('ben');
  const policyPath = join(triad.directory, 'policy.yaml');
  await writeFile(policyPath, policy);
  await ask('policy', 'apply', policyPath);
  for (const feature of ['compare', 'cad', 'view', 'mesh', 'plot']) {
    await ann.checkout(feature);
    await ben.checkout(feature);
  }
  await ann.consume('render', { count: 5 });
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
  await ann.borrow('compare', { store: fileBorrowStore(join(folder, 'compare.borrow')), for: 365 * dayMs });
  await ask('drain', 'secondary-2');
  const isSigned = async () => ((await ask('report', 'verify')).includes('"signed":{') ? true : undefined);
  await until('the signature of the usage record', isSigned, signedMsMax);

  await triad.agreed();
  await writeFile(join(folder, 'status.json'), await ask('status'));
  await triad.cutPower();
  giveUp.abort();
  await waiting;
  // Servers never read their own logs, so the sample has none.
  const filter = (path: string): boolean => !path.endsWith('.log');
  await cp(triad.triadPath, join(folder, 'triad'), { recursive: true, filter });
  await packLogs(folder);
}
