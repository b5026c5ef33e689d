import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { parseServerConfig } from '@lic/common/src/config/server-config.ts';
import { withoutSchemaEntry } from '@lic/common/src/files/schema-entry.ts';
import { type SchemaKind, schemaKinds } from '@lic/common/src/files/schema-kinds.ts';
import { parseTerms } from '@lic/core';
import { parsePolicy } from '@lic/core/internal/policy-text';
import { errorMessage } from '@lic/interfaces';
import { catalogMeanings, termsMeanings } from '@lic/setup/src/schemas/key-meanings.ts';
import { sampleTerms } from '@lic/setup/src/triad/sample-terms.ts';
import { inRepository } from '@lic/support/repository';
import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { lic } from '../../../testing/lic.ts';
import { schemaErrors, shippedSchemaPath } from '../../../testing/schema-validator.ts';

interface Node {
  readonly properties?: Readonly<Record<string, Node>>;
  readonly description?: string;
  readonly items?: Node;
  readonly additionalProperties?: Node | boolean;
}

const shipped = (kind: SchemaKind): Node => JSON.parse(readFileSync(shippedSchemaPath(kind), 'utf8')) as Node;

/** Each key of a schema, with its path. */
function keysIn({ properties = {}, items, additionalProperties }: Node, path = ''): [string, Node][] {
  const own = Object.entries(properties).flatMap(([key, node]): [string, Node][] => [
    [`${path}${key}`, node],
    ...keysIn(node, `${path}${key}.`),
  ]);
  return [
    ...own,
    ...[items, additionalProperties].flatMap((one) => (typeof one === 'object' ? keysIn(one, path) : [])),
  ];
}

describe.each(schemaKinds)('the %s schema', { tags: 'slow' }, (kind) => {
  it('is shipped as lic schema prints it; LIC_GENERATE=1 writes it', async () => {
    const { stdout } = await lic('schema', kind);
    if (process.env['LIC_GENERATE'] === '1') writeFileSync(shippedSchemaPath(kind), stdout);
    expect(readFileSync(shippedSchemaPath(kind), 'utf8')).toBe(stdout);
  });

  it('describes every key, without links into the manual', () => {
    const undescribed = keysIn(shipped(kind)).filter(
      ([, { description }]) => !/^(?!Expected:)./.test(description ?? ''),
    );
    expect(undescribed.map(([path]) => path)).toEqual([]);
    expect(JSON.stringify(shipped(kind))).not.toContain('.md');
  });
});

it.each([
  ['terms', termsMeanings],
  ['catalog', catalogMeanings],
] as const)('the meanings of the %s are for keys that exist', (kind, meanings) => {
  const paths = keysIn(shipped(kind)).map(([path]) => path);
  // The features of a product lack some keys of a license's features.
  const unused = Object.keys(meanings).filter(
    (path) => !paths.includes(path) && !path.startsWith('products.features.'),
  );
  expect(unused).toEqual([]);
});

it('states the default of a key whose absence the server must notice', () => {
  expect(shipped('config').properties?.['lease']?.description).toMatch(/ Default: `\d+s`\.$/);
});

const feature = { name: 'compare', version: '12.0', count: 5 };
const least = {
  config: {
    license: 'a.lic',
    vendorKey: 'vendor.pub',
    identity: 'id.key',
    data: 'data',
    listen: ['tls://0.0.0.0:7411'],
  },
  policy: { policy: 1 },
  terms: { vendor: 'acme', licensee: 'Example Ltd', servers: [], features: [{ ...feature, days: 30 }] },
  catalog: { vendor: 'acme', products: {} },
} satisfies Record<SchemaKind, object>;

describe('the examples', { tags: 'slow' }, () => {
  /** The kind of a block in the manual, and the whole file that it may be a part of. */
  function asFile(value: object): readonly [SchemaKind, object] | undefined {
    const keys = Object.keys(value);
    const items = [value].flat();
    if (items.every((one) => 'name' in one && 'version' in one && 'count' in one))
      return ['terms', { ...least.terms, features: items }];
    if (keys.includes('policy')) return ['policy', value];
    if (keys.includes('licensee')) return keys.includes('signature') ? undefined : ['terms', value];
    const kind = (['config', 'catalog'] as const).find((one) => (keys[0] ?? '') in (shipped(one).properties ?? {}));
    return kind && [kind, { ...least[kind], ...value }];
  }

  it('in the manual are valid', () => {
    const pages = readdirSync(inRepository('docs'), { recursive: true, encoding: 'utf8' });
    const blocks = pages
      // A custom build has a schema of its own.
      .filter((page) => page.endsWith('.md') && !page.endsWith('custom-command.md'))
      .flatMap((page) => [
        ...readFileSync(inRepository(`docs/${page}`), 'utf8').matchAll(/```(yaml|json).*\n([^`]*)```/g),
      ]);
    // Other JSON has several messages, is abridged, or is an order.
    const written = blocks.filter(([, language, text = '']) => language === 'yaml' || /^[[{]\n[^…]*$/.test(text));
    const files = written.map(([, , text = '']) => asFile(parse(text) as object)).filter((file) => file !== undefined);
    for (const kind of schemaKinds) expect(files.filter(([one]) => one === kind).length).toBeGreaterThanOrEqual(3);
    expect(files.flatMap(([kind, value]) => schemaErrors(kind, value).map((error) => [value, error]))).toEqual([]);
  });

  it('that lic ships are valid', () => {
    const read = (path: string): string => readFileSync(inRepository(path), 'utf8');
    const sample = read('packaging/linux/config.yaml').replaceAll(/^#(?=\w+: )/gm, '');
    const [, consoleExample = ''] = read('apps/console/src/views/policy/policy-example.ts').split('= `');
    expect(schemaErrors('config', parse(sample))).toEqual([]);
    expect(schemaErrors('terms', parse(read('examples/acme.terms.json')))).toEqual([]);
    expect(schemaErrors('terms', sampleTerms)).toEqual([]);
    expect(schemaErrors('policy', parse(consoleExample.split('`;')[0] ?? ''))).toEqual([]);
  });
});

it.each<[SchemaKind, object]>([
  ['config', { listen: undefined }],
  ['config', { listen: ['0.0.0.0:7411'] }],
  ['config', { lease: 60 }],
  ['config', { lease: '60 seconds' }],
  ['config', { loglevel: 'info' }],
  ['config', { holdUpgrade: 'yes' }],
  ['config', { consensus: { kind: 'etcd' } }],
  ['config', { alerts: { webhooks: [{ url: 'https://chat.example.com', format: 'Slack' }] } }],
  ['terms', { features: [{ ...feature, version: 12 }] }],
  ['terms', { features: [{ ...feature, expiresAt: '31.12.2030' }] }],
  ['terms', { features: [{ ...feature, expires: '2030-12-31' }] }],
  ['terms', { servers: [{ rank: 1, name: 'a', key: 'FILL IN' }] }],
  ['catalog', { products: { studio: { features: [{ ...feature, expiresAt: '2030-12-31' }] } } }],
  ['catalog', { products: { studio: { features: [{ ...feature, version: 12 }] } } }],
  ['catalog', { activation: { earlyMoves: '250%' } }],
])('the %s schema finds the mistake in %j', { tags: 'slow' }, (kind, mistake) => {
  expect(schemaErrors(kind, least[kind])).toEqual([]);
  expect(schemaErrors(kind, { ...least[kind], ...mistake })).not.toEqual([]);
});

describe("the policy's schema and its parser", { tags: 'slow' }, () => {
  const subjects = [{ user: 'ann' }, { group: 'a' }, { host: 'h' }, { hostGroup: 'lab' }, { display: 'd' }];
  const complete = {
    policy: 1,
    ignoreCase: true,
    patterns: true,
    domains: ['EXAMPLE'],
    groups: { a: ['ann'], b: { directory: 'Design', members: ['ben'] } },
    hostGroups: { lab: ['h'] },
    features: {
      cad: {
        exclude: [...subjects, { project: 'p' }, { product: 'q' }],
        ...Object.fromEntries(['include', 'includeBorrow', 'excludeBorrow'].map((kind) => [kind, [{ user: 'ann' }]])),
        max: [{ user: 'ann', count: 2 }],
        reserve: [{ user: 'ann', count: 2 }],
        priority: [{ user: 'ann', level: 2 }],
        idle: '30m',
        linger: '1h',
        overdraft: 1,
        borrow: { longest: '7d', countMax: 2, keep: 1 },
      },
    },
    prices: {
      currency: 'EUR',
      features: { cad: { perYear: 1, from: '2030-01-31' }, a: { perMonth: 1 }, b: { perUnit: 1 } },
    },
  };
  const wrongValues = [null, true, 0, -1, 1.5, 2_000_000, '', 'x', '0m', [], {}];

  /** Every document that differs in one place: by another value, a missing key or a further key. */
  function variantsOf(value: unknown): unknown[] {
    if (typeof value !== 'object' || value === null) return wrongValues;
    if (Array.isArray(value)) return [...wrongValues, ...variantsOf(value[0]).map((item) => [item])];
    const inner = Object.entries(value).flatMap(([key, one]) =>
      [undefined, ...variantsOf(one)].map((variant) => ({ ...value, [key]: variant })),
    );
    return [...wrongValues, { ...value, host: 'h' }, ...inner];
  }

  function refusalOf(document: unknown): string | undefined {
    try {
      parsePolicy(JSON.stringify(document));
      return undefined;
    } catch (error) {
      return errorMessage(error);
    }
  }

  it('agree on a complete policy, and on each small change to it', () => {
    expect([refusalOf(complete), schemaErrors('policy', complete)]).toEqual([undefined, []]);
    const { features, prices, ...others } = complete;
    const parts = [
      ...variantsOf(others),
      ...variantsOf(prices).map((one) => ({ policy: 1, prices: one })),
      ...Object.entries(features.cad).flatMap(([kind, rule]) =>
        variantsOf({ cad: { [kind]: rule } }).map((one) => ({ policy: 1, features: one })),
      ),
    ];
    const disputed = parts.filter(
      (one) => (refusalOf(one) === undefined) !== (schemaErrors('policy', one).length === 0),
    );
    expect(disputed.map((one) => JSON.stringify(one))).toEqual([]);
  });

  it.each([
    ['', { x: 1 }],
    ['features.', { features: { cad: { x: 1 } } }],
    ['features.max.', { features: { cad: { max: [{ x: 1 }] } } }],
    ['features.borrow.', { features: { cad: { borrow: { x: 1 } } } }],
    ['prices.', { prices: { x: 1 } }],
  ])('know the same keys at "%s"', (path, unknown) => {
    const [, listed = ''] = /Valid \w+ are ([^.]+)/.exec(refusalOf({ policy: 1, ...unknown }) ?? '') ?? [];
    const keys = keysIn(shipped('policy'))
      .filter(([one]) => one.startsWith(path))
      .map(([one]) => one.slice(path.length));
    expect(keys.filter((key) => /^\w+$/.test(key)).sort()).toEqual(listed.split(/, | and /).sort());
  });
});

describe('the key $schema', () => {
  const $schema = './any.schema.json';

  it.each(schemaKinds)('is allowed by the %s schema', { tags: 'slow' }, (kind) => {
    expect(schemaErrors(kind, { $schema, ...least[kind] })).toEqual([]);
  });

  it('is no part of a configuration, or of the terms that are signed', () => {
    const configOf = (value: object) => parseServerConfig(JSON.stringify(value), 'lic.json');
    expect(configOf({ $schema, ...least.config })).toEqual(configOf(least.config));
    expect(parseTerms(JSON.stringify({ $schema, ...least.terms }))).toEqual(least.terms);
  });

  it.each([
    ['YAML', (value: object) => stringify(value)],
    ['JSON', (value: object) => JSON.stringify(value, null, 2)],
  ])('is removed from a policy in %s, whose other lines stay in place', (_, format) => {
    const policy = { policy: 1, groups: { $schema: ['ann'] } };
    for (const text of [format({ $schema, ...policy }), format({ ...policy, $schema })]) {
      const sent = withoutSchemaEntry(text);
      expect(parsePolicy(sent).groups).toEqual(policy.groups);
      expect(sent.split('\n')).toHaveLength(text.split('\n').length);
    }
  });
});
