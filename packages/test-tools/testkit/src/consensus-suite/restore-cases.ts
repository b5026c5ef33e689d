import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import { History } from './history.ts';
import { command } from './recording-machine.ts';
import { type Life, numbered, outcomeOf, type Triad } from './triad.ts';

/** An engine may take another path after an isolation than after a few failed calls. */
const returns = [
  { growth: 'to the same length', commands: 1, isIsolated: false },
  { growth: 'past that server', commands: 2, isIsolated: false },
  { growth: 'during its isolation', commands: 2, isIsolated: true },
];

/** Cases for a shared log that is restored from an older copy while servers run. */
export function restoreCases({ cases: { describe }, inTriad, itWith }: CaseContext): void {
  describe('a shared log that is restored from an older copy', () => {
    itWith('canRestore')(
      'fences the servers that have seen more, until they restart',
      'A running server whose shared log has lost entries that it has seen is `fenced` until it restarts, and says why.',
      inTriad(async (triad) => {
        // The copy has a snapshot, which an engine must not fall back to.
        await new History(triad).compact();
        const kept = await triad.agreed();
        const restore = await triad.world.run(triad.world.backUp());
        const leader = await triad.confirmed();
        await triad.propose(leader, 'lost');
        await triad.agreed();
        await triad.world.run(restore());
        const calls = [leader.consensus.propose(command('after the loss')), leader.consensus.readBarrier()];
        expect((await triad.world.run(Promise.all(calls.map(outcomeOf)))).includes('done')).toBe(false);
        for (const life of triad.up) await expectFenced(triad, life, [...kept, 'lost']);
        await triad.restart(...triad.up);
        await triad.confirmed();
        expect(await triad.agreed()).toEqual(kept);
      }),
    );

    for (const { growth, commands, isIsolated } of returns)
      itWith('canRestore', 'canCutOff')(
        `fences a server that returns when the log has grown ${growth}`,
        'That also holds if the log has grown again, with the same indexes and terms',
        inTriad(async (triad) => {
          const { world } = triad;
          const restore = await world.run(world.backUp());
          // Each history has one election after the copy, so an engine that counts terms uses the same term in both.
          await triad.restart(...triad.up);
          const leader = await triad.confirmed();
          await triad.propose(leader, 'lost');
          await triad.agreed();
          const witness = triad.without(leader).at(-1)!;
          const others = triad.without(witness);
          witness.server.cutOff('everything');
          if (isIsolated) await world.until(() => witness.consensus.status().state === 'isolated');
          await triad.kill(...others);
          await world.run(restore());
          for (const { server } of others) await triad.boot(server);
          const next = await triad.confirmed(triad.without(witness));
          for (const text of numbered('other', commands)) await triad.propose(next, text);
          witness.server.heal();
          await expectFenced(triad, witness, ['lost']);
          await triad.propose(await triad.confirmed(triad.without(witness)), 'goes on');
        }),
      );
  });
}

async function expectFenced(triad: Triad, { consensus, machine }: Life, texts: readonly string[]): Promise<void> {
  await triad.world.until(() => consensus.status().state === 'fenced' || machine.texts.length !== texts.length);
  // The end of a suspension must not lift this fence.
  consensus.suspend(null);
  await triad.world.pass(2 * triad.world.timing.roundMs);
  expect(machine.texts).toEqual(texts);
  const { state, trouble } = consensus.status();
  expect([state, typeof trouble]).toEqual(['fenced', 'string']);
}
