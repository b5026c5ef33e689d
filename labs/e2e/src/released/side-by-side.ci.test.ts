import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ledgerVersions } from '@lic/core/internal/ledger';
import { previousRelease } from '@lic/support/releases';
import { runLic } from '@lic/support/run-lic';
import { type Scheme, TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { administer } from './administration.ts';
import { describePreviousRelease } from './previous-release.ts';
import { today, type Version } from './releases.ts';
import { features, useSeats } from './seats.ts';

const play = async (client: Version, servers: Version, scheme: Scheme): Promise<void> => {
  await using triad = await TriadUnderTest.start(features, ['failback=sticky'], scheme, {}, servers.lic);
  await useSeats(client, triad, scheme);
  await administer(client, triad);
  const masked = await runLic(['report', 'export', '--mask', '--dir', triad.triadPath], {}, '', client.lic);
  const drain = masked.stdout.split('\n').find((line) => line.includes('"verb":"drain"'));
  expect(drain, 'a masked action has nothing of its request').not.toMatch('primary');
  const file = join(triad.directory, 'triad.backup');
  const backup = await runLic(['backup', file, '--dir', triad.triadPath], {}, '', client.lic);
  // A backup has the whole ledger, so a command that can't read the active version must say so.
  if (servers === today && previousRelease.ledgerVersion < ledgerVersions.current) {
    expect(backup).toMatchObject({ code: 1, stderr: expect.stringContaining('Upgrade lic on that machine') });
    expect(existsSync(file)).toBe(false);
    return;
  }
  expect(backup).toMatchObject({ code: 0 });
  expect(await runLic(['restore', file, '--check'])).toMatchObject({ code: 0 });
};

describePreviousRelease((released) => {
  // CI plays each direction over one scheme, and the long run adds the other.
  it("as client and command, with today's servers over tls", () => play(released(), today, 'tls'));
  it("as servers, with today's client and command over tcp", () => play(today, released(), 'tcp'));
  it("as client and command, with today's servers over tcp", { tags: 'long' }, () => play(released(), today, 'tcp'));
  it("as servers, with today's client and command over tls", { tags: 'long' }, () => play(today, released(), 'tls'));

  it("as a lone server, answers today's command without a quorum and while forming", { tags: 'long' }, async () => {
    await using triad = await TriadUnderTest.start(features, [], 'tcp', {}, released().lic);
    const status = () => runLic(['status', '--dir', triad.triadPath]);
    const untilHeadline = (start: string) => until(start, async () => (await status()).stdout.startsWith(start));
    for (const rank of [2, 3]) await triad.stopServer(rank, 'SIGKILL');
    await untilHeadline('No quorum');

    await triad.stopServer(1);
    await rm(triad.dataOf('primary'), { recursive: true });
    triad.startServer(1, [], ['--new']);
    await untilHeadline('Forming');
    expect(await status()).toMatchObject({ stdout: expect.stringContaining('secondary-1'), stderr: '' });
  });
});
