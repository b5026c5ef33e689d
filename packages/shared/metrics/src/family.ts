import { Histogram } from './histogram.ts';

/** A value with the values of its labels. Without a value the series is left out. */
export type Sample = readonly [value: number | boolean | Histogram | undefined, ...labels: string[]];

/** A metric whose series are read from a source at each scrape. */
export interface Family<Source> {
  readonly name: string;
  /** Default: a counter if the name ends in `_total`, else a gauge. */
  readonly type?: 'histogram';
  readonly help: string;
  readonly labels: readonly string[];
  readonly samples: (source: Source) => Iterable<Sample>;
}

/** A metric without labels. */
export function single<Source>(name: string, help: string, value: (source: Source) => Sample[0]): Family<Source> {
  return { name, help, labels: [], samples: (source) => [[value(source)]] };
}

const samplesPerStep = 250;

/**
 * Writes metrics in Prometheus's text format, yielding often. prom-client writes each metric in one step, which with 10
 * 000 features would delay checkouts and Raft messages.
 */
export function* writeFamilies<Source>(families: readonly Family<Source>[], source: Source): Generator<void, string> {
  const parts: string[] = [];
  for (const { name, type, help, labels, samples } of families) {
    const lines = [
      `# HELP ${name} ${help}\n# TYPE ${name} ${type ?? (name.endsWith('_total') ? 'counter' : 'gauge')}\n`,
    ];
    let seen = 0;
    for (const [value, ...values] of samples(source)) {
      if (value instanceof Histogram)
        for (const [suffix, number, bound] of value.series()) {
          const all = bound === undefined ? values : [...values, numberText(bound)];
          lines.push(`${name}${suffix}${labelsText([...labels, 'le'], all)} ${number}\n`);
        }
      else if (value !== undefined) lines.push(`${name}${labelsText(labels, values)} ${numberText(value)}\n`);
      if (++seen % samplesPerStep > 0) continue;
      parts.push(lines.splice(0).join(''));
      yield;
    }
    parts.push(lines.join(''));
  }
  return parts.join('');
}

const numberText = (value: number | boolean): string => (value === Infinity ? '+Inf' : String(Number(value)));

function labelsText(names: readonly string[], values: readonly string[]): string {
  return values.length === 0 ? '' : `{${values.map((value, at) => `${names[at]}="${escaped(value)}"`).join(',')}}`;
}

function escaped(value: string): string {
  return /["\\\n]/.test(value) ? value.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n') : value;
}
