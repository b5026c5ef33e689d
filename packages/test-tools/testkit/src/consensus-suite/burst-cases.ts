import { BurstMachine, type SavedState } from './burst-machine.ts';
import type { CaseContext } from './case-context.ts';
import type { CapableWorld } from './consensus-world.ts';
import { History } from './history.ts';
import { closedGate, command } from './recording-machine.ts';
import { expectRecovered } from './recovery.ts';
import { deposedCodes, type Life, numbered, Triad } from './triad.ts';

/** The proposals in a burst. Together they are far below any world's `inFlightBytesMax`. */
const burstSize = 6_000;

/** An engine that commits fewer commands of a burst has lost it, unless it has refused the others. */
const committedMin = 10;

/** On a busy machine, a sound engine may lose its leadership during a burst, but not during each one. */
const lostBurstsMax = 3;

/** Cases for more proposals than fit into one statement, request or page of a store, as after a reconnect storm. */
export function burstCases({ cases: { describe, it }, inWorld }: CaseContext): void {
  describe('a burst of thousands of proposals', () => {
    it(
      'is committed in order or refused, and the engine continues',
      'An engine may refuse proposals under overload, but a burst of any size is answered, and does not keep it from committing.',
      inWorld(async (world) => {
        const triad = await burstTriad(world);
        const history = new History(triad);
        for (let burst = 1; await isBurstLost(triad, history, `burst ${burst},`); burst++)
          if (burst === lostBurstsMax)
            throw new Error(`${burst} bursts of ${burstSize} proposals were neither committed nor refused with BUSY`);
        await expectRecovered(triad, history);
      }),
    );

    it(
      'is in the stored log as far as it was answered',
      'An answered command is never lost, even if all servers lose power at once.',
      inWorld(async (world) => {
        const triad = await burstTriad(world);
        const history = new History(triad);
        // A snapshot would replace the entries that the store has lost.
        const gate = closedGate();
        for (const { machine } of triad.up) machine.snapshotGate = gate;
        void proposeBurst(history, await triad.confirmed(), 'command');
        await whileAnswering(world, history);
        // An engine may wait for its snapshot before it applies more, or before it stops.
        if (history.answers < burstSize) gate.open();
        await history.answered();
        const killed = triad.kill(...triad.up);
        gate.open();
        await killed;
        await triad.bootAll();
        await history.verify();
      }),
    );
  });
}

async function burstTriad(world: CapableWorld): Promise<Triad> {
  const saved: SavedState[] = [];
  const triad = new Triad(world, () => new BurstMachine(saved));
  await triad.bootAll();
  return triad;
}

/** Makes all proposals in one event-loop iteration. */
function proposeBurst(history: History, leader: Life, word: string): readonly Promise<string>[] {
  return numbered(word, burstSize).map((text) => history.propose(leader, command(text)));
}

/** Proposes a burst, and verifies the log. Returns whether the engine has accepted the burst and then failed it. */
async function isBurstLost(triad: Triad, history: History, word: string): Promise<boolean> {
  const calls = proposeBurst(history, await triad.confirmed(), word);
  await history.answered();
  const outcomes = await Promise.all(calls);
  const committed = (await history.verify()).filter((text) => text.startsWith(word));
  return committed.length < committedMin && outcomes.some((outcome) => deposedCodes.includes(outcome));
}

/** Waits until the burst is answered, or no answer has come for an election timeout. */
async function whileAnswering(world: CapableWorld, history: History): Promise<void> {
  const { roundMs, electionTimeoutMaxMs } = world.timing;
  let silentMs = 0;
  while (history.answers < burstSize && silentMs < electionTimeoutMaxMs) {
    const before = history.answers;
    await world.pass(roundMs);
    silentMs = history.answers > before ? 0 : silentMs + roundMs;
  }
}
