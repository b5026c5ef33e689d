import { describe, expect, it } from 'vitest';
import { checkRecovery, checkResync, type OtherServer, repairOf } from './recovery-checks.ts';
import type { ServerCondition } from './server-condition.ts';

const status = {
  term: 1,
  leader: null,
  commitIndex: 5,
  appliedIndex: 5,
  lastIndex: 5,
  peers: [],
  members: [],
  isChangingMembers: false,
};

type Changes = Partial<ServerCondition> & {
  readonly state?: ServerCondition['view']['state'];
  readonly trouble?: string;
};

function condition({ state = 'isolated', trouble, ...more }: Changes = {}): ServerCondition {
  return {
    directory: 'formed',
    failure: null,
    isRecovering: false,
    damage: undefined,
    view: { state, term: 1, leader: null, trouble: trouble ?? null },
    status: { ...status, state: state === 'forming' ? 'isolated' : state, trouble: trouble ?? null },
    isDuplicated: false,
    ...more,
  };
}
const damage = { file: 'log-1', offset: 77, what: 'A bit.' };
const damaged = condition({ state: 'learner', damage, trouble: 'x' });
const forming = { state: 'forming', status: null } as const;
const failed = (failure: string) =>
  condition({ ...forming, directory: undefined, failure: { code: failure, message: 'It says why.' } });
const code = (act: () => unknown): unknown => {
  try {
    act();
    return 'fine';
  } catch (error) {
    return (error as { readonly code?: string }).code;
  }
};
const others = (...states: readonly OtherServer['state'][]): readonly OtherServer[] =>
  states.map((state, at) => ({ name: `s${at + 2}`, state }));
const gone = others('unreachable', 'unreachable');

describe('a repair', () => {
  it.each<[string, ServerCondition, string]>([
    ['a damaged log', damaged, 'refill'],
    ['a rolled-back directory', condition({ state: 'learner', trouble: 'older' }), 'refill'],
    ['a state that differs', condition({ state: 'fenced', trouble: 'STATE HASH DIFFERS' }), 'refill'],
    ['a log without a record', condition({ ...forming, directory: 'data' }), 'refill'],
    ['an unreadable record', failed('FOLDER_RECORD_INVALID'), 'refill'],
    ['a disk that failed while it joined', failed('STORE_FAILED'), 'reopen'],
    ['a failed disk', condition({ trouble: 'EIO' }), 'reopen'],
    ['a failed disk of a standby', condition({ state: 'standby', trouble: 'EIO' }), 'reopen'],
  ])('handles %s', (_what, own, kind) => {
    expect(repairOf(own, 's1').kind).toBe(kind);
  });

  it.each<[string, ServerCondition, string]>([
    ['a server in order', condition({ state: 'standby' }), 'REPAIR_NOT_NEEDED'],
    ['one that is being resynced', condition({ state: 'learner' }), 'REPAIR_NOT_NEEDED'],
    ['one that waits to form', condition({ ...forming, directory: 'empty' }), 'REPAIR_NOT_NEEDED'],
    ['one of two processes', condition({ state: 'fenced', trouble: 'x', isDuplicated: true }), 'REPAIR_NOT_POSSIBLE'],
    ['a directory of a newer version', failed('FOLDER_FORMAT_UNKNOWN'), 'REPAIR_NOT_POSSIBLE'],
    ['one that is being recovered', condition({ state: 'learner', damage, isRecovering: true }), 'REPAIR_NOT_POSSIBLE'],
  ])('is refused for %s', (_what, own, expected) => {
    expect(code(() => repairOf(own, 's1'))).toBe(expected);
  });

  it.each<[readonly OtherServer[], string]>([
    [others('in-control', 'standby'), 'fine'],
    [others('standby', 'in-control'), 'fine'],
    [others('standby', 'standby'), 'REPAIR_NOT_POSSIBLE'],
    [others('in-control', 'unreachable'), 'REPAIR_NOT_POSSIBLE'],
    [others('in-control', 'learner'), 'REPAIR_NOT_POSSIBLE'],
    [others('in-control', 'fenced'), 'REPAIR_NOT_POSSIBLE'],
    [others('isolated', 'unreachable'), 'REPAIR_NOT_POSSIBLE'],
    [others('candidate', 'candidate'), 'REPAIR_NOT_POSSIBLE'],
    [others(), 'REPAIR_NOT_POSSIBLE'],
  ])('discards a directory only if its peers are %j: %s', (there, expected) => {
    expect(code(() => checkResync('s1', there))).toBe(expected);
  });
});

describe('a recovery', () => {
  it.each<[string, ServerCondition, readonly OtherServer[], string]>([
    ['both others gone', condition(), gone, 'fine'],
    ['both others empty', condition(), others('learner', 'forming'), 'fine'],
    ['itself damaged, others gone', damaged, others('unreachable', 'forming'), 'fine'],
    ['no record of its triad', condition({ ...forming, directory: 'data' }), gone, 'fine'],
    ['alone by license, damaged', damaged, others(), 'fine'],
    ['two whose states differ', condition({ state: 'fenced', trouble: 'x' }), others('fenced', 'unreachable'), 'fine'],
    ['itself in control', condition({ state: 'in-control' }), others('unreachable', 'standby'), 'RECOVER_NOT_NEEDED'],
    ['itself a standby', condition({ state: 'standby' }), others('in-control', 'unreachable'), 'RECOVER_NOT_NEEDED'],
    ['another that has a sound log', damaged, others('isolated', 'unreachable'), 'RECOVER_NOT_NEEDED'],
    ['an election', condition({ state: 'candidate' }), others('candidate', 'unreachable'), 'RECOVER_NOT_NEEDED'],
    ['one in progress already', condition({ isRecovering: true }), gone, 'RECOVER_NOT_NEEDED'],
    ['an empty directory', condition({ ...forming, directory: 'empty' }), gone, 'RECOVER_NOT_POSSIBLE'],
    ['two processes', condition({ isDuplicated: true }), gone, 'RECOVER_NOT_POSSIBLE'],
  ])('with %s', (_what, own, there, expected) => {
    expect(code(() => checkRecovery(own, 's1', there))).toBe(expected);
  });
});
