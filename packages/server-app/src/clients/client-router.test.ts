import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import type { ClientLink } from './client-link.ts';
import { ClientRouter, type ClientRouterParts } from './client-router.ts';

it('sends a report that many have waited for to one of them in each turn, and addresses take turns', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('server');
  const reports = { reportText: async () => '{}' };
  const router = new ClientRouter({ runtime, reports } as unknown as ClientRouterParts);
  const events: string[] = [];
  const sendTo = (address: string): void => {
    events.push(address);
    runtime.setTimer(0, () => events.push('other work'));
  };
  for (const address of ['flood', 'flood', 'flood', 'flood', 'desk']) {
    const link = { address, sendText: () => sendTo(address) } as unknown as ClientLink;
    void router.receive(link, { t: 'status', id: 1 });
  }
  await world.run({ forMs: 10 });
  expect(events).toEqual(['flood', 'flood', 'desk', 'flood', 'flood'].flatMap((address) => [address, 'other work']));
});
