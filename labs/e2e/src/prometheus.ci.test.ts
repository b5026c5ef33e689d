import { readFileSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { lic } from '@lic/command/src/testing/lic.ts';
import { spawnSync } from '@lic/support/children';
import { asDaemon } from '@lic/support/daemon';
import { freeBasePort } from '@lic/support/free-ports';
import { RunningProcess } from '@lic/support/lic-process';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import * as z from 'zod';

const directory = fileURLToPath(new URL('../../../monitoring', import.meta.url));
const shipped = (name: string) => readFileSync(join(directory, name), 'utf8');
const isInstalled = ['prometheus', 'promtool'].every((command) => spawnSync(command, ['--version']).status === 0);

const boardSchema = z.object({
  panels: z.array(z.object({ targets: z.array(z.object({ expr: z.string() })).default([]) })),
});
const answerSchema = z.object({
  data: z.object({ result: z.array(z.object({ metric: z.record(z.string(), z.string()) })) }),
});

/** The dashboard's queries, with the values that Grafana would substitute. */
const boardQueries = boardSchema
  .parse(JSON.parse(shipped('grafana-dashboard.json')))
  .panels.flatMap(({ targets }) => targets)
  .map(({ expr }) =>
    expr
      .replaceAll('$job', 'lic')
      .replaceAll('$feature', '.*')
      .replaceAll(/\$__\w+/g, '1m'),
  );

function expectPromtoolAccepts(args: readonly string[], input?: string): void {
  const { status, stdout, stderr } = spawnSync('promtool', args, { cwd: directory, input, encoding: 'utf8' });
  expect(status, stdout + stderr).toBe(0);
}

describe.skipIf(!isInstalled)(`Prometheus${isInstalled ? '' : ' (needs prometheus and promtool)'}`, () => {
  let triad: TriadUnderTest;
  let prometheus: RunningProcess;
  let address: string;
  const targetOf = (rank: number) => new URL(triad.addresses('wss', rank).join()).host;
  const write = (name: string, content: string): string => {
    writeFileSync(join(triad.directory, name), content);
    return join(triad.directory, name);
  };
  const query = async (expr: string) => {
    const answer = await fetch(`http://${address}/api/v1/query?query=${encodeURIComponent(expr)}`);
    return answerSchema.parse(await answer.json()).data.result.map(({ metric }) => metric);
  };
  const untilFound = (expr: string) => until(expr, async () => (await query(expr))[0]);
  const firing = (name: string, labels = '') => `ALERTS{alertstate="firing", alertname=~"${name}", ${labels}}`;

  beforeAll(async () => {
    const features = [
      {
        name: 'compare',
        version: '1',
        count: 2,
        expiresAt: new Date(Date.now() + 20 * 86_400_000).toISOString().slice(0, 10),
      },
      { name: 'render', version: '1', count: 9, metered: 'once' },
      { name: 'merge', version: '1', count: 3 },
    ];
    triad = await TriadUnderTest.start(features, ['failback=sticky'], 'wss');
    await lic('checkout', 'unlicensed', '--dir', triad.triadPath);
    const policy = { policy: 1, features: { compare: { reserve: [{ user: 'ann', count: 1 }] } } };
    await lic('policy', 'apply', write('policy.yaml', JSON.stringify(policy)), '--dir', triad.triadPath);
    // The shipped files, with these servers and shorter times.
    write('lic.rules.yml', shipped('lic.rules.yml').replaceAll(/for: \w+/g, 'for: 2s'));
    const config = shipped('prometheus.yml')
      .replaceAll('15s', '2s')
      .replace(/targets: .*/, `targets: ${JSON.stringify([1, 2, 3].map(targetOf))}`);
    address = `127.0.0.1:${await freeBasePort()}`;
    prometheus = new RunningProcess(
      ...asDaemon([
        'prometheus',
        `--config.file=${write('prometheus.yml', config)}`,
        `--storage.tsdb.path=${join(triad.directory, 'series')}`,
        `--web.listen-address=${address}`,
      ]),
    );
  });
  afterAll(async () => {
    await prometheus[Symbol.asyncDispose]();
    await triad[Symbol.asyncDispose]();
  });

  it('accepts the configuration, the rules, the queries of the board and the metrics', async () => {
    expectPromtoolAccepts(['check', 'config', 'prometheus.yml']);
    const rules = boardQueries.map((expr, at) => ({ record: `board:query${at}`, expr }));
    expectPromtoolAccepts([
      'check',
      'rules',
      write('board.yml', JSON.stringify({ groups: [{ name: 'board', rules }] })),
    ]);
    const metrics = new Promise<string>((resolve, reject) => {
      get(`https://${targetOf(1)}/metrics`, { rejectUnauthorized: false }, (answer) => resolve(text(answer))).on(
        'error',
        reject,
      );
    });
    expectPromtoolAccepts(['check', 'metrics'], await metrics);
  });

  it('fires each alert on its example', () => {
    expectPromtoolAccepts(['test', 'rules', 'lic.rules.test.yml']);
    for (const [, name] of shipped('lic.rules.yml').matchAll(/alert: (\w+)/g))
      expect(shipped('lic.rules.test.yml')).toContain(`"${name}"`);
  });

  it('has data for every panel, and for every metric that a rule names', async () => {
    const named = new Set(shipped('lic.rules.yml').match(/\b(?:lic|process)[_:]\w+/g));
    for (const expr of [...boardQueries, ...named]) expect(await untilFound(expr)).toBeDefined();
    await untilFound(firing('LicFeaturesEndSoon'));
  });

  it('fires when one server is killed, again when two are, and resolves once they are back', {
    tags: 'long',
  }, async () => {
    const allIsWell = `sum(lic_quorum) == 3 unless on () ${firing('LicServerDown|LicNoQuorum')}`;
    await untilFound(allIsWell);
    const first = await triad.healthyLeader();
    triad.killServer(first);
    await untilFound(firing('LicServerDown', `instance="${targetOf(first)}"`));
    await untilFound(firing('LicNotice', 'code="SERVER_LOST"'));
    await untilFound(`${firing('LicFailover')} unless on () ${firing('LicNoQuorum')}`);

    const second = (first % 3) + 1;
    triad.killServer(second);
    expect(await untilFound(firing('LicNoQuorum'))).toMatchObject({ job: 'lic', severity: 'critical' });

    for (const rank of [first, second]) triad.startServer(rank);
    await untilFound(allIsWell);
  });
});
