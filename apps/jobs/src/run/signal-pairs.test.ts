import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { pairingMs, SignalPairs } from './signal-pairs.ts';

function pairsWith(flush: () => Promise<void> = async () => {}) {
  const world = createVirtualWorld({ seed: 1 });
  const pairs = new SignalPairs(world.runtime('run'), flush);
  const addressees: string[] = [];
  const receive = (...received: Parameters<SignalPairs['addresseeOf']>): void => {
    const at = addressees.push('undecided') - 1;
    void pairs.addresseeOf(...received).then((addressee) => (addressees[at] = addressee));
  };
  return { addressees, receive, wait: () => world.run({ forMs: 2 * pairingMs }) };
}

it('takes a signal that both processes receive for one to the group, and pairs each only once', async () => {
  const { addressees, receive, wait } = pairsWith();
  receive('SIGUSR1', 'parent');
  receive('SIGTERM', 'proxy');
  receive('SIGTERM', 'parent');
  receive('SIGTERM', 'parent');
  receive('SIGTERM', 'parent');
  await wait();
  expect(addressees).toEqual(['process', 'group', 'group', 'process', 'process']);
});

it('does not pair signals that are far apart', async () => {
  const { addressees, receive, wait } = pairsWith();
  receive('SIGTERM', 'proxy');
  await wait();
  receive('SIGTERM', 'parent');
  await wait();
  expect(addressees).toEqual(['process', 'process']);
});

it('waits for a parent that is slow to report', async () => {
  const { addressees, receive, wait } = pairsWith(() => new Promise(() => {}));
  receive('SIGTERM', 'proxy');
  await wait();
  receive('SIGTERM', 'parent');
  await wait();
  expect(addressees).toEqual(['group', 'group']);
});
