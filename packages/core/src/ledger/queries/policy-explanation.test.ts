import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { PolicyDocument, RequesterAttributes } from '../../policy/document.ts';
import { allSteps } from '../../steps/all-steps.ts';
import type { Denial } from '../contract/denial.ts';
import type { DenialCode } from '../contract/denial-codes.ts';
import { LedgerFixture, type TestFeature } from '../testing/ledger-fixture.ts';
import { applyRules, type TestRule } from '../testing/policy-fixture.ts';

const runs = Number(process.env.LIC_MODEL_RUNS ?? 60);

const users = ['ann', 'bob', 'cem'];
const hosts = ['geo-1', 'geo-2', 'desk'];
const addresses = ['10.1.0.1', '10.2.0.1', '192.168.0.1'];
const features = ['draw', 'mesh', 'studio', 'units'];

const terms = fc.record(
  {
    count: fc.integer({ min: 1, max: 6 }),
    overdraft: fc.constant(1),
    sharedBy: fc.constantFrom(['user'] as const, ['host'] as const, ['user', 'host'] as const),
  },
  { requiredKeys: ['count'] },
);
const version = '1.0';
const suite = [
  { name: 'draw', version },
  { name: 'mesh', version },
];
const tokens = [
  { name: 'draw', version, tokens: 2 },
  { name: 'mesh', version, tokens: 3 },
];

/** Features with seats of their own in up to two versions, from a suite, from tokens, or from several of these. */
const licenses = fc
  .tuple(terms, terms, terms, fc.integer({ min: 3, max: 9 }))
  .map(([older, newer, studio, count]): TestFeature[] => [
    { name: 'draw', ...older },
    { name: 'draw', version: '2.0', ...newer },
    { name: 'studio', suite, ...studio },
    { name: 'units', tokens, count },
  ])
  .chain((all) => fc.subarray(all, { minLength: 1 }));

const subjects = fc.constantFrom(
  ...([
    { by: 'user', name: 'ann' },
    { by: 'user', name: '*' },
    { by: 'group', name: 'interns' },
    { by: 'host', name: 'desk' },
    { by: 'host', name: '*' },
    { by: 'hostGroup', name: 'geo' },
    { by: 'address', name: '10.1.0.0/16' },
    { by: 'address', name: '10.0.0.0/8' },
  ] as const),
);
const rules = fc.record({
  feature: fc.constantFrom(...features, '*'),
  kind: fc.constantFrom(...(['exclude', 'include', 'max', 'max', 'max', 'reserve'] as const)),
  subject: subjects,
  count: fc.integer({ min: 1, max: 4 }),
});
const policies = fc
  .uniqueArray(rules, {
    minLength: 1,
    maxLength: 5,
    selector: ({ feature, kind, subject }) => JSON.stringify([feature, kind, subject]),
  })
  .map(
    (drawn): PolicyDocument => ({
      groups: { interns: ['bob', 'cem'] },
      hostGroups: { geo: ['geo-1', 'geo-2'] },
      rules: drawn
        .filter(({ kind, subject }) => kind !== 'reserve' || subject.name !== '*')
        .map(({ feature, kind, subject, count }, at) => ({
          line: at + 1,
          feature,
          kind,
          ...subject,
          ...((kind === 'max' || kind === 'reserve') && { count }),
        })),
    }),
  );

const requests = fc.record({
  feature: fc.constantFrom(...features, 'draw', 'mesh'),
  user: fc.constantFrom(...users),
  host: fc.constantFrom(...hosts),
  address: fc.constantFrom(...addresses),
  waitMs: fc.constantFrom(0, 0, 60_000),
});
type Request = typeof requests extends fc.Arbitrary<infer Value> ? Value : never;

const histories = fc.array(
  fc.oneof(
    { weight: 12, arbitrary: fc.record({ request: requests }) },
    { weight: 1, arbitrary: fc.record({ policy: policies }) },
    { weight: 1, arbitrary: fc.record({ license: licenses }) },
  ),
  { minLength: 6, maxLength: 20 },
);

const attributesOf = (known: Pick<RequesterAttributes, 'user'> & Partial<RequesterAttributes>): RequesterAttributes => {
  const { user, host = '', address = '' } = known;
  return { user, host, address, project: '', product: '', display: '' };
};

function checkOut(fixture: LedgerFixture, { feature, user, host, address, waitMs }: Request): Denial | undefined {
  const reply = fixture.client(`c${fixture.index}`, { user, host }).checkout(feature, { address, waitMs });
  return reply.kind === 'denied' ? reply.denial : undefined;
}

/** Checks `holds` before each checkout of random histories. It makes that checkout itself. */
function forAnyState(holds: (fixture: LedgerFixture, request: Request) => void): void {
  const property = fc.property(licenses, policies, histories, (license, document, history) => {
    const fixture = new LedgerFixture(license);
    expect(fixture.reply({ kind: 'policy', text: '', document }).kind).toBe('ok');
    for (const step of history) {
      if ('license' in step) fixture.install(step.license);
      else if ('policy' in step) fixture.run({ kind: 'policy', text: '', document: step.policy });
      else holds(fixture, step.request);
    }
  });
  fc.assert(property, { numRuns: runs });
}

it('predicts the verdict and the rule of the real checkout, and changes nothing', { tags: 'slow' }, () => {
  forAnyState((fixture, request) => {
    const hash = fixture.ledger.hash();
    const { allowed, code, rule } = fixture.ledger.explainPolicy(request.feature, attributesOf(request));
    expect(fixture.ledger.hash()).toBe(hash);
    const denial = checkOut(fixture, { ...request, waitMs: 0 });
    if (denial?.code === 'UNKNOWN_FEATURE') return;
    const isByRule = ['EXCLUDED', 'NOT_INCLUDED', 'MAX_REACHED'].includes(denial?.code ?? '');
    expect(allowed).toBe(!isByRule);
    if (isByRule) expect(denial).toMatchObject({ code, rule: { where: `line ${rule?.line}`, text: rule?.text } });
    if (request.waitMs > 0) checkOut(fixture, request);
  });
});

it('gives a verdict without a host and an address only if it holds for all of them', { tags: 'slow' }, () => {
  forAnyState((fixture, request) => {
    const { ledger } = fixture;
    const { feature, user } = request;
    for (const known of [{}, { host: request.host }, { address: request.address }]) {
      const requester = attributesOf({ user, ...known });
      const { allowed, code } = ledger.explainPolicy(feature, requester);
      if (ledger.locationDependencies?.(feature, requester, code).length !== 0) continue;
      for (const host of hosts)
        for (const address of addresses)
          expect(ledger.explainPolicy(feature, attributesOf({ user, host, address, ...known })).allowed).toBe(allowed);
    }
    checkOut(fixture, request);
  });
});

it('shows the price in the version of a token pool that a checkout takes', () => {
  const unitsOf = (poolVersion: string, price: number): TestFeature => ({
    name: 'units',
    version: poolVersion,
    count: 9,
    tokens: [{ name: 'draw', version, tokens: price }],
  });
  const fixture = new LedgerFixture([unitsOf('1.0', 2), unitsOf('2.0', 3)]);
  applyRules(fixture, [{ feature: 'units', kind: 'max', by: 'user', name: '*', count: 6 }]);
  const { pools } = fixture.ledger.explainPolicy('draw', attributesOf({ user: 'ann' }));
  expect(pools).toMatchObject([{ feature: 'units', kind: 'tokens', price: 2 }]);
  fixture.client('ann').take('draw');
  expect(fixture.ledger.pools().map(({ inUse }) => inUse)).toEqual([2, 0]);
});

it.each([
  ['draw', 'exclude', 'ann', 'EXCLUDED'],
  ['draw', 'include', 'bob', 'NOT_INCLUDED'],
  ['pages', 'exclude', 'ann', 'EXCLUDED'],
  ['unlicensed', 'exclude', 'ann', 'EXCLUDED'],
] as const)('names the rule that denies %s: %s %s', (feature, kind, name, code) => {
  const fixture = new LedgerFixture([
    { name: 'draw', count: 1 },
    { name: 'pages', count: 9, metered: 'day' },
  ]);
  applyRules(fixture, [
    { feature: '*', kind: 'priority', by: 'user', name: 'ann', count: 5 },
    { feature: '*', kind, by: 'user', name },
  ]);
  const explanation = fixture.ledger.explainPolicy(feature, attributesOf({ user: 'ann' }));
  const rule = { line: 2 };
  expect(explanation).toMatchObject({ allowed: false, code, rule, barredBy: rule, priorityRule: { line: 1 } });
  expect(explanation).not.toHaveProperty('pools');
});

it('names the limit that is reached, and not an earlier one', () => {
  const fixture = new LedgerFixture([{ name: 'draw', count: 9 }]);
  applyRules(fixture, [
    { feature: 'draw', kind: 'max', by: 'user', name: '*', count: 5 },
    { feature: 'draw', kind: 'max', by: 'host', name: '*', count: 1 },
  ]);
  fixture.client('bob', { host: 'desk' }).take('draw');
  expect(fixture.ledger.explainPolicy('draw', attributesOf({ user: 'ann', host: 'desk' })).rule?.line).toBe(2);
});

const forDesk = { feature: 'draw', by: 'host', name: 'desk' } as const;
const oneEach = { feature: 'draw', kind: 'max', by: 'user', name: '*', count: 1 } as const;

it.each<[DenialCode | undefined, TestRule, Partial<TestFeature>, readonly string[]]>([
  ['RESERVED', { ...forDesk, kind: 'reserve', count: 2 }, {}, ['host']],
  ['NO_SEATS', { ...forDesk, kind: 'reserve', count: 2 }, {}, ['host']],
  ['NO_SEATS', { ...forDesk, kind: 'reserve', count: 1 }, {}, []],
  ['MAX_REACHED', { ...forDesk, kind: 'reserve', count: 2 }, {}, []],
  ['VERSION_NOT_LICENSED', { ...forDesk, kind: 'include' }, {}, []],
  [undefined, { ...forDesk, kind: 'exclude', feature: '*' }, {}, ['host']],
  [undefined, { ...forDesk, kind: 'exclude', feature: 'mesh' }, {}, []],
  [undefined, { ...forDesk, kind: 'reserve', count: 2 }, {}, []],
  ['MAX_REACHED', oneEach, { sharedBy: ['host'] }, ['host']],
  ['MAX_REACHED', oneEach, { sharedBy: ['display'] }, []],
  ['NO_SEATS', oneEach, { sharedBy: ['host'] }, []],
])('after %s under the rule %j and the terms %j, asks for %j', (code, rule, terms, properties) => {
  const fixture = new LedgerFixture([{ name: 'draw', count: 3, ...terms }]);
  fixture.client('ann', { user: 'ann', host: 'desk' }).take('draw', { display: ':0' });
  applyRules(fixture, [rule]);
  const dependencies = fixture.ledger.locationDependencies?.('draw', attributesOf({ user: 'ann' }), code);
  expect(dependencies?.map(({ property }) => property)).toEqual(properties);
});

it('names the rule through which an unknown host could reverse a grant or a denial', () => {
  const fixture = new LedgerFixture(['draw', 'mesh'].map((name) => ({ name, count: 1 })));
  applyRules(fixture, [
    { feature: 'draw', kind: 'exclude', by: 'host', name: 'desk' },
    { feature: 'mesh', kind: 'include', by: 'host', name: 'desk' },
  ]);
  const ann = attributesOf({ user: 'ann' });
  const { ledger } = fixture;
  expect(ledger.locationDependencies?.('draw', ann, undefined)).toMatchObject([{ property: 'host', line: 1 }]);
  expect(ledger.locationDependencies?.('mesh', ann, 'NOT_INCLUDED')).toMatchObject([{ property: 'host', line: 2 }]);
});

it('locates a user by a seat of the feature, or else by any seat, at the known host', () => {
  const fixture = new LedgerFixture(['draw', 'mesh', 'view'].map((name) => ({ name, count: 1 })));
  const geo = { host: 'geo-1', address: '10.1.0.1' };
  const desk = { host: 'desk', address: '10.2.0.1' };
  checkOut(fixture, { feature: 'draw', user: 'ann', ...geo, waitMs: 0 });
  checkOut(fixture, { feature: 'mesh', user: 'ann', ...desk, waitMs: 0 });
  checkOut(fixture, { feature: 'mesh', user: 'bob', ...geo, waitMs: 60_000 });
  const locate = (feature: string, known: Parameters<typeof attributesOf>[0]) =>
    allSteps(fixture.ledger.locateUser!(feature, attributesOf(known)));
  expect(locate('draw', { user: 'ann' })).toEqual(geo);
  expect(locate('view', { user: 'ann' })).toEqual(desk);
  expect(locate('draw', { user: 'ann', host: 'desk' })).toEqual(desk);
  expect(locate('draw', { user: 'ann', host: 'geo-2' })).toBeUndefined();
  expect(locate('draw', { user: 'ann', address: desk.address })).toEqual(desk);
  expect(locate('draw', { user: 'bob' })).toEqual(geo);
  expect(locate('draw', { user: 'cem' })).toBeUndefined();
  checkOut(fixture, { feature: 'draw', user: 'ann', ...desk, waitMs: 60_000 });
  expect(locate('draw', { user: 'ann' })).toEqual(desk);
});
