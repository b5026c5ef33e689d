import { lic } from '@lic/server/src/testing/printed.ts';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { describeLastWithEarlierLedger } from '../released/each-release.ts';
import { today } from '../released/releases.ts';
import { restartAs, setHold } from '../released/rolling-upgrade.ts';
import { features } from '../released/seats.ts';
import { follow, type Terminal } from './follow.ts';

describeLastWithEarlierLedger((released) => {
  it('an upgrade that one server holds is in sync, and a reread makes it final', { timeout: 120_000 }, async () => {
    await using triad = await TriadUnderTest.start(features, ['failback=sticky'], 'tcp', {}, released().lic);
    const terminal: Terminal = {
      lic: (...args) => lic(...args, ...(args[0] === 'serve' ? [] : ['--dir', triad.triadPath])),
      until,
    };
    const oldLeader = await triad.healthyLeader();
    const [holder = 0, other = 0] = [1, 2, 3].filter((rank) => rank !== oldLeader);
    await restartAs(triad, holder, today, { isHeld: true });
    for (const rank of [other, oldLeader]) await restartAs(triad, rank, today);

    const { name = '', config = '' } = triad.servers[holder - 1] ?? {};
    const held = await terminal.lic('status');
    expect(held).toMatchObject({ code: 0, stdout: expect.stringMatching(/^In sync/) });
    expect(held.stdout).toContain(`The upgrade is held by ${name}. The oldest release to roll back to is 0.9.0.`);
    await follow(terminal, 'UPGRADE_HELD', {
      'lic serve --reread -c CONFIG': {
        before: () => setHold(triad, holder, false),
        values: { CONFIG: config },
        shows: /^The server reloaded its configuration\.\n$/,
      },
    });
    await triad.until('the upgrade is final', ({ oldestRelease }) => oldestRelease === '1.0.0');
    expect((await terminal.lic('status')).stdout).not.toContain('roll back');
  });
});
