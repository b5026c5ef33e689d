import type { LedgerSummary } from '@lic/core';
import type { ConsensusStatus } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { afterEach, describe, expect, it } from 'vitest';
import type { Json } from '../peers/peer-calls.ts';
import { keepingLogger } from '../peers/peer-triad.test.fixture.ts';
import { usualFacts } from '../replica/server-facts.test.fixture.ts';
import { LedgerVersionUpgrader } from './ledger-version-upgrader.ts';

const timing = { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 };
const endpoint = (id: string) => ({ id, name: id, rank: 1, addresses: [] });
const running: LedgerVersionUpgrader[] = [];
afterEach(() => {
  for (const upgrader of running.splice(0)) upgrader.stop();
});

/**
 * An upgrader at `a`, which knows versions up to 3 while 1 is active. `others` are the versions that its peers
 * report.
 */
async function proposalsOf(
  others: Record<string, number | 'silent' | 'away'>,
  more: Partial<ConsensusStatus> = {},
  absentMsMax = Number.POSITIVE_INFINITY,
) {
  const world = createVirtualWorld({ seed: 1 });
  const proposed: unknown[] = [];
  let active = 1;
  let asked = 0;
  const facts = usualFacts('standby');
  const upgrader = new LedgerVersionUpgrader({
    runtime: world.runtime('a'),
    logger: keepingLogger(),
    ledger: { summary: () => ({ licenseHash: 'x', ledgerVersion: active }) as LedgerSummary },
    consensus: { status: () => ({ state: 'in-control', ...more }) as ConsensusStatus },
    propose: async (command) => {
      proposed.push(command);
      if (command.kind === 'raiseVersion') active = command.ledgerVersion;
      return { reply: { kind: 'ok' }, events: [], lines: [] };
    },
    calls: {
      handle() {},
      call: async (peer) => {
        asked++;
        const says = others[peer];
        if (says === 'away') throw new Error('away');
        const all = { ...facts, clockAlarm: false, trouble: null, notices: [] };
        return (says === 'silent' ? all : { ...all, ledgerVersionMax: says }) as unknown as Json;
      },
    },
    self: 'a',
    roster: { servers: [endpoint('a'), endpoint('b')], links: ['a', ...Object.keys(others)].map(endpoint) },
    options: { ledgerVersions: { min: 1, max: 3 } },
    absentMsMax,
    timing,
  });
  running.push(upgrader);
  upgrader.start();
  await world.run({ forMs: 10_000 });
  return { proposed, asked };
}

describe('the ledger version', () => {
  it.each<[string, Record<string, number | 'silent' | 'away'>, number | null]>([
    ['is raised to what all know', { b: 3, c: 2 }, 2],
    ['is raised to what this server knows at most', { b: 9, c: 9 }, 3],
    ['is raised by one alone', {}, 3],
    ['is not raised where one knows no more', { b: 3, c: 1 }, null],
    ['is not raised where one does not say', { b: 3, c: 'silent' }, null],
    ['is not raised where one is away', { b: 'away', c: 3 }, null],
    ['is not raised where one that is still a member is away', { b: 3, c: 3, x: 'away' }, null],
  ])('%s', async (_what, others, version) => {
    const { proposed } = await proposalsOf('b' in others ? others : { ...others, b: 3 });
    expect(proposed).toEqual(version === null ? [] : [{ kind: 'raiseVersion', ledgerVersion: version }]);
  });

  it('waits a limited time for an absent server if servers may be left out permanently', async () => {
    const raised = [{ kind: 'raiseVersion', ledgerVersion: 2 }];
    expect(await proposalsOf({ b: 'away', c: 2 }, {}, 5_000)).toMatchObject({ proposed: raised });
    expect(await proposalsOf({ b: 'away', c: 2 }, {}, 20_000)).toMatchObject({ proposed: [] });
    expect(await proposalsOf({ b: 'silent', c: 2 }, {}, 5_000)).toMatchObject({ proposed: [] });
  });

  it('is raised only by the leader', async () => {
    expect(await proposalsOf({ b: 3 }, { state: 'standby' })).toEqual({ proposed: [], asked: 0 });
  });
});
