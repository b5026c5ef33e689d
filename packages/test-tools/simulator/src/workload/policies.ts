import { ledgerLimits } from '@lic/core/internal';
import type { SeededRandom } from '@lic/testkit';
import { countedSeats, type Feature } from '../cluster/cluster-license.ts';
import { addressOf, displays, productNames, projects } from './identities.ts';
import { directoryGroups } from './simulated-directory.ts';

/** The clients that rules may name, and their first successors. */
const named = [1, 2, 3, 4, 5, 6].flatMap((slot) => [`client-${slot}`, `client-${slot}.2`]);
const ranges = ['10.1.0.0/16', '10.1.1.0/24', '2001:db8::/32'];

/** Subjects that have many checkouts at a time, so that some have to wait for their limit. */
const crowds = ["user: '*'", "product: '*'", 'hostGroup: farm', 'address: 10.0.0.0/8'];

/** The probability of each kind of rule, for one feature and for all. */
const shares = {
  feature: 0.7,
  every: 0.3,
  max: 0.5,
  reserve: 0.35,
  priority: 0.4,
  exclude: 0.2,
  include: 0.15,
  linger: 0.2,
  overdraft: 0.7,
  idle: 0.35,
  unknown: 0.15,
} as const;

/** An empty policy. */
export const noPolicy = 'policy: 1';

/**
 * Generates a policy for these features. The servers refuse some of them, which have two rules for the same holder or a
 * rule for an excluded one.
 */
export function generatePolicy(random: SeededRandom, features: readonly Feature[]): string {
  const some = named.filter(() => random.chance(0.4));
  const lines = [
    noPolicy,
    `groups: { some: [${[named[0]!, ...some.slice(1)].map(userOf).join(', ')}], kept: [${userOf(random.pick(named))}] }`,
    `hostGroups: { farm: [${named.slice(0, random.between(1, 6)).join(', ')}] }`,
  ];
  const drawn = [...new Set(features.map(({ name }) => name))]
    .filter(() => random.chance(shares.feature))
    .flatMap((name) => generateRules(random, name, of(features, name)));
  if (random.chance(shares.every)) drawn.push(...generateRules(random, "'*'", features));
  if (random.chance(shares.unknown)) drawn.push('  compair:', '    idle: 1s');
  return [...lines, ...(drawn.length > 0 ? ['features:', ...drawn] : [])].join('\n');
}

/** The same rules in a text that is just too long for one command. A comment is the cheapest filler to parse. */
export function lengthened(policy: string): string {
  return `${policy}\n#`.padEnd(ledgerLimits.smallPolicyCharsMax + 1, '-');
}

/** Generates a policy whose rules are for directory groups, with a reservation of each feature. */
export function generateGroupPolicy(random: SeededRandom, features: readonly Feature[]): string {
  const rules = [...new Set(features.map(({ name }) => name))].flatMap((name) => {
    const favored = random.pick(directoryGroups);
    const others = directoryGroups.filter((group) => group !== favored).map((group) => `group: ${group}`);
    const whom = [`group: ${favored}`];
    const isLimitable = of(features, name).some((feature) => countedSeats(feature) > 1);
    return [
      `  ${name}:`,
      ...list('reserve', whom, () => ', count: 1'),
      ...(random.chance(shares.priority) ? list('priority', whom, () => ', level: 1') : []),
      ...random.pick([
        [],
        list('exclude', others),
        list('include', whom),
        isLimitable ? list('max', others, () => ', count: 1') : [],
      ]),
    ];
  });
  const groups = directoryGroups.map((name) => `  ${name}: { directory: ${name} }`);
  return [noPolicy, 'groups:', ...groups, 'features:', ...rules].join('\n');
}

/** Generates the rules of one feature, or those for all features. */
function generateRules(random: SeededRandom, name: string, features: readonly Feature[]): readonly string[] {
  const lingerSeconds = Math.max(...features.map((feature) => feature.lingerSeconds ?? 0));
  const overdraft = Math.max(...features.map((feature) => feature.overdraft ?? 0));
  const seats = Math.max(...features.map(countedSeats));
  const whom = (count: number): readonly string[] => Array.from({ length: count }, () => generateWhom(random));
  const rules = [
    // A limit of one seat has no effect if there is one seat.
    ...(seats > 1 && random.chance(shares.max)
      ? list('max', [...whom(1), random.pick(crowds)], () => `, count: ${random.between(1, Math.min(2, seats - 1))}`)
      : []),
    ...(random.chance(shares.reserve)
      ? list(
          'reserve',
          [random.pick(['group: kept', `project: ${projects[0]}`, `address: ${ranges[1]}`])],
          () => ', count: 1',
        )
      : []),
    ...(random.chance(shares.priority) ? list('priority', whom(2), () => `, level: ${random.between(1, 3)}`) : []),
    ...(random.chance(shares.exclude) ? list('exclude', whom(1)) : []),
    ...(random.chance(shares.include) ? list('include', whom(3)) : []),
    ...(random.chance(shares.linger) ? [`    linger: ${lingerSeconds + random.between(1, 2)}s`] : []),
    ...(overdraft > 0 && random.chance(shares.overdraft) ? [`    overdraft: ${overdraft - 1}`] : []),
    ...(random.chance(shares.idle) ? [`    idle: ${random.between(1, 3)}s`] : []),
  ];
  return rules.length > 0 ? [`  ${name}:`, ...rules] : [];
}

/** A list of rules, one per line. */
function list(kind: string, whom: readonly string[], more: () => string = () => ''): readonly string[] {
  return [`    ${kind}:`, ...[...new Set(whom)].map((one) => `      - { ${one}${more()} }`)];
}

function generateWhom(random: SeededRandom): string {
  const name = random.pick(named);
  return random.pick([
    `user: ${userOf(name)}`,
    "user: '*'",
    'group: some',
    `host: ${name}`,
    "host: '*'",
    'hostGroup: farm',
    `display: '${random.pick(displays)}'`,
    "display: '*'",
    `address: '${addressOf(name)}'`,
    `address: ${random.pick(ranges)}`,
    "address: '*'",
    `project: ${random.pick(projects)}`,
    "project: '*'",
    `product: ${random.pick(productNames)}`,
    "product: '*'",
  ]);
}

function of(features: readonly Feature[], wanted: string): readonly Feature[] {
  return features.filter(({ name }) => name === wanted);
}

function userOf(name: string): string {
  return `'user of ${name}'`;
}
