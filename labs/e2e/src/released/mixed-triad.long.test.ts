import { serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { expect, it } from 'vitest';
import { describePreviousRelease } from './previous-release.ts';

describePreviousRelease((released) => {
  it.for([
    { profile: 'lan', older: ['secondary-1'] },
    { profile: 'wan', older: ['primary', 'secondary-2'] },
  ])('with $profile and its servers on $older, any leader may freeze', async ({ profile, older }) => {
    await using triad = await TriadUnderTest.startServers({
      features: [{ name: 'compare', version: '12.0', count: 10 }],
      scheme: 'tls',
      settings: { profile, failback: 'sticky' },
      commandOf: (name) => (older.includes(name) ? [process.execPath, released().lic] : undefined),
    });
    await using holder = triad.run('desktop', 'checkout', 'compare', '--json');
    await holder.line('"granted":true');
    // Today's servers have probed the older ones, and neither side minds.
    expect((await triad.status()).noticeDetails).toEqual([]);

    for (const [at, name] of serverNames.entries()) {
      const rank = at + 1;
      await triad.run('desktop', 'transfer', name).ended();
      await triad.until(`${name} leads`, ({ inControl, degraded }) => inControl === rank && !degraded);
      triad.pauseServer(rank);
      await using newcomer = triad.run('desktop', 'checkout', 'compare', '--json');
      expect(JSON.parse(await newcomer.line('"granted"'))).toMatchObject({ granted: true });
      triad.resumeServer(rank);
      await triad.healthyLeader();
    }
    expect(holder.lines.join()).not.toMatch(/lost|ended/);
    expect((await triad.status()).noticeDetails.map(({ code }) => code)).not.toContain('LINK_REFUSED');
  });
});
