import { LedgerFixture } from '@lic/core/internal/testing';
import { LicError, silentLogger } from '@lic/interfaces';
import type { NextStep } from '@lic/protocol/internal';
import { oneInstance, type TriadSituation } from '@lic/protocol/internal';
import { describe, expect, it, vi } from 'vitest';
import type { LinkFailure } from '../../cluster/peers/link-failure.ts';
import type { PeerCalls } from '../../cluster/peers/peer-calls.ts';
import { Departures } from '../../cluster/replica/departures.ts';
import { checkResync } from './recovery-checks.ts';
import { cedar, partsOfAsh } from './recovery-parts.test.fixture.ts';
import { RecoveryService } from './recovery-service.ts';
import type { RecoveryVerbs } from './recovery-verbs.ts';

/** The service of the server `ash`, whose license names these servers. Its repair needs a resync. */
function startService(names = ['ash', 'birch', 'cedar'], failure?: LinkFailure) {
  const ash = partsOfAsh();
  const servers = names.map((name, at) => ({ id: name, name, rank: at + 1, addresses: [] }));
  const handlers = new Map<string, Parameters<PeerCalls['handle']>[1]>();
  const calls: PeerCalls = { ...ash.calls, handle: (method, handler) => void handlers.set(method, handler) };
  const rejoin = vi.fn<RecoveryVerbs['rejoin']>();
  const repair = vi.fn<RecoveryVerbs['repair']>(async ({ name, others, stepsAfterRepair }) => {
    const nextSteps = await stepsAfterRepair();
    checkResync(name, await others());
    return { message: '', result: { nextSteps } };
  });
  const recover = vi.fn<RecoveryVerbs['recover']>();
  const situation = vi.fn<() => Promise<TriadSituation | undefined>>();
  const service = new RecoveryService({
    ...ash,
    calls,
    peers: { ...ash.peers, failureOf: () => failure },
    options: {},
    ledger: new LedgerFixture([{ name: 'cad', count: 1 }]).ledger,
    logger: silentLogger,
    roster: { ...ash.roster, servers },
    verbs: { rejoin, repair, recover, form: vi.fn() },
    departures: new Departures({ ...ash, calls, roster: { voters: names } }),
    situation,
    keepProcess: vi.fn(),
  });
  return { service, handlers, rejoin, repair, recover, situation };
}

it('does not let a peer make this server give up its data', async () => {
  const { handlers, rejoin } = startService();
  const answer = handlers.get('life.run')?.({ verb: 'rejoin', join: 'cedar' }, 'cedar');
  await expect(answer).rejects.toMatchObject({ code: 'ADMIN_FAILED' });
  expect(rejoin).not.toHaveBeenCalled();
});

it('does not recover while another server runs a release that is too old', async () => {
  const { service, recover } = startService(['ash', 'birch'], { reason: 'too-old', address: '', detail: '' });
  recover.mockImplementation(async ({ name, others }) => {
    await others();
    return { message: '', result: { server: name } };
  });
  await expect(service.run({ verb: 'recover' })).rejects.toMatchObject({
    code: 'PEER_TOO_OLD',
    message: expect.stringContaining('birch runs a release'),
  });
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

it('counts as leaving after a rejoin, but not after a preview or a refusal', async () => {
  const { service, rejoin, handlers } = startService();
  const ask = (dryRun: boolean) => service.rejoin({ verb: 'rejoin', join: 'cedar', dryRun }, vi.fn());
  const isLeaving = () => handlers.get('rivals.isLeaving')?.(null, 'birch');
  await ask(true);
  rejoin.mockRejectedValueOnce(new Error('Refused.'));
  await expect(ask(false)).rejects.toThrow('Refused.');
  expect(isLeaving()).toBe(false);
  await ask(false);
  expect(isLeaving()).toBe(true);
});

it('waits for the other servers only once to refuse a repair with the next steps', async () => {
  const { service, situation } = startService();
  situation.mockResolvedValue(
    oneInstance([
      { name: 'ash', state: 'learner', trouble: 'LOG_DAMAGED' },
      { name: 'birch', state: 'unreachable' },
      { name: 'cedar', state: 'unreachable' },
    ]),
  );
  await expect(service.run({ verb: 'repair' })).rejects.toThrow(/Start birch.* run `lic recover ash` instead/);
  expect(situation).toHaveBeenCalledOnce();
});

it('refers a single server to `lic recover` if its trouble has no next step', async () => {
  const { service, situation } = startService(['ash']);
  situation.mockResolvedValue(oneInstance([{ name: 'ash', state: 'forming', trouble: 'OTHER' }]));
  await expect(service.run({ verb: 'repair' })).rejects.toThrow(/only copy of the data\. .*`lic recover`/);
});

describe('the steps after a command', () => {
  const damaged = oneInstance([
    { name: 'ash', state: 'learner', trouble: 'LOG_DAMAGED' },
    { name: 'birch', state: 'standby' },
    { name: 'cedar', state: 'in-control' },
  ]);

  it.each([
    ['follow from its outcome', damaged, [{ action: 'wait', server: 'ash', why: 'catchingUp' }]],
    ['are empty on a shared log', undefined, []],
  ])('%s', async (_, now, nextSteps) => {
    const { service, rejoin, repair, situation } = startService();
    situation.mockResolvedValue(now);
    const outcomeOf = async (steps: Promise<NextStep[]>) => ({ message: '', result: { nextSteps: await steps } });
    rejoin.mockImplementation(({ stepsAfter }) =>
      outcomeOf(stepsAfter({ server: cedar, instance: 'new', ledgerVersion: 15 })),
    );
    repair.mockImplementation(({ stepsAfterRepair }) => outcomeOf(stepsAfterRepair()));
    expect(await service.rejoin({ verb: 'rejoin', join: 'cedar' }, vi.fn())).toMatchObject({ result: { nextSteps } });
    expect(await service.run({ verb: 'repair' })).toMatchObject({ result: { nextSteps } });
  });
});

describe('a refusal gets no advice', () => {
  const alone = oneInstance([
    { name: 'ash', state: 'isolated' },
    { name: 'birch', state: 'unreachable' },
  ]);

  it.each([
    ['if it does not depend on the other servers', new LicError('RECOVER_NOT_POSSIBLE', 'No data.'), alone],
    ['if it is an unexpected error', new Error('Failed.'), alone],
    [
      'to recover if a recovery is what was refused',
      new LicError('RECOVER_NOT_NEEDED', 'There is a quorum.', { details: { others: [] } }),
      undefined,
    ],
  ])('%s', async (_, refusal, now) => {
    const { service, recover, situation } = startService();
    situation.mockResolvedValue(now);
    recover.mockRejectedValue(refusal);
    await expect(service.run({ verb: 'recover' })).rejects.toBe(refusal);
  });
});
