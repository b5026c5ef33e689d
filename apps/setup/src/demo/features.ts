import type { LicenseFeature } from '@lic/core';
import { dayMs } from '@lic/runtime/internal/durations';

/** Scales a number of seats or holders that suits 600 users to the size of the site. */
export const scaled = (count: number, users: number): number => Math.max(2, Math.round((count * users) / 600));

/** Features that nobody uses, with their seats. */
export const unusedFeatures = {
  composites: 5,
  harness: 4,
  kinematics: 10,
  molding: 3,
  piping: 8,
  tolerance: 6,
  translator: 20,
  welding: 2,
};

/** The features of the site's first license, with every kind of term. Their dates are relative to `nowMs`. */
export function demoFeatures(users: number, nowMs: number): LicenseFeature[] {
  const inDays = (days: number) => new Date(nowMs + days * dayMs).toISOString().slice(0, 10);
  const seats = (count: number) => scaled(count, users);
  const borrow = (countMax: number) => ({ longestSeconds: 14 * 86_400, countMax });
  const yearly: LicenseFeature[] = [
    { name: 'compare', version: '12.0', count: 25, borrow: borrow(5) },
    { name: 'merge', version: '12.0', count: 8 },
    { name: 'solver', version: '4.2', count: 12, expiresAt: inDays(19) },
    { name: 'render', version: '7.1', count: 40 },
    { name: 'sketch', version: '3.0', count: 6, named: { changesMax: 4, per: 'month' } },
    { name: 'export', version: '1.0', count: 5_000, metered: 'month' },
    { name: 'cad', version: '11.0', count: seats(20) },
    { name: 'cad', version: '12.0', count: seats(120), borrow: borrow(seats(20)) },
    { name: 'vault', version: '5.0', count: 25, named: { changesMax: 2, per: 'month' } },
    { name: 'fatigue', version: '2.4', count: 4 },
    { name: 'crash', version: '9.0', count: 5 },
    { name: 'cam', version: '6.1', count: 2, expiresAt: inDays(-10) },
    { name: 'mesher', version: '8.0', count: 6, expiresAt: inDays(-3), graceDays: 30 },
    { name: 'optimizer', version: '3.2', count: 10, overdraft: 4 },
    { name: 'cores', version: '1.0', count: 192, leaseSeconds: 8 * 3_600 },
    { name: 'simulate', version: '10.1', count: seats(26), sharedBy: ['user', 'host'] },
    { name: 'compiler', version: '15.0', count: seats(34), lingerSeconds: 300 },
    { name: 'debugger', version: '15.0', count: seats(32) },
    { name: 'profiler', version: '15.0', count: seats(25) },
    { name: 'plot', version: '2.0', count: seats(18) },
    { name: 'review', version: '4.0', count: seats(75) },
    { name: 'spice', version: '17.4', count: seats(16) },
    {
      name: 'tokens',
      version: '1.0',
      count: 100,
      tokens: [
        { name: 'flow', version: '6.0', tokens: 10 },
        { name: 'thermal', version: '6.0', tokens: 4 },
        { name: 'acoustics', version: '6.0', tokens: 6 },
      ],
    },
    {
      name: 'studio',
      version: '5.0',
      count: seats(60),
      suite: ['draft', 'layout', 'publish'].map((name) => ({ name, version: '5.0' })),
    },
    {
      name: 'board-kit',
      version: '17.4',
      count: seats(16),
      package: [
        { name: 'schematic', version: '17.4', seats: 2 },
        { name: 'routing', version: '17.4' },
      ],
    },
    ...Object.entries(unusedFeatures).map(([name, count]) => ({ name, version: '12.0', count })),
  ];
  return [
    ...yearly.map((feature) => ({ expiresAt: inDays(284), ...feature })),
    { name: 'viewer', version: '12.0', count: 'uncounted' },
  ];
}

/** The seats that the site buys in the middle of the month. */
export function purchasedFeatures(users: number, nowMs: number): LicenseFeature[] {
  return demoFeatures(users, nowMs).flatMap((feature) => (feature.name === 'fatigue' ? { ...feature, count: 10 } : []));
}
