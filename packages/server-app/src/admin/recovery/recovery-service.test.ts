import { silentLogger } from '@lic/interfaces';
import { expect, it, vi } from 'vitest';
import { RecoveryService, type RecoveryServiceParts } from './recovery-service.ts';

const servers = ['ash', 'birch', 'cedar'].map((name, at) => ({ id: name, name, rank: at + 1, addresses: [] }));

/** The service of the server `ash`. */
function startService() {
  const handlers = new Map<string, (params: unknown, from: string) => Promise<unknown>>();
  const rejoin = vi.fn();
  const parts = {
    self: 'ash',
    logger: silentLogger,
    roster: { servers, nameOf: (id: string) => id },
    calls: { handle: handlers.set.bind(handlers) },
    verbs: { rejoin },
    departures: { leave: (run: () => unknown) => run() },
  };
  return { service: new RecoveryService(parts as unknown as RecoveryServiceParts), handlers, rejoin };
}

it('does not let a peer make this server give up its data', async () => {
  const { handlers, rejoin } = startService();
  const answer = handlers.get('life.run')?.({ verb: 'rejoin', join: 'cedar' }, 'cedar');
  await expect(answer).rejects.toMatchObject({ code: 'ADMIN_FAILED' });
  expect(rejoin).not.toHaveBeenCalled();
});

it('rejoins unless the request names another server', async () => {
  const { service, rejoin } = startService();
  const ask = (named: { server?: string }) => service.rejoin({ verb: 'rejoin', join: 'cedar', ...named }, vi.fn());
  await expect(ask({ server: 'birch' })).rejects.toMatchObject({ details: { reason: 'NOT_THIS_SERVER' } });
  expect(rejoin).not.toHaveBeenCalled();
  await ask({ server: 'ash' });
  await ask({});
  expect(rejoin).toHaveBeenCalledTimes(2);
});
