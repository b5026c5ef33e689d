import type { ServerInspection } from '@lic/server-app';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it, vi } from 'vitest';
import { warmUpAsStandby } from './warm-up.ts';

function started(state: ServerInspection['state'], electionTimeoutMinMs = 500) {
  const world = createVirtualWorld({ seed: 1 });
  const inspection = { state };
  const rehearse = vi.fn((_isWanted: () => boolean) => Promise.reject(new Error('a rehearsal may fail')));
  warmUpAsStandby({
    server: { inspect: () => inspection as ServerInspection },
    runtime: world.runtime('server'),
    timing: { roundMs: 100, electionTimeoutMinMs, electionTimeoutMaxMs: 2 * electionTimeoutMinMs },
    rehearse,
  });
  return { world, inspection, rehearse };
}

it('a standby rehearses once, some seconds after its start, and only while it stays a standby', async () => {
  const { world, inspection, rehearse } = started('standby');
  await world.run({ forMs: 4_000 });
  expect(rehearse).not.toHaveBeenCalled();
  await world.run({ forMs: 60_000 });
  expect(rehearse).toHaveBeenCalledOnce();
  const isWanted = rehearse.mock.calls[0]?.[0];
  expect(isWanted?.()).toBe(true);
  inspection.state = 'candidate';
  expect(isWanted?.()).toBe(false);
});

it('a server that is still forming rehearses once it is a standby', async () => {
  const { world, inspection, rehearse } = started('forming', 3_000);
  await world.run({ forMs: 60_000 });
  expect(rehearse).not.toHaveBeenCalled();
  inspection.state = 'standby';
  await world.run({ forMs: 60_000 });
  expect(rehearse).toHaveBeenCalledOnce();
});

it.each([
  ['a leader', 'in-control', 500],
  ['a standby with long election timeouts', 'standby', 3_001],
] as const)('%s does not rehearse', async (_, state, electionTimeoutMinMs) => {
  const { world, rehearse } = started(state, electionTimeoutMinMs);
  await world.run({ forMs: 60_000 });
  expect(rehearse).not.toHaveBeenCalled();
});
