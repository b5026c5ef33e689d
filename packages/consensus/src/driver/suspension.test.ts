import { describe, expect, it } from 'vitest';
import { TestTriad } from '../testing/test-triad.ts';
import { keepingLogger } from './triad.test.fixture.ts';

describe('a suspended server', () => {
  it('transfers leadership, says why, and neither votes, acknowledges nor applies until resumed', async () => {
    const triad = await TestTriad.start('suspended');
    const a = await triad.decided();
    await triad.propose(a, 'one');
    a.consensus.suspend('IDENTITY_IN_USE: this identity answers twice.');
    await triad.until(() => triad.leader !== undefined && triad.leader !== a, 300);
    const next = triad.leader!;
    await triad.propose(next, 'two');
    await triad.run(500);
    const trouble = 'IDENTITY_IN_USE: this identity answers twice.';
    expect(a.consensus.status()).toMatchObject({ state: 'fenced', leader: next.id, trouble });
    expect(a.machine.list).toEqual(['one']);
    const third = triad.servers.find((each) => each !== a && each !== next)!;
    triad.kill(third);
    const proposal = next.consensus.propose(Buffer.from('three'));
    await expect(triad.settled(proposal)).rejects.toThrow();
    await triad.run(5_000);
    expect(triad.leader).toBeUndefined();
    a.consensus.suspend(null);
    await triad.decided();
    expect(a.consensus.status()).toMatchObject({ state: expect.stringMatching(/in-control|standby/), trouble: null });
    await triad.until(() => a.machine.list.includes('two'));
  });

  it('applies nothing that was committed just before, until it is resumed, and logs each change once', async () => {
    const triad = new TestTriad('suspended with a backlog');
    const logger = keepingLogger();
    const c = triad.server('c');
    for (const server of triad.servers) await triad.boot(server, undefined, server === c ? { logger } : {});
    await triad.propose(await triad.decided(), 'one');
    await triad.until(() => c.consensus.status().commitIndex === 2);
    for (const why of [null, 'wait', 'wait longer']) c.consensus.suspend(why);
    await triad.run(100);
    expect(c.machine.list).toEqual([]);
    c.consensus.suspend(null);
    expect(c.machine.list).toEqual(['one']);
    expect(logger.lines).toEqual(['error: this server is suspended', 'info: this server is no longer suspended']);
  });

  it('that is fenced as well stays fenced', async () => {
    const triad = await TestTriad.start('suspended early');
    await triad.decided();
    const c = triad.server('c');
    c.consensus.suspend('wait');
    await triad.run(500);
    expect(c.consensus.status()).toMatchObject({ state: 'fenced', trouble: 'wait' });
    c.machine.refuses = 'bad';
    c.consensus.suspend(null);
    await triad.propose(triad.leader!, 'bad');
    await triad.until(() => c.consensus.status().trouble?.includes("can't be prepared") === true);
    c.consensus.suspend('wait');
    c.consensus.suspend(null);
    expect(c.consensus.status()).toMatchObject({
      state: 'fenced',
      trouble: expect.stringContaining("can't be prepared"),
    });
  });
});
