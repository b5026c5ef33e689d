import { allSteps } from '@lic/core/internal';
import { expect, it } from 'vitest';
import { notice } from '../notices.ts';
import type { StatusReport } from '../values.ts';
import { fullFeaturesMax, summarizeTriad } from './site.ts';
import { endingText, fullText } from './site-texts.ts';

type Pool = StatusReport['pools'][number];

const day = (days: number): string => new Date(days * 86_400_000).toISOString();
const pool = (feature: string, more: Partial<Pool> = {}): Pool => ({
  ...{ feature, version: '1', count: 2, inUse: 0, free: 2, queued: 0 },
  ...more,
});
const summaryOf = (more: Partial<StatusReport>) =>
  allSteps(
    summarizeTriad({
      ...{ quorum: true, stale: false, degraded: false, inControl: 1, term: 1, open: true, sessions: 0 },
      ...{ licenseHash: null, licenseTime: day(10), stateHash: null, hashIndex: null, grantsCut: false },
      ...{ servers: [], pools: [pool('cad')], grants: [], notices: [], noticeDetails: [] },
      ...more,
    }),
  );

it.each([
  [{}, 'healthy'],
  [{ degraded: true }, 'degraded'],
  [{ open: false }, 'opening'],
  [{ quorum: false, licenseTime: null }, 'no-quorum'],
  [{ pools: [pool('old', { expiresAt: day(9) }), pool('new', { startsAt: day(11) })] }, 'unlicensed'],
  [{ pools: [pool('old', { expiresAt: day(9), graceUntil: day(11) })] }, 'healthy'],
])('rates a report with %j as %s', (report, health) => {
  expect(summaryOf(report).health).toBe(health);
});

it('names a limited number of full features, and none that has expired', () => {
  const full = Array.from({ length: fullFeaturesMax + 5 }, (_, at) => pool(`f${at}`, { free: 0 }));
  const summary = summaryOf({ pools: [pool('old', { free: 0, expiresAt: day(9) }), pool('free'), ...full] });
  expect(summary.full).toHaveLength(fullFeaturesMax);
  expect(fullText(summary)).toBe('f0, f1, f2 and 22 more');
});

it('finds the next time that seats expire, also some seats and those in a grace period', () => {
  const nextEnd = (...pools: Pool[]) => summaryOf({ pools }).nextEnd;
  const shrinking = pool('mesh', {
    timeline: [{ count: 2, until: day(15) }, { count: 5, until: day(20) }, { count: 3 }],
  });
  expect(nextEnd(pool('permanent'), pool('old', { expiresAt: day(9) }))).toBeUndefined();
  expect(nextEnd(pool('cad', { expiresAt: day(30) }), shrinking)).toEqual({ at: day(20), feature: 'mesh', count: 1 });
  expect(nextEnd(pool('cad', { expiresAt: day(12), graceUntil: day(14) }))?.at).toBe(day(12));
  expect(nextEnd(pool('cad', { expiresAt: day(9), graceUntil: day(14) }))?.at).toBe(day(14));
  expect(endingText(nextEnd(pool('cad', { expiresAt: day(20) }), shrinking)!)).toBe('cad and 1 more');
});

it('links to a server that answers, and leaves out acknowledged notices', () => {
  const servers: StatusReport['servers'] = [
    { rank: 1, name: 'a', state: 'unreachable', addresses: ['wss://a:7412'] },
    { rank: 2, name: 'b', state: 'in-control', addresses: ['tls://b:7411', 'wss://b:7412'] },
  ];
  const noticeDetails = [
    { ...notice('IDENTITY_IN_USE', 'Twice.'), acknowledged: { at: day(9) } },
    notice('POOL_FULL', 'Full.'),
  ];
  expect(summaryOf({ servers, noticeDetails })).toMatchObject({
    consoles: ['https://b:7412/'],
    problem: { text: 'Full.' },
  });
});
