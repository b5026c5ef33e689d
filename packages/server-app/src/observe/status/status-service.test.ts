import { createLedger } from '@lic/core/internal/ledger';
import { type ConsensusState, silentLogger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import type { Json, PeerCalls } from '../../cluster/peers/peer-calls.ts';
import { RivalSightings } from '../../cluster/peers/rival-sightings.ts';
import { usualFacts } from '../../cluster/replica/server-facts.test.fixture.ts';
import { consensusIn } from '../../cluster/replica/server-status.test.fixture.ts';
import { refuseStaleReport } from '../../hosted/administration.ts';
import { statusLimits } from './status-limits.ts';
import { StatusService, type StatusServiceParts } from './status-service.ts';

const facts = usualFacts('standby');

function status(state: ConsensusState, leader: string): StatusServiceParts['status'] {
  return {
    view: () => ({ state, term: 2, leader, trouble: null }),
    onChange() {},
    consensus: consensusIn(state),
  };
}

/** The reports of server `a`, whose peer `b` answers every call with `answer`. */
function reportsBeside(answer: Json, more: Partial<StatusServiceParts> = {}): StatusService {
  const ids = ['a', 'b'];
  return new StatusService({
    runtime: createVirtualWorld({ seed: 1 }).runtime('a'),
    logger: silentLogger,
    ledger: createLedger({ verifyLicense: () => undefined }),
    peers: {
      self: 'a',
      peers: () => ['b'],
      failureOf: () => undefined,
      isHeard: () => false,
      lastContactMs: () => undefined,
    },
    calls: { handle() {}, call: async () => answer } satisfies PeerCalls,
    clock: { reports: () => [], stampMs: () => 0 },
    timing: { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 },
    status: status('in-control', 'a'),
    facts: async () => ({ ...facts, state: 'in-control' }),
    roster: {
      servers: ids.map((id, index) => ({ id, name: `server-${id}`, rank: index + 1, addresses: [] })),
      voters: ids,
      memberOf: () => undefined,
    },
    logRules: { isLogShared: false },
    sightings: new RivalSightings(createVirtualWorld({ seed: 1 }).runtime('a')),
    control: () => undefined,
    notices: () => [],
    relayed: () => new Map(),
    relayedBy: () => undefined,
    ...more,
  });
}

const states = async (reports: StatusService) => (await reports.report(true)).servers.map(({ state }) => state);

describe('a report with the facts of a peer', () => {
  it('includes them, and ignores extra fields of a newer version', async () => {
    expect(await states(reportsBeside({ ...facts, mood: 'good' }))).toEqual(['in-control', 'standby']);
  });

  it.each<[string, Json]>([
    ['nothing', null],
    ['no object', 'standby'],
    ['no hashes', { ...facts, hashNotes: null }],
    ['a state that is not known here', { ...facts, state: 'asleep' }],
    ['an index that is no number', { ...facts, lastApplied: 'three' }],
  ])('is still produced if a peer answers with %s, and lists it as unreachable', async (_what, answer) => {
    expect(await states(reportsBeside(answer))).toEqual(['in-control', 'unreachable']);
  });
});

it('has the next steps also if the reporting server is being replaced', async () => {
  const failed = { ...facts, trouble: 'The disk has failed.', troubleCause: { code: 'DISK_FAILED' } };
  const servers = [{ id: 'b', name: 'server-b', rank: 1, addresses: [] }];
  const reports = reportsBeside(failed, { roster: { servers, voters: ['a', 'b'], memberOf: () => undefined } });
  expect((await reports.report(true)).nextSteps).toMatchObject([{ command: 'lic repair server-b' }]);
  // A repair of the reporting server must not be taken for one of another server.
  expect((await reports.situation())?.self).not.toBe('server-b');
});

it('is built locally and marked stale if the answer of the leader is unreadable', async () => {
  const reports = reportsBeside({ quorum: 'yes' }, { status: status('standby', 'b') });
  expect(await reports.report(true)).toMatchObject({ stale: true, quorum: false, inControl: null });
});

it('is made by the next leader if the last one has gone silent', async () => {
  const world = createVirtualWorld({ seed: 1 });
  let present = status('standby', 'b');
  let onChange = () => {};
  const reports = reportsBeside(null, {
    runtime: world.runtime('a'),
    calls: {
      handle() {},
      call: (_peer, method) => (method === 'status.report' ? new Promise(() => {}) : Promise.resolve(facts)),
    },
    status: {
      ...present,
      view: () => present.view(),
      onChange(listener) {
        onChange = listener;
      },
    },
  });
  const answers: boolean[] = [];
  void reports.report(true).then(({ stale }) => answers.push(stale));
  await world.run({ forMs: 500 });
  present = status('in-control', 'a');
  onChange();
  await world.run({ forMs: 500 });
  expect(answers).toEqual([false]);
});

it('is refused by a hosted server that can not confirm it, which has no quorum to speak of', async () => {
  const more = { checkReport: refuseStaleReport, status: status('fenced', 'b') };
  await expect(reportsBeside(null, more).report(true)).rejects.toMatchObject({ code: 'NOT_READY' });
  await expect(reportsBeside(null, more).reportText(false)).rejects.toMatchObject({ code: 'NOT_READY' });
  expect(await reportsBeside(null, more).brief()).toMatchObject({ stale: true });
});

it('is masked and serialized once for all callers', { tags: 'slow' }, async () => {
  let made = 0;
  const world = createVirtualWorld({ seed: 1 });
  const reports = reportsBeside(facts, {
    runtime: world.runtime('a'),
    facts: async () => {
      made++;
      return { ...facts, state: 'in-control' };
    },
  });
  const asked = Promise.all(Array.from({ length: 60_000 }, (_, i) => reports.reportText(i % 2 === 0)));
  await world.run({ forMs: 2 * statusLimits.everyMs });
  const texts = await asked;
  // One run for the first call, and one for all later calls.
  expect(made).toBe(2);
  // The full text, and the masked one.
  expect(new Set(texts).size).toBe(2);
  expect(JSON.parse(texts[0]!)).toMatchObject({ quorum: true, inControl: 1 });
});
