import { type Notice, notice } from '@lic/protocol';
import { type NextStep, noticeAt } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { firstOfEach, readWording, stepText } from './read-advice.ts';

const lost = (advice: string): Notice => noticeAt('birch', notice('SERVER_LOST', '', { advice }));

it.each<[Notice, string[]]>([
  [lost('Start the server; it catches up automatically.'), ['start birch']],
  [lost("Check that the server's machine is up, and that the network and the firewall allow…"), ['start birch']],
  [
    lost('Start the old servers one at a time. Once birch is running, run `lic repair birch --join cedar` on it.'),
    ['start birch'],
  ],
  [
    lost(
      'To keep the data of cedar, run `lic repair ash --join cedar` on ash, and then `lic repair birch --join cedar` on birch. ' +
        'To keep the data of ash and birch, run `lic repair cedar --join ash` on cedar.',
    ),
    ['rejoin ash cedar', 'rejoin cedar ash'],
  ],
  [noticeAt('ash', notice('LINK_DOWN', '', { about: 'cedar' })), ['reconnect ash cedar']],
  [lost("Check that server's log."), []],
])('reads the wording of release 1.0.0: %#', (one, steps) => {
  expect(readWording(one).map(stepText)).toEqual(steps);
});

it('takes a common step before any alternative, and otherwise the first step of each', () => {
  const step = (server: string, keeps?: string[]): NextStep => ({
    action: 'start',
    server,
    why: 'unreachable',
    text: '',
    ...(keeps && { keeps }),
  });
  const alternatives = [step('ash', ['cedar']), step('birch', ['cedar']), step('cedar', ['ash', 'birch'])];
  expect(firstOfEach(alternatives).map(stepText)).toEqual(['start ash', 'start cedar']);
  expect(firstOfEach([step('birch'), ...alternatives]).map(stepText)).toEqual(['start birch']);
});
