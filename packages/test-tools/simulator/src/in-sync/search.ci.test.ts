import { expect, it } from 'vitest';
import { playInSync } from './play.ts';
import type { Scenario } from './scenario.ts';

const servers = ['primary', 'secondary-1', 'secondary-2'];
const paths = servers.flatMap((from) => servers.filter((to) => to !== from).map((to) => ({ from, to })));
const usual: Scenario = { seed: 1, profile: 'wan', conditions: [], isBusy: true, victim: 'leader', loss: 'power cut' };

it.each<[string, string, Partial<Scenario>]>([
  [
    'all bounds at once',
    'In sync, within the bounds',
    {
      conditions: [
        { kind: 'slowSyncs', servers, syncMs: 500 },
        { kind: 'longRoundTrips', servers, roundTripMs: 200 },
        { kind: 'pauses', servers, pauseMs: 250, runMs: 3_000 },
      ],
    },
  ],
  ['links that die silently', 'In sync, within the bounds', { conditions: [{ kind: 'deadLinks', paths }] }],
  [
    'syncs of 3 s',
    'not in sync, with DISK_SLOW',
    { conditions: [{ kind: 'slowSyncs', servers: ['secondary-2'], syncMs: 3_000 }] },
  ],
  [
    'round trips of 800 ms',
    'not in sync, with LINK_SLOW',
    { conditions: [{ kind: 'longRoundTrips', servers: ['secondary-2'], roundTripMs: 800 }] },
  ],
  [
    'slow disks and long pauses',
    'not in sync, with SERVER_PAUSING',
    {
      conditions: [
        { kind: 'slowSyncs', servers, syncMs: 500 },
        { kind: 'pauses', servers: servers.slice(1), pauseMs: 1_500, runMs: 1_000 },
      ],
    },
  ],
])('under %s, the triad is %s', async (_, branch, changes) => {
  const { violation, rarePaths, trace } = await playInSync({ ...usual, ...changes }, 40);
  expect(violation, trace.join('\n')).toBeUndefined();
  expect(Object.keys(rarePaths)).toContain(branch);
});

it('a scenario gives the same run twice', async () => {
  expect(await playInSync(usual)).toEqual(await playInSync(usual));
});
