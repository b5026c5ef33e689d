import type { ConsensusStatus } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { TestTriad } from '../testing/test-triad.ts';
import { commit, keepingLogger, watchedTriad } from './triad.test.fixture.ts';

describe('the status of a leader', () => {
  it('shows a peer as active and matched only once it has answered in this term', async () => {
    const { triad, a, b } = await watchedTriad();
    triad.kill(a);
    await triad.decided();
    expect(b.consensus.status()).toMatchObject({
      histories: undefined,
      peers: [
        { id: 'a', active: false, hasMatchedTerm: false },
        { id: 'c', active: true, hasMatchedTerm: true },
      ],
    });
  });
});

describe('a server without links to a quorum', () => {
  it('is isolated from its start', async () => {
    const triad = new TestTriad('alone');
    const a = triad.server('a');
    await triad.boot(a);
    expect(a.consensus.status().state).toBe('isolated');
  });

  it('is isolated as soon as its leader is lost, if it never had a link to a new member', async () => {
    const triad = await TestTriad.start('new member', { count: 2 });
    const a = await triad.decided();
    const c = triad.add('c');
    triad.hub.close('b', 'c');
    await triad.boot(c);
    for (const voter of [false, true])
      await triad.changeMembers([
        ...triad.members.map((member) => ({ ...member, voter: true })),
        { ...c.member, voter },
      ]);
    triad.kill(a);
    expect(triad.server('b').consensus.status().state).toBe('isolated');
  });
});

describe('a server whose peers were both restored from older copies, and have elected a leader', () => {
  async function diverged(hasHistory: boolean) {
    const { triad, a, b, c } = await watchedTriad({ witnessWaitMs: 50, snapshotEntries: 3, keepEntries: 0 });
    const copies = [b, c].map((server) => ({ server, copy: server.disk.clone() }));
    await commit(triad, 7);
    for (const server of triad.servers) triad.kill(server);
    for (const { server, copy } of copies) {
      server.disk.rollback(copy);
      await triad.boot(server);
    }
    await triad.decided();
    await triad.run(10);
    if (!hasHistory) a.disk.image.history = undefined;
    const logger = keepingLogger();
    await triad.boot(a, undefined, { logger });
    const told: ConsensusStatus[] = [];
    a.consensus.on({ onChange: (status) => told.push(status) });
    await triad.until(() => a.consensus.status().state === 'fenced', 200);
    await triad.run(0);
    return { triad, a, b, c, logger, told };
  }

  it('is fenced while both have another history', async () => {
    const { triad, a, c, told } = await diverged(true);
    expect(told.at(-1)).toMatchObject({
      state: 'fenced',
      trouble: expect.stringContaining('diverged'),
      histories: ['b', 'c'].map((id) => ({ id, relation: 'other', sharedIndex: 1 })),
    });
    triad.kill(c);
    expect(a.consensus.status()).toMatchObject({ state: 'isolated', trouble: null });
  });

  it("is fenced while it refuses the leader, if it can't compare their histories", async () => {
    const { triad, a, b, logger, told } = await diverged(false);
    expect(told.at(-1)).toMatchObject({ state: 'fenced', localLog: { refusedLeader: 'b' } });
    triad.kill(b);
    expect(a.consensus.status().trouble).toBe(null);
    expect(logger.lines).toEqual(['error: not following the leader, because it lacks committed entries']);
  });
});

describe('a server that was restored from an older copy', () => {
  it('says so, and which peer knows it, from the moment that it is a learner', async () => {
    const { triad, a, c } = await watchedTriad();
    const copy = c.disk.clone();
    await commit(triad, 1);
    await triad.run(100);
    for (const server of [c, a]) triad.kill(server);
    c.disk.rollback(copy);
    await triad.boot(c);
    await triad.until(() => c.consensus.status().state === 'learner');
    expect(c.consensus.status().troubleCause).toEqual({ code: 'LOG_OUTDATED', values: { peer: 'b' } });
  });
});
