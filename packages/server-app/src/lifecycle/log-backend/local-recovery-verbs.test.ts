import { LedgerFixture } from '@lic/core/internal/testing';
import { LicError } from '@lic/interfaces';
import { createMemoryLogStore, createVirtualWorld, MemoryDisk } from '@lic/testkit';
import { describe, expect, it, vi } from 'vitest';
import type { AskedRejoin } from '../../admin/recovery/recovery-verbs.ts';
import { FormationOverride } from '../../cluster/forming/formation-override.ts';
import { viewIn } from '../../cluster/replica/server-status.test.fixture.ts';
import { LocalRecoveryVerbs, type LocalRecoveryVerbsParts } from './local-recovery-verbs.ts';

const cedar = { server: { id: 'c', name: 'cedar', rank: 3, addresses: [] }, instance: 'new', ledgerVersion: 15 };
const status: LocalRecoveryVerbsParts['status'] = {
  failure: null,
  isDuplicated: false,
  ending: undefined,
  waitingFor: null,
  consensus: undefined,
  view: () => viewIn('isolated'),
};
const license: LocalRecoveryVerbsParts['license'] = {
  initial: { hash: 'hash' },
  read: async () => ({ license: new LedgerFixture([{ name: 'cad', count: 1 }]).ledger.license()! }),
  checkNamed() {},
};
const fullStore = Object.assign(createMemoryLogStore(new MemoryDisk()), {
  checkRoom: () => Promise.reject(new LicError('STORE_FULL', 'The disk is full.')),
});

/** The verbs of an isolated server with an intact log. */
function isolatedServer(changes: Partial<LocalRecoveryVerbsParts> = {}) {
  const runtime = createVirtualWorld({ seed: 1 }).runtime('ash');
  const restart = vi.fn();
  const verbs = new LocalRecoveryVerbs({
    runtime,
    self: 'ash',
    options: {},
    store: createMemoryLogStore(new MemoryDisk()),
    override: new FormationOverride(runtime),
    status,
    license,
    directory: () => ({
      facts: { directory: 'formed', isRecovering: false, damage: undefined },
      recordStore: undefined,
      loss: async () => undefined,
    }),
    joined: Promise.resolve(),
    restart,
    suspend: vi.fn(),
    recover: vi.fn(),
    ...changes,
  });
  return { verbs, restart };
}

describe('a rejoin', () => {
  const asked: AskedRejoin = {
    name: 'ash',
    isDryRun: false,
    findTarget: async () => cedar,
    preview: async () => ({ lines: ['Held seats'] }),
    stepsAfter: async () => [],
    rollbackWarning: () => undefined,
    record: async () => {},
  };

  it.each([
    [undefined, [/^log-aside-/], /in its data directory\.$/],
    [{ folder: '/usage' }, [/^log-aside-/, /^\/usage\/records-aside-/], /usage files in \/usage\/records-aside-/],
  ])('restarts the server and names its copies (usage: %j)', async (usage, copies, text) => {
    const { verbs, restart } = isolatedServer({ options: { usage } });
    const { message, result } = await verbs.rejoin(asked);
    expect(result.copies).toEqual(copies.map((name) => expect.stringMatching(name)));
    expect(message).toMatch(text);
    expect(restart).toHaveBeenCalledOnce();
  });

  it('changes nothing in a dry run', async () => {
    const { verbs, restart } = isolatedServer();
    const record = vi.fn();
    const { result } = await verbs.rejoin({ ...asked, isDryRun: true, record });
    expect(result).toEqual({ server: 'ash', join: 'cedar', instance: 'new', lines: ['Held seats'], nextSteps: [] });
    expect([record.mock.calls, restart.mock.calls]).toEqual([[], []]);
  });

  it.each([
    ['RESTARTING', { status: { ...status, ending: { why: 'It is stopping.', isRestarting: false } } }],
    ['IDENTITY_IN_USE', { status: { ...status, isDuplicated: true } }],
    ['FOLDER_FORMAT_UNKNOWN', { status: { ...status, failure: { code: 'FOLDER_FORMAT_UNKNOWN', message: '' } } }],
    ['LICENSE_FILE', { license: { ...license, read: () => Promise.reject(new Error('No such file.')) } }],
  ])('is refused for the reason %s', async (reason, changes) => {
    const { verbs, restart } = isolatedServer(changes);
    await expect(verbs.rejoin(asked)).rejects.toMatchObject({ code: 'REPAIR_NOT_POSSIBLE', details: { reason } });
    expect(restart).not.toHaveBeenCalled();
  });

  it('is refused if there is no room for the copy', async () => {
    const { verbs, restart } = isolatedServer({ store: fullStore });
    await expect(verbs.rejoin(asked)).rejects.toMatchObject({ code: 'STORE_FULL', details: { server: 'ash' } });
    expect(restart).not.toHaveBeenCalled();
  });

  it('does not begin if it could not be recorded', async () => {
    const { verbs, restart } = isolatedServer();
    const record = () => Promise.reject(new Error('Not recorded.'));
    await expect(verbs.rejoin({ ...asked, record })).rejects.toThrow('Not recorded.');
    expect(restart).not.toHaveBeenCalled();
  });
});

it.each([
  [['birch'], true],
  [['birch', 'cedar'], false],
])('if %j give way to a recovery, says that others must stay stopped: %s', async (superseded, isSaid) => {
  const { message } = await isolatedServer().verbs.recover({
    name: 'ash',
    nameOf: (id) => id,
    others: async () => ['birch', 'cedar'].map((name) => ({ name, state: 'learner' })),
    stalled: () => [],
    supersedeOthers: async () => superseded,
    stepsAfterRepair: async () => [],
  });
  expect(message.includes('must stay stopped')).toBe(isSaid);
});
