import { dayMs } from '@lic/runtime/internal/durations';
import type { PolicyDocument, PolicyRule } from '../../../policy/document.ts';
import { licenseText, startMs, type TestFeature } from '../ledger-fixture.ts';

// The licenses and policies that a random run of the ledger goes through.

const instant = (ms: number) => new Date(startMs + ms).toISOString();

/** The license that a run begins with. */
export const features = [
  { name: 'a', version: '1.0', count: 2 },
  { name: 'a', version: '2.0', count: 1, overdraft: 1, leaseSeconds: 30 },
  {
    name: 'b',
    version: '1.0',
    count: 2,
    borrow: { longestSeconds: 3600, countMax: 3, returnsMax: 2, returnsPer: 'day' },
    overdraft: 2,
    reclaim: 'disconnect',
    leaseSeconds: 20,
  },
  {
    name: 'c',
    version: '1.0',
    count: 2,
    expiresAt: instant(90_000),
    startsAt: instant(10_000),
    borrow: { longestSeconds: 3600, countMax: 1 },
  },
  {
    name: 'u',
    version: '1.0',
    count: 'uncounted',
    borrow: { longestSeconds: 3600, countMax: 2 },
    vendorData: 'modules=3d,print',
  },
  // In its grace period from second 30 to second 120.
  { name: 'g', version: '1.0', count: 2, expiresAt: instant(30_000 - dayMs), graceDays: 1 },
  { name: 's', version: '1.0', count: 1, supportedUntil: '2026-03-31' },
  // A higher version whose maintenance ended earlier, so the sufficient pools are not simply all from some version up.
  { name: 's', version: '2.0', count: 1, supportedUntil: '2025-12-31' },
  {
    name: 'h',
    version: '1.0',
    count: 2,
    overdraft: 1,
    sharedBy: ['host', 'display'],
    sharersMax: 2,
    lingerSeconds: 20,
  },
  {
    name: 'h',
    version: '2.0',
    count: 1,
    sharedBy: ['user', 'key'],
    minimumSeconds: 30,
    borrow: { longestSeconds: 60, countMax: 1 },
  },
  {
    name: 'l',
    version: '1.0',
    count: 2,
    borrow: { longestSeconds: 20, countMax: 2, returnsMax: 0 },
    lingerSeconds: 4,
    minimumSeconds: 10,
    leaseSeconds: 20,
  },
  { name: 'm', version: '1.0', count: 6, overdraft: 1, metered: 'day' },
  { name: 'm', version: '2.0', count: 3, metered: 'once', expiresAt: instant(40_000 - dayMs), graceDays: 1 },
  // Covers features with seats of their own, and one without.
  {
    name: 'w',
    version: '1.0',
    count: 2,
    suite: [
      { name: 'l', version: '2.0' },
      { name: 'v', version: '1.0' },
    ],
    borrow: { longestSeconds: 60, countMax: 1 },
    lingerSeconds: 4,
  },
  {
    name: 't',
    version: '1.0',
    count: 6,
    overdraft: 1,
    tokens: [
      { name: 'v', version: '1.0', tokens: 2 },
      { name: 'v', version: '2.0', tokens: 3 },
      { name: 'n', version: '1.0', tokens: 1 },
    ],
    borrow: { longestSeconds: 60, countMax: 5, returnsMax: 3, returnsPer: 'month' },
    minimumSeconds: 3,
  },
  {
    name: 'k',
    version: '1.0',
    count: 1,
    package: [
      { name: 'n', version: '1.0' },
      { name: 'a', version: '4', seats: 2 },
    ],
  },
  {
    name: 'o',
    version: '1.0',
    count: 2,
    sharersMax: 2,
    named: { changesMax: 1, per: 'day' },
    borrow: { longestSeconds: 60, countMax: 2 },
  },
  // Named users in one version, floating seats in the other; and a suite with named users.
  { name: 'y', version: '1.0', count: 1, named: { changesMax: 2, per: 'day' }, leaseSeconds: 20 },
  { name: 'y', version: '2.0', count: 1, borrow: { longestSeconds: 60, countMax: 1 } },
  { name: 'z', version: '1.0', count: 1, suite: [{ name: 'y', version: '2.0' }], named: { changesMax: 3, per: 'day' } },
  // Its holders can borrow their own seats.
  {
    name: 'e',
    version: '1.0',
    count: 2,
    overdraft: 1,
    sharedBy: ['user', 'host'],
    sharersMax: 3,
    minimumSeconds: 30,
    borrow: { longestSeconds: 60, countMax: 3 },
  },
] as const;

/** The next version of a feature, and of all that it covers. */
function upgraded(feature: TestFeature): TestFeature {
  const next = <One extends { readonly version?: string }>(one: One) => ({
    ...one,
    version: `${Number(one.version) + 1}.0`,
  });
  const { suite, tokens } = feature;
  return { ...next(feature), ...(suite && { suite: suite.map(next) }), ...(tokens && { tokens: tokens.map(next) }) };
}

/** Other licenses that are loaded. */
export const licenses = [
  features,
  // Smaller, without `u`, and with another version of `a`.
  [
    { ...features[0], count: 1 },
    { ...features[1], version: '3.0' },
    { ...features[2], borrow: { longestSeconds: 3600, countMax: 3 } },
    features[3],
    { ...features[5], graceDays: 2 },
    { ...features[6], count: 2, supportedUntil: '2025-12-31' },
    features[7],
    { ...features[8], sharersMax: 3 },
    { ...features[9], expiresAt: instant(60_000) },
    { ...features[11], count: 4, metered: 'month' },
    // A new stock of units, since it begins later.
    { name: 'm', version: '2.0', count: 4, metered: 'once', startsAt: instant(0) },
    { ...features[13], suite: [{ name: 'v', version: '1.0' }] },
    { ...features[14], count: 4, borrow: { ...features[14].borrow, returnsMax: 4 } },
    { ...features[16], count: 1 },
    { ...features[18], named: features[17].named },
    features[19],
    { ...features[20], count: 1 },
  ],
  // Larger, without `b`.
  [
    { ...features[0], count: 2, overdraft: 1 },
    features[1],
    { ...features[3], expiresAt: instant(150_000) },
    features[4],
    { ...features[6], supportedUntil: '2026-12-31' },
    // A feature that had seats becomes metered.
    { name: 'l', version: '1.0', count: 2, metered: 'year' },
    { ...features[11], count: 9 },
    { ...features[14], tokens: [{ name: 'v', version: '1.0', tokens: 1 }] },
    { ...features[15], count: 2 },
    // No longer named, and with more seats.
    { name: 'o', version: '1.0', count: 2, sharedBy: ['user'] },
    { ...features[17], count: 2 },
    { ...features[20], count: 3, sharedBy: ['user', 'host', 'display'] },
  ],
  features.map(upgraded),
  // Old and new versions side by side, and tokens that keep their own version.
  [
    ...[features[2], features[10], features[13], features[16], features[19]].flatMap((one) => [one, upgraded(one)]),
    { ...upgraded(features[14]), version: '1.0' },
    ...[features[1], features[9], features[12], features[18]],
  ],
] as const;
/** More files. The last supersedes the first. */
export const more = [
  licenseText([{ ...features[0], count: 1, startsAt: instant(30_000), expiresAt: instant(70_000) }], { id: 'second' }),
  licenseText([{ ...features[3], overdraft: 1, startsAt: instant(120_000), expiresAt: instant(200_000) }], {
    id: 'third',
  }),
  licenseText([{ name: 'x', count: 1, lingerSeconds: 3 }], { id: 'fourth', supersedes: ['second'] }),
];
const rule = (line: number, feature: string, kind: PolicyRule['kind'], more: Partial<PolicyRule>): PolicyRule => ({
  line,
  feature,
  kind,
  ...more,
});
const groups = { d: ['user-0', 'user-1'], e: ['user-2'] };
const hostGroups = { farm: ['h'] };
/** The policies that the administrator sets in turn. */
export const policies: readonly PolicyDocument[] = [
  { groups: {}, hostGroups: {}, rules: [] },
  {
    groups,
    hostGroups,
    rules: [
      rule(5, 'a', 'reserve', { by: 'group', name: 'e', count: 1 }),
      rule(6, 'a', 'max', { by: 'user', name: '*', count: 1 }),
      rule(7, 'a', 'max', { by: 'user', name: 'user-0', count: 2 }),
      rule(8, 'b', 'reserve', { by: 'user', name: 'user-1', count: 2 }),
      rule(9, 'b', 'reserve', { by: 'address', name: '10.1.0.0/16', count: 1 }),
      rule(10, 'b', 'overdraft', { count: 1 }),
      rule(11, 'c', 'exclude', { by: 'user', name: 'user-0' }),
      rule(12, 'h', 'max', { by: 'group', name: 'd', count: 1 }),
      rule(13, 'h', 'linger', { ms: 25_000 }),
      rule(14, 'l', 'priority', { by: 'project', name: 'bridge', count: 5 }),
      rule(15, 'l', 'max', { by: 'display', name: '*', count: 1 }),
      rule(16, '*', 'max', { by: 'hostGroup', name: 'farm', count: 3 }),
      rule(17, 't', 'max', { by: 'user', name: '*', count: 4 }),
      rule(18, 't', 'reserve', { by: 'user', name: 'user-1', count: 2 }),
      rule(19, 'w', 'exclude', { by: 'user', name: 'user-2' }),
    ],
  },
  {
    groups,
    hostGroups,
    rules: [
      rule(5, 'a', 'include', { by: 'group', name: 'd' }),
      rule(6, 'a', 'include', { by: 'address', name: '192.168.0.0/24' }),
      rule(7, 'a', 'priority', { by: 'user', name: 'user-1', count: 1 }),
      rule(8, 'h', 'reserve', { by: 'product', name: 'cad', count: 1 }),
      rule(9, 'h', 'overdraft', { count: 0 }),
      rule(10, 's', 'linger', { ms: 6000 }),
      rule(11, '*', 'include', { by: 'user', name: '*' }),
      rule(12, '*', 'exclude', { by: 'address', name: '10.1.9.0/24' }),
      rule(13, '*', 'max', { by: 'address', name: '*', count: 2 }),
      rule(14, '*', 'priority', { by: 'user', name: 'user-2', count: 3 }),
    ],
  },
];
