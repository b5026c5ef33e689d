import { join } from 'node:path';
import { runLic } from '@lic/support/run-lic';
import { type Scheme, TriadUnderTest } from '@lic/support/triad-under-test';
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
  expect(await runLic(['backup', file, '--dir', triad.triadPath], {}, '', client.lic)).toMatchObject({ code: 0 });
  expect(await runLic(['restore', file, '--check'])).toMatchObject({ code: 0 });
};

describePreviousRelease((released) => {
  // CI plays each direction over one scheme, and the long run adds the other.
  it("as client and command, with today's servers over tls", () => play(released(), today, 'tls'));
  it("as servers, with today's client and command over tcp", () => play(today, released(), 'tcp'));
  it("as client and command, with today's servers over tcp", { tags: 'long' }, () => play(released(), today, 'tcp'));
  it("as servers, with today's client and command over tls", { tags: 'long' }, () => play(today, released(), 'tls'));
});
