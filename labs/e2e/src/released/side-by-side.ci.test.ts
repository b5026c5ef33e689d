import { join } from 'node:path';
import { firstBackupVersion } from '@lic/core/internal';
import { runLic } from '@lic/support/run-lic';
import { type Scheme, TriadUnderTest } from '@lic/support/triad-under-test';
import { expect, it } from 'vitest';
import { administer } from './administration.ts';
import { describeEachRelease } from './each-release.ts';
import { type Release, releases, today, type Version } from './releases.ts';
import { features, useSeats } from './seats.ts';

const play = async (client: Version, servers: Version, scheme: Scheme, release: Release): Promise<void> => {
  await using triad = await TriadUnderTest.start(features, ['failback=sticky'], scheme, {}, servers.lic);
  await useSeats(client, triad, scheme);
  await administer(client, triad);
  if (release.ledgerVersion < firstBackupVersion) return;
  const masked = await runLic(['report', 'export', '--mask', '--dir', triad.triadPath], {}, '', client.lic);
  const drain = masked.stdout.split('\n').find((line) => line.includes('"verb":"drain"'));
  expect(drain, 'a masked action has nothing of its request').not.toMatch('primary');
  const file = join(triad.directory, 'triad.backup');
  expect(await runLic(['backup', file, '--dir', triad.triadPath], {}, '', client.lic)).toMatchObject({ code: 0 });
  expect(await runLic(['restore', file, '--check'])).toMatchObject({ code: 0 });
};

describeEachRelease((released, release) => {
  // The schemes alternate from release to release, so each direction is played over both.
  const [one, other] = releases.indexOf(release) % 2 === 0 ? (['tls', 'tcp'] as const) : (['tcp', 'tls'] as const);
  const tags = release === releases.at(-1) ? [] : ['long'];
  it(`as client and command, with today's servers over ${one}`, { tags }, () => play(released(), today, one, release));
  it(`as servers, with today's client and command over ${other}`, { tags }, () =>
    play(today, released(), other, release),
  );
});
