import { it } from 'vitest';
import { type Scheme, TriadUnderTest } from '../triad-under-test.ts';
import { administer } from './administration.ts';
import { describeEachRelease } from './each-release.ts';
import { today, type Version } from './releases.ts';
import { features, useSeats } from './seats.ts';

const play = async (client: Version, servers: Version, scheme: Scheme): Promise<void> => {
  await using triad = await TriadUnderTest.start(features, ['failback=sticky'], scheme, {}, servers.lic);
  await useSeats(client, triad, scheme);
  await administer(client, triad);
};

/** A long run uses both schemes. */
const over = (scheme: Scheme): readonly Scheme[] => (process.env.LIC_LONG === '1' ? ['tcp', 'tls'] : [scheme]);

describeEachRelease((released) => {
  it.each(over('tls'))("as client and command, with today's servers over %s", { timeout: 120_000 }, (scheme) =>
    play(released(), today, scheme),
  );
  it.each(over('tcp'))("as servers, with today's client and command over %s", { timeout: 120_000 }, (scheme) =>
    play(today, released(), scheme),
  );
});
