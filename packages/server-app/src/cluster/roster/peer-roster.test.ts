import type { ConsensusStatus } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import type { PeerEndpoint } from '../peers/peer-endpoint.ts';
import { PeerRoster } from './peer-roster.ts';

const endpoint = (id: string, rank: number): PeerEndpoint => ({
  id,
  name: `server-${id}`,
  rank,
  addresses: [`mem://${id}:1`],
});
const first = [endpoint('a', 1), endpoint('b', 2), endpoint('c', 3)];
const second = [endpoint('a', 1), endpoint('b', 2), endpoint('d', 3)];

const configured = (ids: string, more: Partial<ConsensusStatus> = {}): ConsensusStatus =>
  ({
    members: [...ids].map((id) => ({ id: id.toLowerCase(), incarnation: 'x', voter: id === id.toLowerCase() })),
    isChangingMembers: false,
    appliedIndex: 9,
    peers: [],
    ...more,
  }) as ConsensusStatus;

function rosterOf(seed: readonly PeerEndpoint[], throughIndex = 0) {
  const announced: string[] = [];
  const roster = new PeerRoster((links) => announced.push(links.map(({ id }) => id).join('')));
  roster.seeded(seed, throughIndex);
  return { roster, announced };
}

describe('links', () => {
  it('are accepted from the licensed servers, and unchanged members are not announced again', () => {
    const { roster, announced } = rosterOf(first);
    roster.licensed(first);
    roster.configured(configured('abc'));
    expect(announced).toEqual(['abc']);
  });

  it('are accepted from old and new servers until the configuration matches the license and is committed', () => {
    const { roster, announced } = rosterOf(first);
    roster.licensed(second);
    roster.configured(configured('abc'));
    roster.configured(configured('abcD'));
    roster.configured(configured('abD', { isChangingMembers: true }));
    expect(announced.at(-1)).toBe('abdc');
    roster.configured(configured('abD'));
    expect(announced.at(-1)).toBe('abd');
  });

  it('are accepted from the servers of the newest license in the log before it is applied', () => {
    const { roster, announced } = rosterOf(second, 20);
    roster.licensed(first);
    roster.configured(configured('abc', { appliedIndex: 19 }));
    expect(announced.at(-1)).toBe('abcd');
    // It was not committed: the log went on without it.
    roster.configured(configured('abc', { appliedIndex: 20 }));
    expect(announced.at(-1)).toBe('abc');
  });

  it('follow the license file on a server without a log, until a license in effect names all its servers', () => {
    const { roster, announced } = rosterOf(second, Number.POSITIVE_INFINITY);
    // A server that a later license added resyncs the log from its beginning.
    roster.licensed(first);
    roster.configured(configured('abc', { appliedIndex: 2 }));
    expect(announced.at(-1)).toBe('abcd');
    roster.licensed(second);
    roster.configured(configured('abd', { appliedIndex: 20 }));
    expect(announced.at(-1)).toBe('abd');
    roster.licensed(first);
    roster.configured(configured('abc', { appliedIndex: 30 }));
    expect(announced.at(-1)).toBe('abc');
  });

  it('are dialled at the licensed addresses, and a member without a known address can dial in', () => {
    const { roster } = rosterOf(second);
    roster.configured(configured('abc'));
    expect(roster.links.find(({ id }) => id === 'c')?.addresses).toEqual([]);
    const { roster: other } = rosterOf(first);
    other.licensed(second);
    other.configured(configured('abc'));
    expect(other.links.find(({ id }) => id === 'c')?.addresses).toEqual(['mem://c:1']);
  });

  it('are not dialled at an address that a server of the active license has', () => {
    const { roster } = rosterOf(first);
    roster.licensed([endpoint('a', 1), endpoint('b', 2), { ...endpoint('d', 3), addresses: ['mem://c:1'] }]);
    roster.configured(configured('abc'));
    expect(roster.links.map(({ id, addresses }) => [id, addresses.length])).toEqual([
      ['a', 1],
      ['b', 1],
      ['d', 1],
      ['c', 0],
    ]);
  });

  it('are announced again when only an address has changed', () => {
    const { roster, announced } = rosterOf(first);
    roster.licensed([...first.slice(0, 2), { ...endpoint('c', 3), addresses: ['mem://elsewhere:1'] }]);
    expect(announced).toEqual(['abc', 'abc']);
  });
});

it('ranks follow the active license; an unlisted server comes last, and keeps its name', () => {
  const { roster } = rosterOf(first);
  roster.licensed([{ ...endpoint('b', 1) }, { ...endpoint('a', 2) }, endpoint('d', 3)]);
  roster.configured(configured('abc'));
  expect(['a', 'b', 'c', 'd'].map((id) => roster.rankOf(id))).toEqual([2, 1, Number.MAX_SAFE_INTEGER, 3]);
  expect(roster.find('c')?.name).toBe('server-c');
  expect(roster.isServer('c')).toBe(false);
});

it('classifies each server: voter, learner, voter with a lost disk, or not yet a member', () => {
  const { roster } = rosterOf(second);
  expect(roster.memberOf('a')).toBe(undefined);
  const peers = [{ id: 'b', incarnation: 'another', matchIndex: 1, active: true }];
  roster.configured(configured('abcD', { peers }));
  expect(['a', 'b', 'c', 'd', 'e'].map((id) => roster.memberOf(id))).toEqual([
    'voter',
    'learner',
    'voter',
    'learner',
    'none',
  ]);
  expect(roster.voters).toEqual(['a', 'b', 'c']);
});

it('voters are those of the configuration, once there is one', () => {
  const { roster } = rosterOf(second);
  expect(roster.voters).toEqual(['a', 'b', 'd']);
  roster.configured(configured('abcD'));
  expect(roster.voters).toEqual(['a', 'b', 'c']);
});
