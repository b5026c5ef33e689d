import { writeFile } from 'node:fs/promises';
import { InProcessTriad } from '@lic/command/src/testing/in-process-triad.ts';
import { channelsOf, sampleAlert, startHttpServer } from '@lic/server/src/testing/alert-receivers.ts';
import { spawnSync } from '@lic/support/children';
import { freeBasePort } from '@lic/support/free-ports';
import { RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import * as z from 'zod';

const command = 'prometheus-alertmanager';
const isInstalled = spawnSync(command, ['--version']).status === 0;
const timeout = 180_000;

const texts = z.record(z.string(), z.string());
const alertsSchema = z.array(z.object({ labels: texts, annotations: texts, startsAt: z.string(), endsAt: z.string() }));
const notificationSchema = z.object({ status: z.string(), commonLabels: texts });

describe.skipIf(!isInstalled)(`Alertmanager${isInstalled ? '' : ` (needs ${command})`}`, { timeout }, () => {
  /** What Alertmanager has told its own receiver. */
  const notifications: z.infer<typeof notificationSchema>[] = [];
  let receiver: Awaited<ReturnType<typeof startHttpServer>>;
  let directory: TemporaryDirectory;
  let alertmanager: RunningProcess;
  let url: string;

  const active = async (code: string) =>
    alertsSchema
      .parse(await (await fetch(`${url}/api/v2/alerts`)).json())
      .filter(({ labels }) => labels['alertname'] === code);
  const notified = (code: string) =>
    notifications.flatMap(({ status, commonLabels }) => (commonLabels['alertname'] === code ? [status] : []));
  const untilNotified = (code: string, ...states: readonly string[]) =>
    expect.poll(() => notified(code), { timeout }).toEqual(states);

  beforeAll(async () => {
    directory = await TemporaryDirectory.make();
    receiver = await startHttpServer((body, _request, response) => {
      notifications.push(notificationSchema.parse(JSON.parse(body)));
      response.end();
    });
    const config = {
      // Without an `endsAt` of its own, an alert would end during the failover.
      global: { resolve_timeout: '1s' },
      route: { receiver: 'test', group_by: ['...'], group_wait: '0s', group_interval: '200ms' },
      receivers: [{ name: 'test', webhook_configs: [{ url: receiver.origin }] }],
    };
    await writeFile(directory.at('config.yml'), JSON.stringify(config));
    const address = `127.0.0.1:${await freeBasePort()}`;
    url = `http://${address}`;
    alertmanager = new RunningProcess(
      command,
      `--config.file=${directory.at('config.yml')}`,
      `--storage.path=${directory.at('data')}`,
      `--web.listen-address=${address}`,
      '--cluster.listen-address=',
    );
    await until('Alertmanager', () => active(''), { seen: () => alertmanager.lines });
  }, timeout);
  afterAll(async () => {
    await alertmanager[Symbol.asyncDispose]();
    receiver[Symbol.dispose]();
    await directory[Symbol.asyncDispose]();
  });

  it("says why it refuses the default format, and takes users' text in its own", async () => {
    const webhooks = [{ url: `${url}/api/v2/alerts` }, { url, format: 'alertmanager' }];
    const [json, own] = await channelsOf({ webhooks }, directory.at('lic.yaml'));
    const text = '{{ .Labels }} "語" \\ <b>';
    const [since, expires] = [0, 600_000].map((inMs) => new Date(Date.now() + inMs).toISOString());
    const alert = { ...sampleAlert, code: 'POOL_FULL', text, feature: text, since: `${since}`, expires: `${expires}` };
    const { signal } = new AbortController();
    await expect(json?.send(alert, signal)).rejects.toThrow(/400 Bad Request: .*cannot unmarshal object.*`format`/);
    await own?.send(alert, signal);
    expect(await active('POOL_FULL')).toMatchObject([{ labels: { feature: text }, annotations: { summary: text } }]);
  });

  it('has an alert for as long as its notice lasts, through a failover', async () => {
    const compare = { name: 'compare', version: '12.0', count: 1 };
    const endingIn = (days: number) => ({
      ...compare,
      expiresAt: new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10),
    });
    await using triad = await InProcessTriad.start([endingIn(20)], {
      alerts: { webhooks: [{ url, format: 'alertmanager' }], after: '900ms' },
    });
    expect(await triad.lic('alerts', 'test')).toMatchObject({ code: 0 });
    expect(await active('TEST')).toHaveLength(3);
    await untilNotified('FEATURE_ENDING', 'firing');
    const [first] = await active('FEATURE_ENDING');
    expect(first?.labels).toMatchObject({ service: 'lic', severity: 'warning', vendor: 'acme', feature: 'compare' });

    const lost = `lic${(await triad.inSync()).inControl}`;
    await triad.stop(lost);
    const repeated = await until('a repetition by the next sender', async () =>
      (await active('FEATURE_ENDING')).find(
        ({ annotations, endsAt }) => annotations['sender'] !== lost && endsAt > (first?.endsAt ?? ''),
      ),
    );
    expect(repeated).toMatchObject({ labels: first?.labels, startsAt: first?.startsAt });
    const isLost = async () => (await active('SERVER_LOST')).some(({ labels }) => labels['server'] === lost);
    await until('the alert about the lost server', isLost);
    await triad.start(lost);
    await until('its resolution', async () => !(await isLost()));
    expect(notified('FEATURE_ENDING')).toEqual(['firing']);

    // The next stage of the expiry replaces the alert, and a renewal ends that one.
    await triad.lic('reload', await triad.sign([{ ...compare, expiresAt: '2020-12-31' }]));
    await untilNotified('FEATURE_ENDED', 'firing');
    await untilNotified('FEATURE_ENDING', 'firing', 'resolved');
    await triad.lic('reload', await triad.sign([compare]));
    await untilNotified('FEATURE_ENDED', 'firing', 'resolved');
    expect([await active('FEATURE_ENDING'), await active('FEATURE_ENDED')]).toEqual([[], []]);
  });
});
