import { notice } from '@lic/protocol';
import { expect, it } from 'vitest';
import { hostedVerdictOn } from './hosted-health.ts';
import { type Health, licenseVerdictOn, verdictOn } from './verdict.ts';

const healthy: Health = { quorum: true, degraded: false, open: true, servers: [], noticeDetails: [] };
const acknowledged = { at: '2030-01-01T00:00:00.000Z' };

it.each<[Partial<Health>, string]>([
  [{}, 'good'],
  [{ noticeDetails: [notice('USAGE_INCOMPLETE', '')] }, 'good'],
  [{ noticeDetails: [notice('CLOCK_OFF', '')] }, 'warning'],
  [{ noticeDetails: [{ ...notice('NO_TLS', ''), acknowledged }] }, 'good'],
  [{ degraded: true, noticeDetails: [{ ...notice('SERVER_LOST', ''), acknowledged }] }, 'warning'],
  [{ open: false }, 'warning'],
  [{ degraded: true, noticeDetails: [notice('DISK_FULL', '')] }, 'critical'],
  [{ quorum: false, servers: [{ rank: 1, name: 'a', addresses: [], state: 'isolated' }] }, 'critical'],
  [{ quorum: false, servers: [{ rank: 1, name: 'a', addresses: [], state: 'forming' }] }, 'info'],
])('is green only when the service needs no attention: case %#', (change, tone) => {
  expect(verdictOn({ ...healthy, ...change }, true).tone).toBe(tone);
});

it('is not green if the report is old', () => {
  expect(verdictOn(healthy, false).tone).toBe('critical');
});

it('shows the loss of a server while a feature has lapsed', () => {
  const lapsed = { ...healthy, noticeDetails: [notice('FEATURE_ENDED', '')] };
  expect(verdictOn(lapsed, true)).toMatchObject({ tone: 'good', title: 'Service is healthy' });
  expect(verdictOn({ ...lapsed, degraded: true }, true)).toMatchObject({ tone: 'warning', title: 'Degraded' });
  expect(licenseVerdictOn(lapsed)?.tone).toBe('critical');
});

it('judges the license only by its own notices that nobody has acknowledged', () => {
  expect(licenseVerdictOn({ noticeDetails: [notice('DISK_FULL', '')] })).toBeUndefined();
  const ended = { ...notice('FEATURE_ENDED', ''), acknowledged };
  expect(licenseVerdictOn({ noticeDetails: [ended] })?.tone).toBe('info');
  expect(licenseVerdictOn({ noticeDetails: [ended, notice('POOL_FULL', '')] })?.tone).toBe('warning');
});

it.each([verdictOn, hostedVerdictOn])('says whether some features are open already: case %#', (judge) => {
  expect(judge({ ...healthy, open: false }, true).title).toBe('Not open yet');
  expect(judge({ ...healthy, open: false, openFeatures: 1 }, true)).toMatchObject({
    tone: 'warning',
    title: 'Partly open',
  });
});

it.each([verdictOn, hostedVerdictOn])('mentions critical notices that were acknowledged: case %#', (judge) => {
  const noticeDetails = [{ ...notice('FEATURE_ENDED', ''), acknowledged }];
  expect(judge({ ...healthy, noticeDetails }, true)).toMatchObject({
    title: 'Service is healthy',
    text: expect.stringContaining('1 acknowledged critical notice'),
  });
});

it('is plainly healthy without notices, or with acknowledged warnings', () => {
  for (const noticeDetails of [[], [{ ...notice('NO_TLS', ''), acknowledged }]])
    expect(verdictOn({ ...healthy, noticeDetails }, true).title).toBe('Healthy');
});

it('does not call an open critical notice acknowledged', () => {
  const noticeDetails = [notice('FEATURE_ENDED', '')];
  expect(verdictOn({ ...healthy, noticeDetails }, true).text).not.toContain('acknowledged');
});
