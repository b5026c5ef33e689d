import { describe, expect, it } from 'vitest';
import { commit, keepingLogger, watchedTriad } from './triad.test.fixture.ts';

describe('a leader', () => {
  it('reports its new term to a peer before it sends entries of that term', async () => {
    const { triad, a, sent } = await watchedTriad();
    triad.kill(a);
    await triad.decided();
    const messages = sent.filter(({ from, to }) => from === 'b' && to === 'c').map(({ message }) => message);
    const appendAt = messages.findIndex(({ type }) => type === 'append');
    const report = messages.slice(0, appendAt).findLast(({ type }) => type === 'report');
    expect(report).toMatchObject({ history: [{ term: 1 }, { term: 2 }] });
  });

  it('wakes a follower once for each command of a busy client, and once more for the last commit', async () => {
    const { triad, sent } = await watchedTriad();
    sent.length = 0;
    await commit(triad, 3);
    const lengths = sent.flatMap(({ to, message }) =>
      to === 'b' && message.type === 'append' ? [message.entries.length] : [],
    );
    expect(lengths).toEqual([1, 1, 1, 0]);
  });
});

describe('a snapshot that is in flight', () => {
  async function inFlight() {
    const watched = await watchedTriad({ snapshotEntries: 4, keepEntries: 0 });
    const { triad, c, sent } = watched;
    triad.kill(c);
    await commit(triad, 5);
    const logger = keepingLogger();
    await triad.boot(c, undefined, { logger });
    await triad.until(() => sent.some(({ message }) => message.type === 'snapshotReply'));
    return { ...watched, logger };
  }

  it('continues over a new link, and the later entries follow without a timeout', async () => {
    const { triad, c } = await inFlight();
    triad.hub.open('a', 'c');
    await triad.until(() => c.machine.list.length === 5, 200);
  });

  it("no longer keeps the leader's log from being compacted once its link has closed", async () => {
    const { triad, a, c } = await inFlight();
    triad.kill(c);
    // The store keeps the entries after its second newest snapshot.
    await commit(triad, 6);
    expect(a.disk.image.base.index).toBe(8);
  });

  it('is given up immediately by a receiver that is suspended, which catches up after it is resumed', async () => {
    const { triad, c, logger } = await inFlight();
    c.consensus.suspend('wait');
    await triad.run(50);
    expect(logger.lines).toContainEqual(expect.stringMatching(/^warn: .*snapshot/));
    expect(c.disk.snapshotIndex).toBe(0);
    c.consensus.suspend(null);
    await triad.until(() => c.machine.list.length === 5);
  });
});
