import { cp, mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { decodeCommand } from '@lic/core/internal/ledger';
import { dayMs } from '@lic/runtime/internal/durations';
import { ledgerChunksIn } from '@lic/server/src/backup/backup-file.ts';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import {
  applyAll,
  commandsIn,
  type HalfPolicy,
  largePolicy,
  ledgerOf,
  type Moment,
  type WholeLedger,
} from './incidents.ts';
import { fileBorrowStore } from './library.ts';
import { packLogs } from './packed-logs.ts';
import { today } from './releases.ts';
import { clientOf } from './seats.ts';

const features = [
  { name: 'compare', version: '12.0', count: 4, borrow: { longestSeconds: 604_800, countMax: 1 } },
  { name: 'render', version: '1.0', count: 100, metered: 'year' },
];

/** Runs a command that must succeed. */
async function run(...args: readonly string[]): Promise<void> {
  const { code, stdout, stderr } = await runLic(args);
  if (code !== 0) throw new Error(`lic ${args.join(' ')}: ${stdout}${stderr}`);
}

/** Writes the log and the backups of a triad with an eventful history into `directory`, as `samples/README.md` lists them. */
export async function writeIncidents(directory: string): Promise<void> {
  await mkdir(directory);
  await using scratch = await TemporaryDirectory.make();
  const setClocks = async (aheadMs: number): Promise<void> => {
    await writeFile(scratch.at('shift.new'), String(aheadMs));
    await rename(scratch.at('shift.new'), scratch.at('shift'));
  };
  await setClocks(0);
  const node = [process.execPath, '--import', new URL('../shifted-clock.mjs', import.meta.url).href];
  await using triad = await TriadUnderTest.startServers({
    features,
    settings: { failback: 'sticky', lease: '30s', usage: { keepDays: 36_500 } },
    commandOf: () => ['env', `CLOCK_SHIFT_FILE=${scratch.at('shift')}`, ...node, today.lic],
  });
  const configOf = (server: string): string => join(triad.triadPath, server, 'config.yaml');
  const ask = (...args: readonly string[]): Promise<void> => run(...args, '--dir', triad.triadPath);
  const insist = (...args: readonly string[]) => until(`lic ${args.join(' ')}`, () => ask(...args).then(() => true));
  const backUp = (path: string, holds: (ledger: WholeLedger) => boolean, ...options: readonly string[]) =>
    until(path, () => ask('backup', path, ...options).then(async () => holds(await ledgerOf(ledgerChunksIn(path)))));
  const pathOf = (moment: Moment): string => join(directory, `${moment}.backup`);
  const setLease = async (server: string, lease: string): Promise<void> => {
    const config = JSON.parse(await readFile(configOf(server), 'utf8'));
    await writeFile(configOf(server), JSON.stringify({ ...config, lease }));
  };

  {
    await using ann = clientOf(today, triad, 'tcp', 'ann');
    const seat = await ann.checkout('compare');
    for (const server of serverNames) await setLease(server, '20s');
    for (const server of serverNames) process.kill(triad.pidOf(server), 'SIGHUP');
    await backUp(pathOf('changed-lease'), (ledger) => ledger.earlierSettings() !== undefined);
    await seat.checkin();
    // The leader retires the earlier lease once it has led for as long.
    await backUp(scratch.at('retired.backup'), (ledger) => ledger.earlierSettings() === undefined);

    await ann.borrow('compare', { store: fileBorrowStore(scratch.at('compare.borrow')), for: 7 * dayMs });
    // The paused followers keep the request from an answer until the product has given up.
    const leader = await triad.healthyLeader();
    const followers = [1, 2, 3].filter((rank) => rank !== leader);
    for (const rank of followers) triad.pauseServer(rank);
    await ann.consume('render', { count: 3, project: 'bridge', signal: AbortSignal.timeout(500) }).catch(() => {});
    for (const rank of followers) triad.resumeServer(rank);
    await ann.consume('render', { count: 5 });

    await setClocks(800 * dayMs);
    await insist('time', 'accept');
    await triad.until('the wrong year', ({ licenseTime }) => Date.parse(licenseTime ?? '') > Date.now() + dayMs);
    await ann.consume('render', { count: 7 });
    await ask('backup', pathOf('wrong-time'));
    await setClocks(0);
    await insist('time', 'reset', '--yes');
    await backUp(pathOf('time-reset'), (ledger) => ledger.summary().timeSteps.resets > 0);
  }

  await writeFile(scratch.at('policy.yaml'), largePolicy);
  await ask('policy', 'apply', scratch.at('policy.yaml'));
  // An export makes the servers sign the usage record.
  await ask('report', 'export');
  await triad.agreed();
  await triad.cutPower();
  for (const server of serverNames) await run('backup', pathOf('stopped'), '--stopped', '-c', configOf(server));

  triad.startServer('secondary-2');
  await insist('recover', 'secondary-2', '--yes');
  for (const server of ['primary', 'secondary-1']) {
    // The other instance may have activated a file's longer lease, so the wait after the yielding covers it.
    await setLease(server, '10m');
    triad.startServer(server);
  }
  const pair = ['--servers', triad.addresses('tcp').slice(0, 2).join()];
  await backUp(pathOf('yielding'), (ledger) => ledger.summary().isYielding, ...pair);
  await triad.stopServer('secondary-2', 'SIGKILL');
  await insist('recover', '--other-gone', '--yes');
  await backUp(
    pathOf('other-gone'),
    (ledger) => !ledger.summary().isYielding && ledger.openingTimes(0).othersInMs > 600_000,
  );
  await triad.cutPower();

  await writeHalfPolicy(join(triad.dataOf('primary'), 'log'), join(directory, 'half-policy.json'));
  // A spare segment has only zeros.
  await cp(triad.dataOf('primary'), join(directory, 'data'), {
    recursive: true,
    filter: (path) => !path.endsWith('.tmp'),
  });
  await writeFile(join(directory, 'vendor.pub'), triad.vendorKey);
  await packLogs(directory);
}

/** A server takes a snapshot between the parts of a policy only by chance, so this replays its log up to there. */
async function writeHalfPolicy(log: string, path: string): Promise<void> {
  const commands = await commandsIn(log);
  const secondPart = commands.findIndex(({ data }) => decodeCommand(data).kind === 'policyPart') + 1;
  const ledger = await ledgerOf();
  await applyAll(ledger, commands.slice(0, secondPart + 1));
  const chunks: string[] = [];
  for await (const chunk of ledger.snapshot()) chunks.push(Buffer.from(chunk).toString('base64'));
  await writeFile(path, JSON.stringify({ index: commands[secondPart]!.index, chunks } satisfies HalfPolicy));
}
