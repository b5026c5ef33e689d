import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { ReportSender } from './report-sender.ts';

it('sends a report that many have waited for to one caller per event-loop iteration, round-robin by address', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('server');
  const sender = new ReportSender(runtime, { reportText: async () => '{}' });
  const events: string[] = [];
  const sendTo = (address: string): void => {
    events.push(address);
    runtime.setTimer(0, () => events.push('other work'));
  };
  for (const address of ['flood', 'flood', 'flood', 'flood', 'desk'])
    void sender.send({ limitKey: address, sendText: () => sendTo(address) }, 1, false);
  await world.run({ forMs: 10 });
  expect(events).toEqual(['flood', 'desk', 'flood', 'flood', 'flood'].flatMap((address) => [address, 'other work']));
});
