interface Versioned {
  readonly name: string;
  readonly version: string;
}

/** The packages that a feature's seats come from, and the features that they cover. */
interface Coverage extends Versioned {
  readonly package?: readonly (Versioned & { readonly seats?: number | undefined })[] | undefined;
  readonly packages?: readonly { readonly name: string; readonly count: number | 'uncounted' }[] | undefined;
  readonly suite?: readonly Versioned[] | undefined;
  readonly tokens?: readonly (Versioned & { readonly tokens: number })[] | undefined;
}

/** Sentences about packages, suites and tokens of a feature. */
export function coverageTexts({
  name,
  version,
  package: components,
  packages,
  suite,
  tokens,
}: Coverage): readonly string[] {
  const text = <One>(what: string, list: readonly One[] | undefined, one: (item: One) => string): readonly string[] =>
    list === undefined ? [] : [`${name} ${version} ${what}: ${list.map(one).join(', ')}`];
  return [
    ...text('is a package, each of', components, ({ seats = 1, ...one }) => `${seats} ${nameOf(one)}`),
    ...text('gets seats from packages', packages, (one) => `${one.count} from ${one.name}`),
    ...text('is a suite of', suite, nameOf),
    ...text('is a token pool, where a seat costs', tokens, (one) => `${one.tokens} for ${nameOf(one)}`),
  ];
}

function nameOf({ name, version }: Versioned): string {
  return `${name} ${version}`;
}
