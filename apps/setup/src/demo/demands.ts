import { hourMs, minuteMs } from '@lic/runtime/internal/durations';
import type { SeededRandom } from '@lic/runtime/internal/virtual';
import { scaled } from './features.ts';
import type { Person } from './people.ts';

/** One run of a product: a session with one checkout. */
export interface Job {
  readonly user: string;
  readonly host: string;
  readonly project: string;
  readonly feature: string;
  readonly version?: string;
  readonly count: number;
  /** How long it waits in the queue; 0: not at all. */
  readonly waitMs: number;
}

/** Who uses a feature, and how much. */
export interface Demand {
  readonly feature: string;
  readonly version?: string;
  readonly users: readonly Person[];
  /** How many jobs hold it when the history ends. */
  readonly holders: number;
  /** How many jobs want it at a time, in the busy hours of an average working day. */
  readonly load: number;
  /** The seats that a job may ask for. */
  readonly counts: readonly number[];
  /** Its holders are the same people at every size of the site, and they keep their seats. */
  readonly isFixed: boolean;
}

/** The named users of `vault`. The last eight never use their seats. */
export const vaultOwners = (people: readonly Person[]): readonly Person[] => people.slice(0, 25);

/** The demand for each feature that is used. */
export function demoDemands(people: readonly Person[]): readonly Demand[] {
  const of = (...groups: readonly string[]) => people.filter(({ group }) => groups.includes(group));
  const named = (...users: readonly string[]) => people.filter(({ user }) => users.includes(user));
  const from = (first: number, users = people) => [...users.slice(first), ...users.slice(0, first)];
  const fixed = (feature: string, users: readonly Person[], holders: number, load = 0.7 * holders): Demand => {
    return { feature, users, holders, load, counts: [1], isFixed: true };
  };
  const growing = (feature: string, users: readonly Person[], holdersOf600: number): Demand => {
    const holders = Math.floor((holdersOf600 * people.length) / 600);
    return { ...fixed(feature, users, holders, 0.85 * holders), isFixed: false };
  };
  const staff = people.filter(({ group }) => group !== 'contractors');
  const [structures, fluids, electronics, software] = [
    of('structures'),
    of('fluids'),
    of('electronics'),
    of('software'),
  ];
  const designers = of('design', 'structures', 'contractors');
  return [
    fixed('compare', people, 17),
    fixed('merge', from(3), 8, 10),
    fixed('solver', from(6, staff), 9, 5),
    fixed('render', from(9), 14),
    fixed('viewer', from(12), 11),
    fixed('sketch', named('ana', 'carla', 'mei', 'sven'), 4),
    fixed('vault', vaultOwners(people).slice(0, 17), 10),
    fixed('fatigue', structures, 8),
    fixed('crash', structures, 0, 1),
    fixed('cam', named('dev', 'jonas', 'umar'), 0, 0.5),
    fixed('mesher', fluids, 4, 2),
    fixed('optimizer', from(8, structures), 11),
    { ...fixed('cores', fluids, 4), counts: [8, 16, 16, 32] },
    fixed('flow', from(4, fluids), 5, 4.5),
    fixed('thermal', electronics, 6),
    fixed('acoustics', from(3, structures), 2),
    { ...growing('cad', designers, 12), version: '11.0' },
    { ...growing('cad', designers, 88), version: '12.0' },
    // Few people with several windows each, who share their seats.
    growing('simulate', fluids.slice(0, scaled(30, people.length)), 24),
    growing('draft', designers, 25),
    growing('layout', designers, 14),
    growing('publish', people, 6),
    growing('schematic', electronics, 20),
    growing('routing', electronics, 10),
    growing('spice', electronics, 10),
    growing('compiler', software, 20),
    growing('debugger', software, 22),
    growing('profiler', software, 5),
    growing('plot', people, 10),
    growing('review', people, 40),
  ];
}

/** A job of this person. Half of all jobs wait for a seat. */
export function jobOf({ feature, version, counts }: Demand, person: Person, random: SeededRandom): Job {
  const { user, host, projects } = person;
  const [project, count] = [random.pick(projects), random.pick(counts)];
  return { user, host, project, feature, version, count, waitMs: random.chance(0.5) ? 30 * minuteMs : 0 };
}

/** A job of one of the feature's users, of whom some use it far more often than others. */
export function randomJob(demand: Demand, random: SeededRandom): Job {
  return jobOf(demand, demand.users[Math.floor(random.float() ** 1.6 * demand.users.length)]!, random);
}

/** How long a job holds its seats: two and a quarter hours on average. */
export const randomDurationMs = (random: SeededRandom): number => (0.5 + 3.5 * random.float()) * hourMs;
