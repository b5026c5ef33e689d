import { parseArgs } from 'node:util';
import { minuteMs } from '@lic/runtime/internal/durations';
import { type FaultKind, faultKinds } from './nemesis/plan.ts';

/** The options of the command line. */
export interface Options {
  /** How long the nemesis injects faults, ms. */
  readonly forMs: number;
  /** Undefined: random. */
  readonly seed: number | undefined;
  /** The only faults to inject. Undefined: all. */
  readonly only: readonly FaultKind[] | undefined;
  /** The file for the clients' history. */
  readonly history: string | undefined;
  /** The name of a planted bug of the simulator to build into the servers. */
  readonly bug: string | undefined;
}

export const usage = `npm run fault-lab -- [--minutes M] [--seed S] [--only FAULTS] [--history FILE] [--bug NAME]

  --minutes M      how long faults are injected into servers, network, disks and clients (default 2)
  --seed S         determines the faults, their targets and their order (default: random, and printed)
  --only FAULTS    inject only these faults of labs/fault-lab/README.md, separated by commas
  --history FILE   write the clients' calls and outcomes as JSON Lines
  --bug NAME       plant a bug of packages/test-tools/simulator/src/planted/README.md in the servers, to test the lab`;

const minutesMax = 60;
const seedMax = 2 ** 32 - 1;

/** Reads the command line. Throws an error whose message says what is wrong with it. */
export function parseOptions(args: readonly string[]): Options {
  const { values } = parseArgs({
    args: [...args],
    options: {
      minutes: { type: 'string' },
      seed: { type: 'string' },
      only: { type: 'string' },
      history: { type: 'string' },
      bug: { type: 'string' },
    },
  });
  const minutes = Number(values.minutes ?? 2);
  if (!(minutes > 0 && minutes <= minutesMax))
    throw new Error(`--minutes is a number above 0, at most ${minutesMax}, not ${values.minutes}`);
  const seed = values.seed === undefined ? undefined : Number(values.seed);
  if (seed !== undefined && !(Number.isInteger(seed) && seed >= 0 && seed <= seedMax))
    throw new Error(`--seed is a whole number from 0 to ${seedMax}, not ${values.seed}`);
  return { forMs: minutes * minuteMs, seed, only: readFaults(values.only), history: values.history, bug: values.bug };
}

function readFaults(text: string | undefined): readonly FaultKind[] | undefined {
  return text?.split(',').map((name) => {
    const kind = faultKinds.find((each) => each === name);
    if (kind === undefined)
      throw new Error(`--only: there is no fault ${name}; the faults are ${faultKinds.join(', ')}`);
    return kind;
  });
}
