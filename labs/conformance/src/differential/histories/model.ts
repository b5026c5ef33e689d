import { isDeepStrictEqual } from 'node:util';
import { type History, type Outcome, processOf, type Step, start } from './history.ts';
import { heldBy, transact, type World } from './store-model.ts';
import { advanced } from './time-model.ts';

/**
 * Says which outcome the model can't explain, if any. A program that is awake may renew its seats between any two steps,
 * its monotonic clock may count a sleep or not, and real seconds break ties. The search tries each of these choices.
 *
 * @param outcomes By the index of their step.
 */
export function unexplained(history: History, outcomes: ReadonlyMap<number, Outcome>): string | undefined {
  const visited = new Set<string>();
  let furthest = { at: -1, expected: '' };
  const explains = (before: World, at: number): boolean => {
    const step = history.steps[at];
    if (step === undefined) return true;
    const world = woken(before, step);
    const key = JSON.stringify([at, world]);
    if (visited.has(key)) return false;
    visited.add(key);
    const next = structuredClone(world);
    const expected = apply(history, next, at);
    if (isDeepStrictEqual(expected, outcomes.get(at))) {
      if ((step[0] === 'sleep' ? afterSleep(next, step[1]) : [next]).some((one) => explains(one, at + 1))) return true;
    } else if (at > furthest.at) furthest = { at, expected: JSON.stringify(expected) };
    return [...afterRenewal(history, world), { ...world, drift: -world.drift }].some((one) => explains(one, at));
  };
  if (explains(newWorld(), 0)) return undefined;
  const { at, expected } = furthest;
  return `Step ${at} gave ${JSON.stringify(outcomes.get(at))}, but the model expects ${expected}.`;
}

function newWorld(): World {
  const lists = { programs: [], stoppedProcesses: [], renewedPrograms: [] };
  return { wall: start, wrongBy: 0, drift: 0.1, disks: { '/home': 'ok', '/var/lib': 'ok' }, stores: {}, ...lists };
}

function woken(world: World, [kind, value]: Step): World {
  if (kind !== 'checkout' && kind !== 'checkin' && kind !== 'quit') return world;
  return { ...world, stoppedProcesses: world.stoppedProcesses.filter((one) => one !== processOf(value)) };
}

function afterRenewal(history: History, world: World): readonly World[] {
  return world.programs.flatMap((program, at) => {
    if (heldBy(program) === 0 || world.stoppedProcesses.includes(processOf(program.number))) return [];
    const next = structuredClone(world);
    transact(history, next, next.programs[at]!, false);
    return next;
  });
}

function afterSleep(world: World, minutes: number): readonly World[] {
  return [[], [0, 1], [0], [1]].map((counting: readonly number[]) => ({
    ...world,
    programs: world.programs.map((one) =>
      counting.includes(processOf(one.number)) ? { ...one, own: one.own && advanced(one.own, minutes) } : one,
    ),
  }));
}

function apply(history: History, world: World, at: number): Outcome | undefined {
  const [kind, value] = history.steps[at]!;
  switch (kind) {
    case 'checkout':
      return checkout(history, world, value, at);
    case 'checkin':
    case 'quit':
      release(history, world, value, kind);
      break;
    case 'kill':
      kill(world, processOf(value));
      break;
    case 'renew':
      world.renewedPrograms.push(value);
      break;
    case 'pass':
    case 'sleep':
      world.wall += value;
      if (kind === 'sleep') world.stoppedProcesses = [0, 1];
      break;
    case 'clock':
      world.wall += value - world.wrongBy;
      world.wrongBy = value;
      break;
    case 'delete':
    case 'damage':
      for (const [path, { owner }] of Object.entries(world.stores))
        if (path.startsWith(value) && owner !== undefined && world.disks[value] === 'ok')
          world.stores[path] = kind === 'delete' ? {} : { owner, isDamaged: true };
      break;
    default:
      world.disks[value] = kind;
  }
  return undefined;
}

function checkout(history: History, world: World, number: number, key: number): Outcome {
  const edition = history.editions.at(world.renewedPrograms.includes(number) ? -1 : 0)!;
  const program = world.programs.find((one) => one.number === number) ?? { number, key, edition, seats: [] };
  if (program.key === key) world.programs.push(program);
  program.edition = edition;
  return transact(history, world, program, true);
}

function release(history: History, world: World, number: number, how: 'checkin' | 'quit'): void {
  const program = world.programs.find((one) => one.number === number);
  if (program?.seats.splice(0, how === 'quit' ? Infinity : 1).includes(true)) transact(history, world, program, false);
  if (how === 'quit') world.programs = world.programs.filter((one) => one !== program);
}

function kill(world: World, process: number): void {
  world.programs = world.programs.filter(({ number }) => processOf(number) !== process);
  world.stores[process] = {};
  for (const { record } of Object.values(world.stores))
    if (record !== undefined) record.holders = record.holders.filter((holder) => holder.process !== process);
}
