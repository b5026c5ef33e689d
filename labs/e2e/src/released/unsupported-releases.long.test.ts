// Programs before the previous release get a clear refusal, and their data still opens. No other test builds them.
import { join } from 'node:path';
import { hourMs } from '@lic/runtime/internal/durations';
import { previousRelease, releases } from '@lic/support/releases';
import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { outputOf } from './command-output.ts';
import { describeRelease } from './previous-release.ts';
import { today, type Version } from './releases.ts';
import { clientOf, features } from './seats.ts';

const timeout = 180_000;

/** The oldest release, and the one that is most like a supported one. */
const unsupported = releases.filter((_, at) => at === 0 || releases[at + 1] === previousRelease);

/** The part of a status that the `lic` of every release prints alike. */
interface Status {
  readonly quorum: boolean;
  readonly degraded: boolean;
  readonly servers: readonly { readonly state: string; readonly drained?: boolean }[];
}

/** Waits until the `lic` of a version prints a status that satisfies `holds`. */
function untilStatus({ lic }: Version, triad: TriadUnderTest, holds: (status: Status) => boolean): Promise<Status> {
  return until('the status', async () => {
    const { stdout } = await runLic(['status', '--json', '--dir', triad.triadPath], {}, '', lic);
    const status = JSON.parse(stdout) as Status;
    return holds(status) && status;
  });
}

async function expectCommandsRefused(triad: TriadUnderTest): Promise<void> {
  const backup = join(triad.directory, 'backup.gz');
  for (const args of [['status'], ['status', '--lmstat'], ['drain', 'primary'], ['report'], ['backup', backup]]) {
    const outcome = await runLic([...args, '--dir', triad.triadPath]);
    expect(outcome, `lic ${args.join(' ')}`).toEqual({
      code: 1,
      stdout: '',
      stderr: expect.stringMatching(/requires 1\.1\.0 or later.* stop all servers .*SERVER_TOO_OLD/s),
    });
  }
}

/** Stops these servers, and then starts today's on their data. */
async function upgrade(triad: TriadUnderTest, ranks: readonly number[]): Promise<void> {
  for (const rank of ranks) await triad.stopServer(rank);
  triad.lic = today.lic;
  for (const rank of ranks) triad.startServer(rank);
}

for (const release of unsupported)
  describeRelease(release, (released) => {
    const start = () => TriadUnderTest.start(features, ['failback=sticky'], 'tcp', {}, released().lic);

    it("is refused by today's command, until all servers restart as today's on their data", { timeout }, async () => {
      await using triad = await start();
      await using oldProduct = clientOf(released(), triad, 'tcp', 'ann');
      const seat = await oldProduct.checkout('merge');
      const file = join(triad.directory, 'laptop', 'compare.borrow');
      await oldProduct.borrow('compare', { store: released().library.fileBorrowStore(file), for: hourMs });
      await expectCommandsRefused(triad);
      const { servers } = await untilStatus(released(), triad, ({ degraded }) => !degraded);
      expect(servers.map(({ drained }) => drained)).toEqual([false, false, false]);

      for (const rank of [2, 3]) await triad.stopServer(rank, 'SIGKILL');
      await untilStatus(released(), triad, ({ servers: [survivor] }) => survivor?.state === 'isolated');
      await expectCommandsRefused(triad);

      await upgrade(triad, [1, 2, 3]);
      await triad.healthyLeader();
      const { grants, pools } = await triad.agreed();
      expect(grants).toContainEqual(expect.objectContaining({ id: seat.id }));
      expect(pools).toMatchObject([
        { feature: 'compare', borrowed: 1 },
        { feature: 'merge', inUse: 1 },
      ]);
      await using product = clientOf(today, triad, 'tcp', 'ann');
      await product.returnBorrow(today.library.fileBorrowStore(file));
      expect(await product.checkout('compare', { count: 5 })).toMatchObject({ holds: true });
      const verified = await outputOf(today, ['report', 'verify', '--json', '--dir', triad.triadPath]);
      expect(JSON.parse(verified)).toMatchObject({ holds: true, first: { record: 1 } });
    });

    it("is refused by today's servers in a rolling upgrade, which grants no seat twice", { timeout }, async () => {
      await using triad = await start();

      // The two old servers keep the quorum, and grant a seat that the new one does not learn of.
      await upgrade(triad, [3]);
      const refusal = await until('the refusal', () =>
        triad.logOf('secondary-2').find((line) => line.includes('PEER_TOO_OLD')),
      );
      expect(refusal).toMatch(/runs a release of lic before 1\.1\.0.* stop all servers/);
      await using oldProduct = clientOf(released(), triad, 'tcp', 'ann');
      const seat = await oldProduct.checkout('merge');
      const newServer = ['--servers', triad.addresses('tcp', 3).join(), '--vendor-key', triad.vendorKey];
      const shown = await until("the new server's notice", async () => {
        const status = await runLic(['status', ...newServer]);
        return status.stdout.includes('(PEER_TOO_OLD)') && status;
      });
      expect(shown).toMatchObject({ code: 1, stdout: expect.stringMatching(/^No quorum/) });

      // The quorum passes to the two new servers.
      await upgrade(triad, [2]);
      const { servers } = await untilStatus(today, triad, ({ quorum }) => quorum);
      expect(servers[0]).toMatchObject({ state: 'unreachable' });
      await using product = clientOf(today, triad, 'tcp', 'ben');
      await expect(product.checkout('merge')).rejects.toMatchObject({ code: 'NO_SEATS' });

      await upgrade(triad, [1]);
      await triad.healthyLeader();
      const { grants, noticeDetails } = await triad.agreed();
      expect(grants).toMatchObject([{ id: seat.id }]);
      expect(noticeDetails.map(({ code }) => code)).not.toContain('PEER_TOO_OLD');
    });
  });
