import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { keyIdOf } from '@lic/core';
import { execFileAsync } from '@lic/support/children';
import { askHttp } from '@lic/support/http-client';
import { LicProcess, lic } from '@lic/support/lic-process';
import { cpuMs, peakResidentBytes } from '@lic/support/process-usage';
import { spread } from '@lic/support/quantiles';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { type Report, shownNumber } from '../report/report.ts';
import { copyCustomer } from './generated-office.ts';
import type { OfficePlan } from './office-costs.ts';

const atOnce = 100;
/** A product gives up after this time. */
const answerMsMax = 30_000;

/** Measures simultaneous sales, activations and refreshes at `lic office serve` on a large office. */
export async function measureActivations({ customers, rounds }: OfficePlan, report: Report): Promise<void> {
  await using directory = await TemporaryDirectory.make();
  const office = directory.at('office');
  const run = async (command: string): Promise<string> => {
    const options = { cwd: directory.path, env: { ...process.env, LIC_OFFICE: office } };
    return (await execFileAsync(process.execPath, [lic, ...command.split(' ')], options)).stdout.trim();
  };
  await run('keygen -o .');
  await run('office init --vendor acme');
  await run('sell original --product studio=1 --for 1y --machines 2');
  copyCustomer(office, 'original', customers - 1);
  const token = await run('office shop-token');
  const vendorKeys = [keyIdOf(readFileSync(directory.at('vendor.pub'), 'utf8').trim())];
  const size = `${shownNumber(customers)} customers`;
  const add = (what: string, unit: string, values: readonly number[]): void =>
    report.add({ of: 'service', what: `${what}, ${size}`, unit, ...spread(values) });

  const startedMs = performance.now();
  const place = ['--office', office, '--listen', '127.0.0.1:0'];
  await using service = new LicProcess('office', 'serve', ...place, '-k', directory.at('vendor.key'));
  await until('the index is built', () => service.lines.length > 0, { boundMs: 900_000 });
  const url = (await service.line('Serving')).replace(/.* /, '');
  add('the first start, which builds the index', 'ms', [performance.now() - startedMs]);

  /** Posts all bodies at once. Each round has its own address behind a proxy, and so its own rate limit. */
  const postAll = async (path: string, round: number, bodies: readonly object[]) => {
    const headers = { 'x-forwarded-for': `192.0.2.${round}`, connection: 'close' };
    const [beganMs, cpuBeforeMs] = [performance.now(), cpuMs(service.pid)];
    const all = await Promise.all(bodies.map((body) => askHttp(url + path, { body, headers, token })));
    const refused = all.find(({ status }) => status !== 200);
    if (refused !== undefined) throw new Error(`${path} has refused: ${JSON.stringify(refused.body)}`);
    const answers = all.map(({ body }) => body as Readonly<Record<'key' | 'token', string>>);
    return { answers, ms: performance.now() - beganMs, cpuMs: cpuMs(service.pid) - cpuBeforeMs };
  };
  const sale = { type: 'sale', reference: '1', products: { studio: 1 }, for: '1y', machines: rounds };
  const orders = Array.from({ length: atOnce }, (_, number) => ({ ...sale, customer: `buyer-${number}` }));
  const sales = await postAll('/v1/orders', 0, orders);
  const bursts: Record<'sales' | 'activations' | 'refreshes', (typeof sales)[]> = {
    sales: [sales],
    activations: [],
    refreshes: [],
  };
  let changedFiles = 0;
  for (let round = 1; round <= rounds; round++) {
    const machine = { hostId: `host:m${String(round).padStart(16, '0')}`, cardsVary: false, name: `pc${round}` };
    const requests = sales.answers.map(({ key }) => ({
      licActivation: 1,
      vendor: 'acme',
      key,
      vendorKeys,
      ...machine,
    }));
    const activations = await postAll('/v1/activate', round, requests);
    bursts.activations.push(activations);
    const before = new Set(versionsIn(office));
    const refreshes = activations.answers.map((record) => ({ token: record.token, vendorKeys }));
    bursts.refreshes.push(await postAll('/v1/refresh', round, refreshes));
    changedFiles += versionsIn(office).filter((version) => !before.has(version)).length;
  }
  for (const [name, all] of Object.entries(bursts)) {
    const what = `${atOnce} ${name} at once`;
    const [times, cpuTimes] = [all.map(({ ms }) => ms), all.map((burst) => burst.cpuMs)];
    report.compare({ what: `${what}: the last answer, ${size}`, unit: 'ms' }, spread(times), { below: answerMsMax });
    add(`${what}: CPU time`, 'ms', cpuTimes);
  }
  report.compare({ what: 'files and directories that refreshes change' }, spread([changedFiles]), { atMost: 0 });
  add('peak memory', 'MB', [peakResidentBytes(service.pid) / 1e6]);
}

/** Each path below a directory, with the time of its last change. */
function versionsIn(directory: string): string[] {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  return ['.', ...names].map((name) => `${name} ${statSync(join(directory, name)).ctimeMs}`);
}
