import { errorMessage, type Frame } from '@lic/interfaces';
import { type SeededRandom, seededRandom } from '@lic/runtime/internal/virtual';
import { ModelledEnd } from './modelled-end.ts';
import { accept, connect } from './pair.ts';
import { someBytes } from './recorder.ts';
import type { CaseContext, TransportCapabilities, TransportWorld } from './transport-world.ts';

const seeds = 12;
/** Several connections of one transport are in use simultaneously, so that state which they share shows. */
const connectionsPerSeed = 3;
const stepsPerSeed = 80;
/** The linger time is far longer than a run, and shorter than a world's timeout: a close may wait for all of it. */
const limits = { highWaterBytes: 20_000, lowWaterBytes: 5_000, lingerMsMax: 4_000 };

type Step = (end: ModelledEnd, random: SeededRandom) => void;

/** The steps of a run, each with its relative frequency. */
const steps: readonly (readonly [name: string, weight: number, step: Step])[] = [
  ['sends', 24, (end, random) => end.send(someFrame(random))],
  ['sends a burst', 8, sendBurst],
  ['calls drained', 4, (end) => end.callDrained()],
  ['sets a receiver', 4, (end) => end.setReceiver()],
  ['sets a receiver that ends', 3, (end, random) => end.setReceiver(() => end.end(random.pick(['close', 'abort'])))],
  ['pauses', 4, (end) => end.setReading(false)],
  ['resumes', 3, (end) => end.setReading(true)],
  ['adds a close listener', 3, (end) => end.addCloseListener()],
  ['closes', 1, (end) => end.end('close')],
  ['aborts', 1, (end) => end.end('abort')],
];
const weightedSteps = steps.flatMap((step) => Array.from({ length: step[1] }, () => step));

/** Random interleavings of the calls on both ends, checked against {@link ModelledEnd}. */
export function seededCases({ cases: { describe, it }, capabilities, withWorld }: CaseContext): void {
  describe('seeded', () => {
    it(
      'sends, pauses, aborts and closes on both ends agree with a model of the contract',
      'An open, ordered, bidirectional connection for frames.',
      async () => {
        for (let seed = 1; seed <= seeds; seed++) {
          const history: string[] = [];
          try {
            await withWorld((world) => run(world, { random: seededRandom(seed), capabilities, history }))();
          } catch (cause) {
            throw new Error(`seed ${seed}: ${errorMessage(cause)}\nSteps: ${history.join(', ')}`, { cause });
          }
        }
      },
    );
  });
}

interface Run {
  readonly random: SeededRandom;
  readonly capabilities: TransportCapabilities;
  readonly history: string[];
}

async function run(world: TransportWorld, { random, capabilities, history }: Run): Promise<void> {
  const sides = await openSides(world);
  const clock = await connect(world);
  const check = (): void => {
    for (const { end, peer } of sides) end.check(peer, capabilities);
  };
  const settle = async (waitOf: (side: Side) => Promise<void>): Promise<void> => {
    for (const { end } of sides) end.resume();
    // A violation explains more than the timeout that follows from it.
    await world.run(Promise.all(sides.map(waitOf))).finally(check);
  };

  for (let count = 0; count < stepsPerSeed; count++) {
    const { end } = random.pick(sides);
    const [name, , step] = random.pick(weightedSteps);
    history.push(`${end.name} ${name}`);
    step(end, random.fork(`step ${count}`));
    if (random.chance(0.03)) {
      history.push('all catch up');
      await settle(({ end, peer }) => end.caughtUpWith(peer));
    } else if (random.chance(0.15)) {
      history.push('time passes');
      clock.dialed.connection.send('tick');
      await world.run(clock.accepted.received(clock.accepted.frames.length + 1));
    }
    check();
  }
  history.push('all close');
  for (const { end, peer } of sides) if (!end.isOver && !peer.isOver) random.pick([end, peer]).end('close');
  await settle(({ end }) => end.ended());
}

interface Side {
  readonly end: ModelledEnd;
  readonly peer: ModelledEnd;
}

async function openSides(world: TransportWorld): Promise<Side[]> {
  const { listener, next } = await accept(world, limits);
  const dialer = world.dialer(limits);
  const sides: Side[] = [];
  for (let number = 1; number <= connectionsPerSeed; number++) {
    const connections = await world.run(Promise.all([dialer.dial(listener.address), next()]));
    const dialed = new ModelledEnd(`dialed ${number}`, connections[0]);
    const accepted = new ModelledEnd(`accepted ${number}`, connections[1]);
    sides.push({ end: dialed, peer: accepted }, { end: accepted, peer: dialed });
  }
  return sides;
}

function sendBurst(end: ModelledEnd, random: SeededRandom): void {
  for (let count = 0; count < 6; count++) end.send(someFrame(random));
}

function someFrame(random: SeededRandom): Frame {
  const length = random.between(0, random.pick([0, 10, 10, 300, 300, 5_000, 100_000]));
  if (random.chance(0.5)) return `${random.pick(['x', '€', '\n', '😀']).repeat(length >> 2)}${random.uint32()}`;
  // A view that does not begin at the start of its buffer.
  return someBytes(length + 2, random.between(0, 255)).subarray(1, -1);
}
