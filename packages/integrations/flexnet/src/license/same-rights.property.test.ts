import { type License, parseLicense, parseTerms, seatTimelines, type Terms } from '@lic/core';
import { combineLicenses, seatsServing, stepAt, stepCount } from '@lic/core/internal';
import { dayMs } from '@lic/runtime/internal/durations';
import { generatedInput } from '@lic/testkit';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { importLicense } from './import-license.ts';
import { flexnetSeats, type Line, type PackageLine, type Site } from './testing/counting-model.ts';

/** Day 0, on which the files are converted. The days around it include the turn of a year. */
const nowMs = Date.UTC(2030, 11, 30, 12);
const days = [0, 1, 2, 3, 4, 5, 6, 7];

/** Each FlexNet version, and what the reference page tells a release with that version to request. */
const requests = new Map([
  ['5', '5'],
  ['5.0', '5.0'],
  ['5.02', '5.0.2'],
  ['5.1', '5.1'],
  ['5.2', '5.2'],
  ['5.200', '5.2'],
  ['6.0', '6.0'],
  ['6.15', '6.1.5'],
  ['6.3', '6.3'],
  ['7.0', '7.0'],
]);

/** What the generated files contain. Narrow kinds reach their rare cases in few runs. */
interface Kind {
  readonly keywords: readonly Line['keyword'][];
  readonly names: readonly string[];
  readonly versions: readonly string[];
  readonly filesMax: number;
  /** Whether lines also have `sort`, `SUPERSEDE`, `OVERDRAFT` and uncounted seats. */
  readonly hasExtras: boolean;
}

const plain: Kind = { keywords: [], names: ['a'], versions: ['5.0', '6.0', '7.0'], filesMax: 1, hasExtras: false };
const versions = [...requests.keys()];
const kinds: Readonly<Record<string, Kind>> = {
  upgrades: { ...plain, keywords: ['INCREMENT', 'UPGRADE'] },
  'decimal versions': { ...plain, keywords: ['INCREMENT'], versions },
  'several files': { ...plain, keywords: ['FEATURE'], filesMax: 3 },
  packages: { ...plain, keywords: ['INCREMENT', 'UPGRADE'], names: ['p'], hasExtras: true },
  'sorted lines': { ...plain, keywords: ['FEATURE'], hasExtras: true },
  everything: {
    keywords: ['FEATURE', 'INCREMENT', 'UPGRADE'],
    names: ['a', 'b', 'p'],
    versions,
    filesMax: 3,
    hasExtras: true,
  },
};

const maybe = <Value>(value: fc.Arbitrary<Value>): fc.Arbitrary<Value | undefined> =>
  fc.option(value, { nil: undefined, freq: 2 });

function sitesOf(kind: Kind): fc.Arbitrary<Site> {
  const extra = <Value>(...values: Value[]): fc.Arbitrary<Value | undefined> =>
    kind.hasExtras ? maybe(maybe(fc.constantFrom(...values))) : fc.constant(undefined);
  const version = fc.constantFrom(...kind.versions);
  const day = maybe(fc.integer({ min: -3, max: 6 }));
  const line = fc
    .record<Line>({
      keyword: fc.constantFrom(...kind.keywords),
      name: fc.constantFrom(...kind.names),
      version,
      from: fc.oneof(fc.constant('5.0'), version),
      count: fc.constantFrom(1, 2, 3, 5, 8, ...(kind.hasExtras ? [Infinity] : [])),
      overdraft: extra(1, 2),
      start: day,
      expiry: day,
      issued: day,
      sort: extra(10, 10, 200),
      supersede: extra<readonly string[]>([], ['a'], ['b', 'p']),
    })
    .filter(({ start = -Infinity, expiry = Infinity }) => start <= expiry)
    .filter(({ keyword, count }) => keyword !== 'UPGRADE' || count < Infinity)
    .filter(({ supersede, issued, start }) => supersede === undefined || (issued ?? start) !== undefined);
  const component = fc.record({
    name: fc.constantFrom('a', 'b'),
    version: maybe(version),
    count: maybe(fc.constant(3)),
  });
  const bundle = fc.record<PackageLine>({
    name: fc.constant('p'),
    version: maybe(version),
    isSuite: fc.boolean(),
    components: fc.uniqueArray(component, { minLength: 1, selector: ({ name }) => name }),
  });
  return fc.record({
    packages: fc.array(bundle, { maxLength: kind.names.includes('p') ? 2 : 0 }),
    files: fc.array(fc.array(line, { minLength: 1, maxLength: 6 }), { minLength: 1, maxLength: kind.filesMax }),
  });
}

function dateOf(day: number): string {
  return new Date(nowMs + day * dayMs).toUTCString().slice(5, 16).replaceAll(' ', '-');
}

function lineText(line: Line, serial: string): string {
  const { keyword, name, from, version, count, overdraft, start, expiry, issued, sort, supersede } = line;
  return [
    `${keyword} ${name} acmed ${keyword === 'UPGRADE' ? `${from} ` : ''}${version}`,
    expiry === undefined ? 'permanent' : dateOf(expiry),
    count === Infinity ? 'uncounted HOSTID=ANY' : count,
    start === undefined ? [] : `START=${dateOf(start)}`,
    issued === undefined ? [] : `ISSUED=${dateOf(issued)}`,
    overdraft === undefined ? [] : `OVERDRAFT=${overdraft}`,
    sort === undefined ? [] : `sort=${sort}`,
    supersede === undefined ? [] : `SUPERSEDE${supersede.length === 0 ? '' : `="${supersede.join(' ')}"`}`,
    `DUP_GROUP=UH SN=${serial}`,
  ]
    .flat()
    .join(' ');
}

function packageText({ name, version = '', isSuite, components }: PackageLine): string {
  const list = components.map((one) => [one.name, one.version, one.count].join(':').replace(/:+$/, ''));
  return `PACKAGE ${name} acmed ${version} COMPONENTS="${list.join(' ')}" ${isSuite ? 'OPTIONS=SUITE' : ''}`;
}

function filesOf({ packages, files }: Site): { name: string; text: string }[] {
  return files.map((lines, file) => {
    const texts = lines.map((line, at) => lineText(line, `${file}-${at}`));
    return { name: `${file}.lic`, text: ['SERVER lic1 ANY', ...packages.map(packageText), ...texts].join('\n') };
  });
}

/** The license with these terms, once the server's key and the licensee are filled in. Its signature is not valid. */
function licenseOf(terms: Terms, at: number): License {
  const key = 'ed25519:9jjZsEmTHyasQpn93so6J7Tr3ZKTr3CVjn8MxfzBLMQ';
  const filled = parseTerms({ ...terms, licensee: 'Test', servers: terms.servers.map((one) => ({ ...one, key })) });
  const signature = { alg: 'Ed25519', keyId: '0123456789abcdef', value: 'A'.repeat(86) };
  return parseLicense(JSON.stringify({ ...filled, lic: 1, id: `L${at}`, issuedAt: '2030-01-01T00:00:00Z', signature }));
}

/** Where the converted licenses, loaded together, grant other numbers of seats than FlexNet. */
function differences(site: Site, asked: readonly string[]): readonly string[] {
  const { terms, moreTerms } = importLicense(filesOf(site), { nowMs })!;
  const licenses = terms.features.length === 0 ? [] : [combineLicenses([terms, ...moreTerms].map(licenseOf))];
  const serving = seatsServing(seatTimelines(licenses, nowMs));
  return days.flatMap((day) =>
    ['a', 'b', 'p'].flatMap((feature) =>
      asked.flatMap((version) => {
        const expected = flexnetSeats(site, day, feature, version);
        const granted = serving(feature, requests.get(version)!, (timeline) => {
          const step = stepAt(timeline, nowMs + day * dayMs);
          return stepCount(step) + (step.overdraft ?? 0);
        });
        return granted === expected ? [] : `${dateOf(day)} ${feature} ${version}: ${granted}, not ${expected}`;
      }),
    ),
  );
}

it.each(Object.entries(kinds))(
  'generated input: the licenses grant what FlexNet does, for each day, feature and version: %s',
  { tags: 'slow' },
  (_, kind) => {
    fc.assert(
      fc.property(sitesOf(kind), (site) => {
        const texts = filesOf(site).map(({ text }) => text);
        expect(differences(site, kind.versions), texts.join('\n\n')).toEqual([]);
      }),
      generatedInput(process.env, 60),
    );
  },
);
