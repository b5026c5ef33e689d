import { groupNames, type Person } from './people.ts';

/** For a seat and a year. */
const prices = {
  cad: 4_800,
  'cad 11.0': 1_900,
  cam: 3_500,
  compare: 900,
  compiler: 650,
  composites: 7_200,
  cores: 120,
  crash: 14_000,
  debugger: 400,
  fatigue: 6_500,
  harness: 2_900,
  kinematics: 1_800,
  merge: 1_200,
  mesher: 3_100,
  molding: 8_400,
  optimizer: 5_200,
  piping: 2_200,
  plot: 150,
  profiler: 550,
  render: 1_500,
  review: 240,
  routing: 3_900,
  schematic: 1_100,
  simulate: 3_600,
  sketch: 700,
  solver: 9_500,
  spice: 2_700,
  studio: 1_300,
  tokens: 850,
  tolerance: 1_600,
  translator: 450,
  vault: 1_000,
  welding: 2_400,
};

const namesPerLine = 7;

/** The site's policy. Before the reorganization, every fifth member of `structures` belonged to `design`. */
export function demoPolicy(people: readonly Person[], when: 'before' | 'after'): string {
  const moved = people.filter(({ group }) => group === 'structures').filter((_, index) => index % 5 === 4);
  const groupOf = (person: Person) => (when === 'before' && moved.includes(person) ? 'design' : person.group);
  const groups = groupNames.map((group) => {
    const users = people.filter((person) => groupOf(person) === group).map(({ user }) => user);
    const lines = users.map((user, index) => (index % namesPerLine === 0 ? `\n    ${user}` : ` ${user}`));
    return `  ${group}: [${lines.join(',')}]`;
  });
  return `policy: 1
groups:
${groups.join('\n')}
prices:
  currency: EUR
  features:
${Object.entries(prices)
  .map(([feature, amount]) => `    ${feature}: { perYear: ${amount} }`)
  .join('\n')}
    export: { perUnit: 0.4 }
features:
  compare:
    max:
      - { user: '*', count: 2 }
  solver:
    exclude:
      - { group: contractors }
  crash:
    reserve:
      - { group: structures, count: ${when === 'before' ? 2 : 5} }
  fatigue:
    priority:
      - { project: certification, level: 10 }
  review:
    idle: 8h
`;
}
