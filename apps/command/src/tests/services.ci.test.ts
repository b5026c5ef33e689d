import { randomUUID } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import type { Client } from '@lic/client';
import { seatRequestOf } from '@lic/common/src/command-line/seat-options.ts';
import { takeSeats } from '@lic/jobs/src/seats/client-seats.ts';
import { askHttp } from '@lic/support/http-client';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { InProcessTriad } from '../testing/in-process-triad.ts';
import { lic } from '../testing/lic.ts';

const features = [
  { name: 'cad', version: '1', count: 1 },
  { name: 'mesh', version: '1', count: 9 },
  { name: 'view', version: '1', count: 9 },
  { name: 'pages', version: '1', count: 9, metered: 'once' },
];
const policy = { policy: 1, features: { mesh: { max: [{ user: 'batch', count: 1 }] } } };

let triad: InProcessTriad;
let service: Client;

beforeAll(async () => {
  triad = await InProcessTriad.start(features, {}, { isSingle: true });
  service = triad.client('web');
  await service.checkout('cad', { user: 'ann', project: 'apollo', label: 'trace-1\u001b[2J' });
  await expect(service.checkout('cad', { user: 'cy', label: 'trace-3' })).rejects.toMatchObject({ code: 'NO_SEATS' });
  await new Promise((onQueued, reject) => {
    service.checkout('cad', { user: 'bob', label: 'trace-2', wait: 600_000, onQueued }).catch(reject);
  });
});

afterAll(async () => {
  await service.close();
  await triad[Symbol.asyncDispose]();
});

/** Waits until the usage record has records with this label, and returns them. */
const recordsOf = (label: string): Promise<unknown[]> =>
  until(`a record of ${label}`, async () => {
    const lines = (await triad.lic('report', 'export', '--label', label)).stdout.match(/.+/g);
    return lines?.map((line): unknown => JSON.parse(line));
  });

it("shows a service's users in the status, and their labels as text", async () => {
  const { stdout } = await triad.lic('status');
  expect(stdout).toMatch(/STATE +PROJECT +VIA +LABEL\n.* ann +desk .* apollo +web +trace-1\\u001b\[2J\n/);
  expect((await triad.status()).grants).toMatchObject([{ user: 'ann', project: 'apollo', via: 'web' }]);
  expect((await triad.lic('status', '--lmstat')).stdout).toMatch(/^ +ann desk /m);
});

it('finds grants, queued checkouts and denials by their labels, for administrators only', async () => {
  const all = await triad.lic('status', '--find', 'trace-');
  expect(all.stdout).toMatch(/GRANT.* ann .*trace-1.*QUEUED.* bob .*trace-2.*NO_SEATS.* cy .*trace-3/s);
  expect(JSON.parse((await triad.lic('status', '--find', 'trace-2', '--json')).stdout)).toMatchObject({
    grants: { total: 0 },
    queue: { rows: [{ user: 'bob', via: 'web', label: 'trace-2' }] },
    denials: { total: 0 },
  });
  const anonymous = await lic(
    'status',
    '--find',
    'trace-',
    '--servers',
    triad.addresses.join(),
    '--vendor-key',
    triad.vendorKey,
  );
  expect(anonymous).toMatchObject({ stdout: '', stderr: expect.stringContaining("administrator's secret") });
  expect(await triad.lic('status', '--find', 'trace-9')).toMatchObject({ code: 1 });
});

it('finds a request in the usage record by its label, which a masked export omits', async () => {
  expect(await recordsOf('trace-2')).toMatchObject([{ kind: 'queued', user: 'bob', via: 'web' }]);
  for (const format of ['jsonl', 'csv']) {
    const { stdout } = await triad.lic('report', 'export', '--mask', '--format', format);
    expect(stdout).toContain('queued');
    expect(stdout).not.toMatch(/trace-|apollo|\bweb\b/);
  }
});

it('records the label of a command and of an HTTP request', async () => {
  expect(await triad.lic('consume', 'pages', '--label', 'job-1')).toMatchObject({ code: 0 });
  expect(await recordsOf('job-1')).toMatchObject([{ kind: 'consumed' }]);

  const { signal } = new AbortController();
  await takeSeats(service, seatRequestOf(['mesh', 'view'], { count: 1, label: 'job-2' }), {
    signal,
    onQueued: () => {},
  });
  expect(await recordsOf('job-2')).toMatchObject([{ feature: 'mesh' }, { feature: 'view' }]);
  expect(await triad.lic('checkout', 'cad', '--label', 'job-3')).toMatchObject({ code: 1 });
  expect(await recordsOf('job-3')).toMatchObject([{ kind: 'denied' }]);

  const post = (verb: string, fields: object) =>
    askHttp(`http://127.0.0.1:${triad.port(1) + 1}/api/v1/${verb}`, {
      body: { key: randomUUID(), user: 'dan', host: 'script', ...fields },
    });
  await post('checkout', { feature: 'view', label: 'job-4' });
  expect(await recordsOf('job-4')).toMatchObject([{ kind: 'granted', user: 'dan' }]);
  await post('consume', { feature: 'pages', label: 'job-5' });
  expect(await recordsOf('job-5')).toMatchObject([{ kind: 'consumed', user: 'dan' }]);
  expect(await post('checkout', { feature: 'view', label: 'x'.repeat(257) })).toMatchObject({ status: 400 });
});

it("explains a service's request by the rules on its account too", async () => {
  await writeFile(triad.folder.at('policy.json'), JSON.stringify(policy));
  await triad.lic('policy', 'apply', triad.folder.at('policy.json'));
  await using batch = triad.client('batch');
  await batch.checkout('mesh', { user: 'bob' });
  expect(await triad.lic('explain', 'mesh', '--user', 'eve')).toMatchObject({ code: 0 });
  expect(await triad.lic('explain', 'mesh', '--user', 'eve', '--via', 'batch')).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/MAX_REACHED.*assuming host desk, where batch holds/s),
  });
  const { stdout } = await triad.lic('policy', 'explain', 'eve', 'mesh', '--via', 'batch');
  expect(stdout).toMatch(/denies eve .*: MAX_REACHED.*1 of 1 are held/s);
});
