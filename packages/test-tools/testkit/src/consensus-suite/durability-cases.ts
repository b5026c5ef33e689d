import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import { command, type RecordingMachine } from './recording-machine.ts';
import { numbered, outcomeOf, Triad } from './triad.ts';

/** Cases for durability: acknowledged commands survive the loss of any server. */
export function durabilityCases({ cases: { describe, it }, inTriad, inWorld }: CaseContext): void {
  describe('an acknowledged command', () => {
    it(
      'survives if the leader is killed right after the acknowledgement',
      'An answered command is never lost, even if all servers lose power at once.',
      inTriad(async (triad, first) => {
        let inControl = first;
        const texts: string[] = [];
        for (let turn = 1; turn <= 3; turn++) {
          const more = numbered(`turn ${turn}, command`, 3);
          await triad.proposeAll(inControl, more);
          await triad.kill(inControl);
          texts.push(...more);
          const next = await triad.decided();
          await triad.boot(inControl.server);
          expect(await triad.agreed()).toEqual(texts);
          inControl = next;
        }
      }),
    );

    it(
      'survives the loss of all servers at once',
      'An answered command is never lost, even if all servers lose power at once.',
      inTriad(async (triad, first) => {
        let inControl = first;
        const texts: string[] = [];
        for (let turn = 1; turn <= 3; turn++) {
          const more = numbered(`turn ${turn}, command`, 3);
          await triad.proposeAll(inControl, more);
          await triad.kill(...triad.up);
          texts.push(...more);
          for (const server of triad.world.servers) await triad.boot(server);
          inControl = await triad.decided();
          expect(await triad.agreed()).toEqual(texts);
        }
      }),
    );

    it(
      'is applied once after a failover; one with an unknown outcome at most once, and the same on all servers',
      '`UNKNOWN`: may still be applied',
      inTriad(async (triad, inControl) => {
        await triad.propose(inControl, 'known');
        const unknown = numbered('unknown', 5);
        for (const text of unknown) void outcomeOf(inControl.consensus.propose(command(text)));
        await triad.kill(inControl);
        const next = await triad.decided();
        await triad.propose(next, 'after');
        await triad.boot(inControl.server);
        const texts = await triad.agreed();
        expect(texts.filter((text) => !unknown.includes(text))).toEqual(['known', 'after']);
        // The surviving commands must be a prefix of the list.
        const kept = texts.filter((text) => unknown.includes(text));
        expect(kept).toEqual(unknown.slice(0, kept.length));
      }),
    );
  });

  describe('a server that is far behind', () => {
    const wasRestored = ({ restores }: RecordingMachine): boolean => restores > 0;

    it(
      'catches up by a snapshot and the entries after it, even if it never ran before',
      'A server that missed entries gets them later, or a snapshot if they are compacted.',
      inWorld(async (world) => {
        const triad = new Triad(world);
        const [first, second, late] = world.servers;
        for (const server of [first!, second!]) await triad.boot(server);
        const texts = numbered('command', 2 * world.snapshotEntries);
        for (const text of texts) await triad.propose(await triad.decided(), text);
        const newcomer = await triad.boot(late!);
        expect(await triad.agreed()).toEqual(texts);
        expect(wasRestored(newcomer.machine)).toBe(true);
        await triad.propose(await triad.decided(), 'more');
        expect(await triad.agreed()).toEqual([...texts, 'more']);
      }),
    );

    it(
      'also catches up if all servers have restarted from a snapshot',
      'A server that missed entries gets them later, or a snapshot if they are compacted.',
      inTriad(async (triad, inControl) => {
        const texts = numbered('command', 3 * triad.world.snapshotEntries + 1);
        for (const text of texts) await triad.propose(inControl, text);
        await triad.kill(...triad.up);
        for (const server of triad.world.servers) await triad.boot(server);
        expect(await triad.agreed()).toEqual(texts);
        expect(triad.up.every(({ machine }) => wasRestored(machine))).toBe(true);
      }),
    );
  });
}
