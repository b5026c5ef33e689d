import { usageError } from '../system/usage-error.ts';

/** The number of seats that a request asks for of one feature. */
export interface SeatCount {
  readonly count: number;
  /** The smallest acceptable number of seats. */
  readonly countMin?: number;
}

/** One `--feature`, `--count` or `--count-min` of a command line. */
export interface CountArgument {
  readonly option: 'feature' | 'count' | 'count-min';
  readonly value: string;
}

/** The last `--count` and `--count-min` of a command line, and all arguments that decide which feature they are for. */
export interface CountOptions extends SeatCount {
  /** In the order of the command line. */
  readonly countArguments?: readonly CountArgument[];
}

/**
 * The count of each feature, in the order of `features`. A single `--count` and a single `--count-min` apply to all
 * features. If either is repeated, each applies to the `--feature` before it. Throws a usage error if the command line
 * is ambiguous, or if a minimum is above its count.
 */
export function featureCounts(features: readonly string[], options: CountOptions): readonly SeatCount[] {
  const { countArguments: given = [] } = options;
  const repeated = [valuesOf('count', given), valuesOf('count-min', given)].filter(({ length }) => length > 1);
  const shared = (): readonly SeatCount[] => features.map(() => checkedCount(options));
  if (features.length === 1 || repeated.length === 0) return shared();
  const [beforeFeatures = [], ...groups] = groupedByFeature(given);
  const problem = ambiguityOf(beforeFeatures, groups);
  if (problem === undefined)
    return groups.map((group) =>
      checkedCount({ count: valuesOf('count', group)[0] ?? options.count, countMin: valuesOf('count-min', group)[0] }),
    );
  if (repeated.every((values) => new Set(values).size === 1)) return shared();
  throw usageError(problem);
}

/** The count without other options. Throws a usage error if its minimum is above it. */
export function checkedCount({ count, countMin }: SeatCount): SeatCount {
  if (countMin === undefined) return { count };
  if (countMin > count) throw usageError(`--count-min ${countMin} must not be greater than --count ${count}.`);
  return { count, countMin };
}

type Group = readonly CountArgument[];

const valuesOf = (wanted: CountArgument['option'], group: Group): readonly number[] =>
  group.filter(({ option }) => option === wanted).map(({ value }) => Number(value));

/** The arguments before the first `--feature`, and then each `--feature` with the arguments that follow it. */
function groupedByFeature(given: Group): readonly Group[] {
  const groups: CountArgument[][] = [[]];
  for (const argument of given) {
    if (argument.option === 'feature') groups.push([argument]);
    else groups.at(-1)?.push(argument);
  }
  return groups;
}

/** Why repeated counts can't be assigned to features, if they can't. */
function ambiguityOf(beforeFeatures: Group, groups: readonly Group[]): string | undefined {
  if (groups.length === 0)
    return 'This command accepts only one --count and one --count-min, which apply to all features. Use `lic run` for per-feature counts.';
  const hasOwnCounts = valuesOf('count', [beforeFeatures, ...groups].flat()).length > 1;
  const stray = beforeFeatures.find(({ option }) => hasOwnCounts || option === 'count-min');
  const fault =
    stray === undefined
      ? groups.map((group) => faultOf(group, hasOwnCounts)).find((text) => text !== undefined)
      : `--${stray.option} ${stray.value} comes before the first --feature`;
  if (fault === undefined) return undefined;
  return `The counts are ambiguous: ${fault}. Give one --count for all features, or one after each: --feature solver --count 1 --feature mesher --count 16.`;
}

function faultOf(group: Group, needsCount: boolean): string | undefined {
  const feature = `--feature ${group[0]?.value}`;
  if (needsCount && valuesOf('count', group).length === 0) return `${feature} is not followed by --count`;
  const twice = (['count', 'count-min'] as const).find((option) => valuesOf(option, group).length > 1);
  return twice === undefined ? undefined : `${feature} is followed by more than one --${twice}`;
}
