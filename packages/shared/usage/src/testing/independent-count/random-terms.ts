import type { LicenseFeature } from '@lic/core';
import { dayMs } from '@lic/runtime/internal/durations';
import type { SeededRandom } from '@lic/testkit';

/** The days that follow have the end of a month, and changes of the clocks in Europe and in Australia. */
export const startMs = Date.UTC(2026, 2, 27, 5, 7);
export const days = 11;

export const users = ['ann', 'bob', 'cem', 'dee', 'eve'];
export const groupNames = ['red', 'blue'];

/** Terms that a vendor keeps from one license to the next. */
export interface Habits {
  readonly sharedBy: 'user' | 'host';
  readonly metered: 'day' | 'month' | 'once';
}

/**
 * The features of one or two license files, of every kind. Each may be missing, begin late or expire early.
 *
 * @param packStart The start of units that never reset. A later start makes them new units.
 */
export function randomLicenses(
  random: SeededRandom,
  { sharedBy, metered }: Habits,
  packStart: string,
): LicenseFeature[][] {
  const maybe = <Terms extends object>(terms: Terms): Partial<Terms> => (random.chance(0.35) ? terms : {});
  const when = (fromDay: number, toDay: number): string => {
    const instant = new Date(startMs + random.between(fromDay * dayMs, toDay * dayMs)).toISOString();
    return random.chance(0.5) ? instant : instant.slice(0, 10);
  };
  const dates = () => ({
    ...(random.chance(0.15) && { startsAt: when(0, 2) }),
    ...(random.chance(0.25) && { expiresAt: when(4, days), ...maybe({ graceDays: random.between(1, 2) }) }),
  });
  const lingering = () => ({
    ...maybe({ lingerSeconds: random.between(60, 9_000) }),
    ...maybe({ minimumSeconds: random.between(60, 20_000) }),
  });
  const borrow = { longestSeconds: 3 * 86_400, countMax: 6 };
  const covered = (name: string) => ({ name, version: '1.0' });
  const feature = (name: string, count: LicenseFeature['count'], terms: Partial<LicenseFeature> = {}) => ({
    ...covered(name),
    count,
    ...dates(),
    ...terms,
  });
  const cad = { borrow, ...lingering() };
  const all = [
    feature('cad', random.between(2, 4), { ...cad, ...maybe({ overdraft: 1 }) }),
    feature('cad', random.between(1, 3), { version: '2.0', borrow }),
    feature('view', random.chance(0.8) ? 'uncounted' : 2),
    feature('edit', random.between(2, 4), { sharedBy: [sharedBy], ...maybe({ sharersMax: 2 }), ...lingering() }),
    feature('own', random.between(2, 4), { named: { changesMax: 3, per: 'day' }, borrow }),
    feature('pages', random.between(6, 30), {
      metered,
      ...maybe({ overdraft: 4 }),
      ...(metered === 'once' && { startsAt: packStart }),
    }),
    feature('solve', 1),
    feature('credits', random.between(6, 14), {
      tokens: [
        { ...covered('solve'), tokens: random.between(3, 4) },
        { ...covered('mesh'), tokens: 2 },
      ],
      borrow,
      ...lingering(),
    }),
    feature('office', random.between(2, 4), { suite: [covered('write'), covered('calc')], borrow }),
    feature('kit', random.between(1, 2), { package: [{ ...covered('draw'), seats: 2 }] }),
    feature('draw', 1),
  ];
  const first = [...all.filter(() => random.chance(0.88)), feature('spare', 5)];
  return random.chance(0.3) ? [first, [feature('cad', 2, cad)]] : [first];
}

/** A license file that a ledger accepts if it does not verify signatures. */
export function licenseText(features: readonly LicenseFeature[], id: string): string {
  const key = 'ed25519:9jjZsEmTHyasQpn93so6J7Tr3ZKTr3CVjn8MxfzBLMQ';
  return JSON.stringify({
    ...{ lic: 1, id, vendor: 'acme', licensee: 'Test', issuedAt: '2026-01-01T00:00:00Z', features },
    servers: [{ rank: 1, name: 'primary', address: 'tcp://primary:7411', key }],
    signature: { alg: 'Ed25519', keyId: '0123456789abcdef', value: 'A'.repeat(86) },
  });
}

/** A policy. Its groups overlap, and leave some users out. */
export function randomPolicy(random: SeededRandom) {
  const members = () => [...new Set([1, 2, 3].map(() => random.pick(users)))];
  const maybe = (rules: object) => (random.chance(0.5) ? rules : {});
  const group = () => random.pick(groupNames);
  return {
    policy: 1,
    ...(random.chance(0.3) && { ignoreCase: true }),
    groups: Object.fromEntries(groupNames.map((name) => [name, members()])),
    features: {
      cad: { priority: [{ group: group(), level: 1 }], ...maybe({ reserve: [{ group: group(), count: 1 }] }) },
      ...maybe({ edit: { include: [{ group: group() }] } }),
      ...maybe({ view: { max: [{ user: '*', count: 2 }] } }),
      ...maybe({ credits: { exclude: [{ user: random.pick(users) }] } }),
    },
  };
}

export type Policy = ReturnType<typeof randomPolicy>;
