import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createClient } from '@lic/client';
import { lic } from '@lic/command/src/testing/lic.ts';
import { slowProfileSetting } from '@lic/support/patient-profile';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { tcp } from '@lic/transport-tcp';
import { afterAll, beforeAll, expect, it } from 'vitest';

const features = [
  { name: 'compare', count: 1, expiresAt: '2099-12-31' },
  { name: 'build', count: 1_999 },
  { name: 'view', count: 'uncounted' },
  { name: 'old', count: 3, expiresAt: '2020-01-01' },
  { name: 'render', count: 100, metered: 'once' },
  { name: 'add-on', count: 1, expiresAt: '2099-12-31', package: [{ name: 'build', version: '1.0' }] },
].map((feature) => ({ version: '1.0', ...feature }));
const holders = 1_100;

let triad: TriadUnderTest;
let client: ReturnType<typeof createClient>;

/** The series of a server, by their names with labels. */
async function scrape(rank: number): Promise<Record<string, string | undefined>> {
  const answer = await fetch(`${triad.addresses('ws', rank)[0]?.replace('ws:', 'http:')}/metrics`);
  const lines = (await answer.text()).matchAll(/^(\w.*) (\S+)$/gm);
  return Object.fromEntries([...lines].map(([, series = '', value]) => [series, value]));
}

/** Scrapes servers. The result adds up a series over them. */
async function sums(ranks = [1, 2, 3]): Promise<(series: string) => number> {
  const all = await Promise.all(ranks.map(scrape));
  return (series) => all.reduce((sum, one) => sum + Number(one[series] ?? 0), 0);
}

beforeAll(async () => {
  // With the long timeouts of this profile a busy machine causes no elections or repeats, which would change the
  // counts.
  triad = await TriadUnderTest.start(features, [slowProfileSetting]);
  const identity = { user: 'annika', host: 'ws-17' };
  client = createClient({
    servers: triad.addresses('tcp'),
    transports: [tcp()],
    vendorKey: triad.vendorKey,
    identity,
    controlWaitMs: 60_000,
  });
  await client.checkout('compare');
  await client.consume('render', { count: 5 });
  await Promise.all(Array.from({ length: holders }, () => client.checkout('build')));
  await Promise.allSettled([
    ...Array.from({ length: 200 }, (_, at) => client.checkout(`invented-${at}`)),
    ...[0, 0, 1].map((wait) => client.checkout('compare', { wait })),
  ]);
  client.checkout('compare', { wait: 600_000 }).catch(() => {});
  await until('a place in the queue', async () => (await triad.status()).pools.find(({ queued }) => queued === 1));
  await triad.agreed();
});
afterAll(async () => {
  await client.close();
  await triad[Symbol.asyncDispose]();
});

it('/metrics of every server has the seats, and no names that clients chose', async () => {
  for (const series of await Promise.all([1, 2, 3].map(scrape))) {
    const of = (name: string, feature: string) => series[`lic_${name}{feature="${feature}",version="1.0"}`];
    const licensed = features.map(({ name }) => of('seats_licensed', name));
    expect(licensed).toEqual(['1', '2000', '+Inf', '0', undefined, undefined]);
    expect([of('seats_in_use', 'build'), of('checkouts_waiting', 'compare'), of('units_used', 'render')]).toEqual([
      `${holders}`,
      '1',
      '5',
    ]);
    const daysLeft = (Date.parse('2100-01-01') - Date.now()) / 86_400_000;
    for (const name of ['compare', 'build'])
      expect(Number(of('feature_expiry_seconds', name)) / 86_400).toBeCloseTo(daysLeft, 1);
    expect(Object.keys(series).join()).not.toMatch(/annika|ws-17|invented/);
  }
});

it('/metrics counts each request on one server', async () => {
  const sum = await sums();
  expect(sum('lic_requests_total{result="granted"}')).toBe(holders + 2);
  expect(sum('lic_denials_total{feature="*",code="UNKNOWN_FEATURE"}')).toBe(200);
  expect(sum('lic_denials_total{feature="compare",code="NO_SEATS"}')).toBe(2);
  expect(sum('lic_denials_total{feature="compare",code="WAIT_OVER"}')).toBe(1);
  expect(sum('lic_commit_duration_seconds_count')).toBeGreaterThan(holders);
});

it.each([
  ['annika ws-17', () => ['--dir', triad.triadPath]],
  ['hidden hidden', () => ['--servers', triad.addresses('tcp', 3).join(), '--vendor-key', triad.vendorKey]],
])('lic status --lmstat lists all holders and the queue, as %s', async (who, args) => {
  const { code, stdout, stderr } = await lic('status', '--lmstat', ...args());
  expect([code, stderr]).toEqual([0, '']);
  expect(stdout).toMatch(/^[a-z][\w-]+: license server UP \(MASTER\).*^ +acme: UP/ms);
  expect(stdout).toContain(`Users of build:  (Total of 2000 licenses issued;  Total of ${holders} licenses in use)`);
  const lines = [...new Set(stdout.split('\n'))].filter((line) => line.startsWith(`    ${who} `));
  expect(lines.filter((line) => line.includes(', start '))).toHaveLength(holders + 1);
  expect(lines.filter((line) => line.endsWith('queued for 1 license'))).toHaveLength(1);
});

it('status, metrics and lmstat show reserved seats, and say for whom only to administrators', async () => {
  const policy = join(triad.directory, 'policy.yml');
  await writeFile(policy, 'policy: 1\nfeatures:\n  build:\n    reserve: [{ user: zoe, count: 900 }]\n');
  expect(await lic('policy', 'apply', policy, '--dir', triad.triadPath)).toMatchObject({ code: 0 });
  const status = async (...args: string[]) => (await lic('status', ...args)).stdout;
  expect(await status('--dir', triad.triadPath, '--lmstat')).toMatch(
    /build: .*Total of 2000 licenses in use.*\t900 RESERVATIONs for USER zoe/s,
  );
  const everybody = await status('--servers', triad.addresses('tcp', 3).join(), '--vendor-key', triad.vendorKey);
  expect(everybody).toMatch(/\nbuild +1.0 +2000 +1100 +900 +0 /);
  expect(everybody).not.toContain('zoe');
  await until(
    'the metric',
    async () => (await scrape(2))['lic_seats_reserved{feature="build",version="1.0"}'] === '900' || undefined,
  );
});

it('/metrics distinguishes a handover from a failover, which includes the time to notice a frozen server', async () => {
  await triad.healthyLeader();
  expect(await lic('transfer', '--dir', triad.triadPath)).toMatchObject({ code: 0 });
  const frozen = await triad.healthyLeader();
  expect((await sums([frozen]))('lic_takeover_duration_seconds_count{kind="handover"}')).toBeGreaterThan(0);

  const others = [1, 2, 3].filter((rank) => rank !== frozen);
  const before = await sums(others);
  triad.pauseServer(frozen);
  const after = await until('a failover', async () => {
    const sum = await sums(others);
    return sum('lic_failovers_total') > before('lic_failovers_total') ? sum : undefined;
  }).finally(() => triad.resumeServer(frozen));
  const seconds = 'lic_takeover_duration_seconds_sum{kind="failover"}';
  // The election timeout is 2 s or more, and an election alone takes milliseconds.
  expect(after(seconds) - before(seconds)).toBeGreaterThan(1);
});
