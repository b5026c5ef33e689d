import { expectGenerated } from '@lic/common/src/testing/generated-part.ts';
import type { PoolView } from '@lic/core';
import { createLedger } from '@lic/core/internal/ledger';
import { writeFamilies } from '@lic/metrics';
import { runtime } from '@lic/runtime';
import type { ServerReadings } from '@lic/server-app';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it, vi } from 'vitest';
import { denialSeriesMax, requestFamilies } from './request-counts.ts';
import { serverFamilies } from './server-families.ts';
import { ServerMetrics } from './server-metrics.ts';

const pool: PoolView = { feature: 'compare', version: '1', count: 5, inUse: 0, free: 5, queued: 0, expiresAtMs: null };
const readings: ServerReadings = {
  name: 'a "b"\\\n',
  state: 'forming',
  isDrained: false,
  consensus: undefined,
  summary: createLedger({ verifyLicense: () => undefined }).summary(),
  nowMs: 0,
  pools: [],
  isUsable: () => true,
  expiryMs: ({ expiresAtMs }) => expiresAtMs,
  connections: 0,
  peers: [],
  notices: [],
};
const metricsOn = (clock = runtime, read = async () => readings) => new ServerMetrics(clock, 'no such directory', read);

it('escapes labels, and omits unknown values', async () => {
  const text = await metricsOn().text();
  expect(text).toContain(String.raw`lic_server_info{server="a \"b\"\\\n",`);
  expect(text).not.toMatch(/^lic_(term|log_bytes|disk_free_bytes) |NaN|undefined/m);
});

it('reports the usage of the pools that get an early warning, without their unused reserved seats', async () => {
  const pools = [
    { ...pool, inUse: 3, free: 2, reserved: 1 },
    { ...pool, feature: 'pair', count: 2, free: 2 },
    { ...pool, feature: 'review', named: { seats: 0, changesLeft: 1, untilMs: 0 } },
  ];
  const text = await metricsOn(runtime, async () => ({ ...readings, pools })).text();
  expect(text.match(/^lic_seats_usage_ratio.*/gm)).toEqual([
    'lic_seats_usage_ratio{feature="compare",version="1"} 0.75',
  ]);
});

it('writes histograms with cumulative buckets, whose bounds are inclusive', async () => {
  const metrics = metricsOn();
  for (const durationMs of [1, 2, 60_000]) metrics.committed(durationMs);
  metrics.tookControl('failover', 70);
  expect((await metrics.text()).split('\n')).toEqual(
    expect.arrayContaining([
      '# TYPE lic_commit_duration_seconds histogram',
      'lic_commit_duration_seconds_bucket{le="0.0005"} 0',
      'lic_commit_duration_seconds_bucket{le="0.001"} 1',
      'lic_commit_duration_seconds_bucket{le="5"} 2',
      'lic_commit_duration_seconds_bucket{le="+Inf"} 3',
      'lic_commit_duration_seconds_sum 60.003',
      'lic_commit_duration_seconds_count 3',
      'lic_takeover_duration_seconds_bucket{kind="failover",le="0.1"} 1',
      'lic_takeover_duration_seconds_count{kind="handover"} 0',
      'lic_failovers_total 1',
    ]),
  );
});

it('writes 10 000 features in small steps', () => {
  const pools = Array.from({ length: 10_000 }, (_, at) => ({ ...pool, feature: `f${at}` }));
  let inStep = 0;
  const work = writeFamilies(serverFamilies, { ...readings, pools, isUsable: () => ++inStep > 0 });
  let step = work.next();
  for (; step.done !== true; step = work.next()) {
    expect(inStep).toBeLessThanOrEqual(250);
    inStep = 0;
  }
  expect(step.value.match(/^lic_seats_licensed\{.* 5$/gm)).toHaveLength(10_000);
});

it('has a limited number of denial series, and loses no denial', async () => {
  const metrics = metricsOn();
  for (let at = 0; at < denialSeriesMax + 7; at++) metrics.denied(`f${at}`, 'NO_SEATS');
  metrics.denied('f0', 'NO_SEATS');
  const series = (await metrics.text()).match(/^lic_denials_total.*/gm);
  expect(series).toHaveLength(denialSeriesMax + 1);
  expect([series?.[0], series?.at(-1)]).toEqual([
    'lic_denials_total{feature="f0",code="NO_SEATS"} 2',
    'lic_denials_total{feature="*",code="NO_SEATS"} 7',
  ]);
});

it('shares its work among scrapes, and stops sampling ten minutes after the last', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const read = vi.fn(async () => readings);
  const metrics = metricsOn(world.runtime('server'), read);
  await metrics.text();
  const flood = Promise.all(Array.from({ length: 1_000 }, () => metrics.text()));
  await world.run({ forMs: 3_600_000 });
  await flood;
  expect(read).toHaveBeenCalledTimes(2);
  expect(await metrics.text()).toContain('\nlic_event_loop_delay_seconds_count 6000\n');
});

it('is listed in the reference', async () => {
  const text = await metricsOn().text();
  const rows = [...text.matchAll(/^# HELP (\S+) (.*)\n# TYPE \S+ (\w+)$/gm)].map(([, name, help, type]) => {
    const declared = [...serverFamilies, ...requestFamilies].find((family) => family.name === name);
    const labels = declared?.labels ?? new RegExp(`^${name}_count\\{(\\w+)`, 'm').exec(text)?.slice(1) ?? [];
    return `| \`${name}\` | ${type} | ${labels.join(', ')} | ${help} |`;
  });
  expectGenerated(
    'reference/metrics.md',
    'metrics',
    ['| Metric | Type | Labels | Meaning |', '|---|---|---|---|', ...rows].join('\n'),
  );
});
