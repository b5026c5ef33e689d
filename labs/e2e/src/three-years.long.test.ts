import { readFile, writeFile } from 'node:fs/promises';
import { type Client, createClient } from '@lic/client';
import type { Statement } from '@lic/core';
import { statementSchema } from '@lic/core/internal';
import type { StatusReport } from '@lic/protocol';
import { statusReportSchema } from '@lic/protocol/internal';
import { until } from '@lic/support/waiting';
import { tls } from '@lic/transport-tcp';
import { expect, it } from 'vitest';
import { GuideStage } from './guide-stage.ts';

/** A step of more than 35 days would be an incident in the statements. */
const stepMsMax = 34 * 86_400_000;

/** A user who takes a seat, works for a moment, returns it, and starts again. Any denial or error is kept. */
class BusyUser implements AsyncDisposable {
  readonly failures: unknown[] = [];
  /** The product that the next checkout uses. */
  client: Client;
  #seats = 0;
  #isStopped = false;
  readonly #working: Promise<void>;

  constructor(client: Client, work: () => Promise<void>) {
    this.client = client;
    this.#working = this.#repeat(work);
  }

  /** Waits for a checkout that began after this call, and fails if any has failed. */
  async works(): Promise<void> {
    const enough = this.#seats + 2;
    await until('the user gets seats', () => this.#seats >= enough || this.failures.length > 0);
    expect(this.failures).toEqual([]);
  }

  async #repeat(work: () => Promise<void>): Promise<void> {
    while (!this.#isStopped && this.failures.length === 0)
      await this.client.withLicense('compare', work).then(
        () => this.#seats++,
        (error: unknown) => this.failures.push(error),
      );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await this.#working;
  }
}

it('docs/sell/mailed-files.md: three years of one customer without a denial', {
  timeout: 1_800_000,
}, async () => {
  const machines = ['lic1', 'lic2', 'lic3'];
  await using stage = await GuideStage.open('sell/mailed-files.md', ['office', 'admin', 'new', ...machines]);
  const clients: Client[] = [];
  await using _closing = {
    [Symbol.asyncDispose]: async () => void (await Promise.all(clients.map((one) => one.close()))),
  };
  const read = (...path: string[]) => readFile(stage.folder.at(...path), 'utf8');
  const product = (user: string, vendorKey: string) => {
    const { addresses: servers, runtime } = stage;
    const identity = { user, host: 'secret-desk', project: 'secret-project' };
    const client = createClient({ servers, transports: [tls()], vendorKey, identity, runtime });
    clients.push(client);
    return client;
  };
  const status = async () => statusReportSchema.parse(JSON.parse(await stage.sh('admin', 'lic status --json')));
  const statusWhen = (what: string, holds: (report: StatusReport) => boolean) =>
    until(what, async () => {
      const report = await status();
      return holds(report) && report;
    });
  const inSync = () => statusWhen('three servers in sync', ({ open, degraded }) => open && !degraded);

  // January 2027: the order.
  stage.setClock(Date.parse('2027-01-11T09:00Z'));
  await stage.run('office', 'setup');
  await writeFile(stage.folder.at('office/catalog.yaml'), stage.block('catalog'));
  for (const machine of machines) {
    await stage.sh(machine, stage.block('request').replaceAll('lic1', machine));
    await stage.send(`${machine}/${machine}.json`, 'office');
  }
  await stage.run('office', 'order');
  await stage.send('keys/vendor.pub', 'admin', 'new', ...machines);
  await stage.send('office/example.lic', ...machines);
  for (const machine of machines) await stage.run(machine, 'init');
  for (const machine of machines) stage.serve(machine, 'serve');
  Object.assign(stage.env, { LIC_SERVERS: stage.addresses.join(), LIC_VENDOR_KEY: 'vendor.pub' });
  await inSync();
  // The token is that of lic1, which need not have won the first election.
  await statusWhen('lic1 is in control', ({ servers }) => servers[0]?.state === 'in-control');
  await stage.sh('admin', 'lic admin add olga --role admin -o secret --token-file ../lic1/data/admin.token');
  stage.env['LIC_ADMIN_TOKEN'] = (await read('admin/secret')).trim();

  let vendorKeys = await read('keys/vendor.pub');
  const work = () => new Promise<void>((resolve) => stage.runtime.setTimer(50, resolve));
  await using user = new BusyUser(product('ana-secret', vendorKeys), work);
  let colleague = product('ben-secret', vendorKeys);

  /** The colleague gets all seats but the user's, and can't get more than are licensed. */
  const expectSeats = async (seats: Readonly<Record<string, number>>) => {
    for (const [feature, count] of Object.entries(seats)) {
      await expect(colleague.checkout(feature, { count: count + 1 })).rejects.toMatchObject({ code: 'COUNT_TOO_HIGH' });
      await colleague.withLicense(feature, () => user.works(), { count: feature === 'compare' ? count - 1 : count });
    }
  };
  const stepTo = async (nowMs: number) => {
    stage.setClock(nowMs);
    const instant = new Date(nowMs).toISOString();
    await until(`license time is ${instant}`, async () => {
      await stage.sh('admin', 'lic time accept');
      await user.works();
      return ((await status()).licenseTime ?? '') >= instant.slice(0, 13);
    });
  };
  const travelTo = async (instant: string) => {
    const goalMs = Date.parse(`${instant}Z`);
    while (goalMs - stage.runtime.now() > stepMsMax) await stepTo(stage.runtime.now() + stepMsMax);
    await stepTo(goalMs);
    await user.works();
  };
  const issueAndLoad = async (block: string) => {
    const printed = await stage.run('office', block);
    await stage.send('office/example.lic', 'admin');
    await stage.run('admin', 'load');
    await user.works();
    return printed;
  };
  const statementOf = async (month: string): Promise<Statement> => {
    await stage.sh('admin', stage.block('statement').replace('2027-04', month));
    await stage.send(`admin/statement-${month}.json`, 'office');
    const text = await read(`office/statement-${month}.json`);
    expect(text).not.toMatch(/secret|olga/);
    return statementSchema().parse(JSON.parse(text));
  };
  const check = (month: string) => stage.sh('office', stage.block('check').replace('2027-04', month));
  await expectSeats({ compare: 25, merge: 25 });

  // April 2027: an add-on. Two seats of merge are held from March until May.
  await travelTo('2027-03-20T09:00');
  const held = await colleague.checkout('merge', { count: 2 });
  await travelTo('2027-04-12T09:00');
  await issueAndLoad('add-on');
  await expectSeats({ compare: 30 });
  await colleague.consume('render', { count: 70 });
  await travelTo('2027-05-03T09:00');
  await held.checkin();
  const april = await statementOf('2027-04');
  expect(april).toMatchObject({
    incomplete: [],
    seats: [
      { feature: 'compare', peak: 30, overdraftPeak: 0 },
      // The month has passed in steps of the clock, which are not use.
      { feature: 'merge', peak: 2, seatHours: expect.closeTo(0, 0) },
    ],
    units: [{ feature: 'render', used: 70 }],
    licenses: [{ ids: ['example-0001'] }, { ids: ['example-0002'] }],
  });
  expect(await check('2027-04')).toContain('No findings. Filed as');

  // November 2027: the renewal takes nothing away until the old period ends, which it does while the user works.
  await travelTo('2027-11-22T09:00');
  expect((await statementOf('2027-05')).after).toEqual(april.head);
  expect(await check('2027-05')).toContain('No findings.');
  const renewal = await issueAndLoad('renew');
  expect(renewal).toMatch(/^example .* 2028-01-10 /m);
  expect(renewal).toContain('30 seats until 2028-01-10, then 20');
  await expectSeats({ compare: 30, merge: 25 });
  await travelTo('2028-01-10T23:59:56');
  await statusWhen('the second year', ({ licenseTime }) => (licenseTime ?? '') >= '2028-01-11');
  await expectSeats({ compare: 20, merge: 20 });

  // March 2028: a running seat and a borrow of 12.0 go on, and count against 13.0.
  await travelTo('2028-03-06T09:00');
  await writeFile(stage.folder.at('office/catalog.yaml'), stage.block('catalog').replaceAll('12.0', '13.0'));
  const job = await colleague.checkout('merge', { version: '12.0' });
  await stage.run('admin', 'borrow');
  await issueAndLoad('update');
  await expect(colleague.checkout('merge', { count: 19 })).rejects.toMatchObject({ code: 'NO_SEATS' });
  await colleague.withLicense('merge', () => user.works(), { version: '13.0', count: 18 });
  expect((await status()).pools.filter(({ feature }) => feature === 'merge')).toMatchObject([
    { version: '13.0', inUse: 2, borrowed: 1 },
  ]);
  expect(job).toMatchObject({ version: '12.0', holds: true });
  expect(await stage.sh('admin', 'lic borrow --file merge.borrow --json')).toContain('"version":"12.0"');
  await job.checkin();

  // June 2028: the machine of the server in control dies.
  await travelTo('2028-06-05T09:00');
  await statusWhen('lic1 is in control', ({ servers }) => servers[0]?.state === 'in-control');
  await stage.stop('lic1', 'SIGKILL');
  await user.works();
  await stage.run('new', 'new-machine');
  await stage.send('new/new.json', 'office');
  await issueAndLoad('rehost');
  await stage.send('office/example.lic', 'new');
  await stage.run('new', 'init');
  stage.serve('new', 'join');
  await inSync();
  await expectSeats({ compare: 20 });

  // December 2028: products and servers list the new key, and then it signs the third year.
  await travelTo('2028-12-04T09:00');
  await stage.run('office', 'new-key');
  await stage.send('office/vendor-2.pub', 'admin', 'new', 'lic2', 'lic3');
  vendorKeys += await read('office/vendor-2.pub');
  await writeFile(stage.folder.at('admin/vendor.pub'), vendorKeys);
  user.client = product('ana-secret', vendorKeys);
  colleague = product('ben-secret', vendorKeys);
  for (const machine of ['new', 'lic2', 'lic3']) {
    const config = (await read(machine, 'lic.yaml')).replace(/^vendorKey:.*\n/m, stage.block('both-keys'));
    await writeFile(stage.folder.at(machine, 'lic.yaml'), config);
    await stage.stop(machine, 'SIGTERM');
    stage.serve(machine, 'join');
    await inSync();
  }
  await issueAndLoad('rekey');

  // January 2030: the last days of the third year. The new machine signs for a month before it existed.
  await travelTo('2030-01-08T09:00');
  await expectSeats({ compare: 20, merge: 20 });
  const { key } = JSON.parse(await read('new/new.json')).servers[0] as { key: string };
  expect(await statementOf('2027-06')).toMatchObject({ key, instance: april.instance });
  expect(await check('2027-06')).toContain('No findings.');
  expect((await statementOf('2028-12')).licenses).toHaveLength(2);
  await expect(check('2028-12')).rejects.toThrow(
    /\n\nGAP: There is no complete statement for 2027-07 to 2028-11\.\n1 finding\./,
  );
  const customers = await stage.run('office', 'customers');
  expect(customers).toMatch(/^example +example +active +2030-01-10 +1 +0 +studio=20$/m);
  expect(customers).toMatch(/example-0002 +PO-7 +add: \+5 compare from 2027-04-12 until 2028-01-10$/m);
  expect(customers).toContain(/ed25519:[\w-]+/.exec(await read('lic1/lic1.json'))?.[0]);

  await user.works();
  expect(stage.unused).toEqual(new Set());

  // After hours, two more machines are lost. The recovery explains the new instance.
  await user[Symbol.asyncDispose]();
  for (const client of clients) await client.close();
  for (const machine of ['lic2', 'lic3']) await stage.stop(machine, 'SIGKILL');
  await until('the last server continues alone', () => stage.sh('admin', 'lic recover --yes'));
  const recovered = await until('its statement', () => statementOf('2029-01'));
  expect(recovered.instance).not.toBe(april.instance);
  expect(await check('2029-01')).toMatch(/The servers were recovered at 2030-01-08 .*\nNo findings/);
  expect(await stage.run('office', 'customers')).toMatch(/ 2030-01-10 +1 +1 /);
});
