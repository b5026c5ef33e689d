import { existsSync } from 'node:fs';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import * as requests from '@lic/common/src/remote/requests.ts';
import { LicError } from '@lic/interfaces';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { LicProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { lic } from '../../../../../testing/lic.ts';

let vendor: HostingVendor;
let customers = 0;

const at = (name: string): string => vendor.directory.at(`${customers}-${name}`);
const containing = (text: string): unknown => expect.stringContaining(text);
const admin = (...args: readonly string[]) => lic(...args, '--activation', vendor.officeUrl);
const user = (...args: readonly string[]) => admin('user', ...args);
const homeAt = (home: string) => ({ HOME: home, XDG_STATE_HOME: `${home}/state`, XDG_CONFIG_HOME: `${home}/config` });

beforeAll(async () => {
  vendor = await HostingVendor.start([
    {
      name: 'cad',
      version: '1',
      borrow: { longestSeconds: 7_200, countMax: 1 },
      named: { changesMax: 1, per: 'year' },
    },
  ]);
});

beforeEach(async () => {
  const { key, adminSecret } = await vendor.sellWithAdmin(`customer${++customers}`);
  const variables = { ...homeAt(at('desk')), ACME_LICENSE_KEY: key, LIC_ADMIN_TOKEN: adminSecret };
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
});

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

afterAll(() => vendor[Symbol.asyncDispose]());

async function staff(names: readonly string[]): Promise<string> {
  await writeFile(at('staff.csv'), ['login', ...names].join('\n'));
  return at('staff.csv');
}

async function namesWithKeys(): Promise<string[]> {
  const { users }: { users: { name: string }[] } = JSON.parse((await user('list', '--json')).stdout);
  return users.map(({ name }) => name);
}

async function keysIn(file: string): Promise<string[]> {
  return (await readFile(at(file), 'utf8')).match(/lic-user-\S+/g) ?? [];
}

it("issues a service's key once, lists it, and keeps it when leavers are removed", async () => {
  const add = () => user('add', 'web', '--service', '-o', at('key'), '--json');
  expect(JSON.parse((await add()).stdout)).toMatchObject({ changed: true });
  expect(JSON.parse((await add()).stdout)).toMatchObject({ changed: false });
  await user('add', 'ann');
  expect(await user('remove', '--except', await staff(['ann']))).toMatchObject({ code: 0 });
  expect((await user('list')).stdout).toMatch(/^web +service /m);
});

it('refuses a personal key for a whole machine, for a set-up and for a sign-in', async () => {
  await user('add', 'ann', '-o', at('key'));
  const [key = ''] = await keysIn('key');
  const refusals = await Promise.all([
    // No service has this URL, so a missing refusal can't write into the machine's directory.
    runLic(['activate', `${vendor.officeUrl}/none`, key, '--machine']),
    runLic(['setup', vendor.officeUrl, key, '--dir', at('lic1')]),
    runLic(['login', '--activation', vendor.officeUrl], { ACME_LICENSE_KEY: key }),
  ]);
  for (const { stderr } of refusals) expect(stderr).toContain('a personal key');
});

it('issues a key, and lets the helpdesk remove it and see what remains', async () => {
  expect(await user('add', 'ann', '--expires', '90d')).toMatchObject({ code: 0, stdout: containing('lic-user-') });
  expect(await user('add', 'ann', '-o', at('key'))).toMatchObject({ code: 1, stderr: containing('--replace') });
  expect(existsSync(at('key'))).toBe(false);
  expect(await user('add', 'ann', '--replace', '-o', at('key'))).toMatchObject({ code: 0 });
  expect((await stat(at('key'))).mode & 0o777).toBe(0o600);
  // The file exists, so the key in it must stay valid.
  expect((await user('add', 'ann', '--replace', '-o', at('key'))).code).not.toBe(0);
  const laptop = { ...homeAt(at('laptop')), ACME_LICENSE_KEY: (await keysIn('key')).join(), LIC_ADMIN_TOKEN: '' };
  const borrowed = await runLic(['borrow', 'cad', '--for', '1h', '--activation', vendor.officeUrl], laptop);
  expect(borrowed).toMatchObject({ code: 0, stderr: '' });

  await admin('admin', 'add', 'hal', '--role', 'helpdesk', '-o', at('hal'));
  const helpdesk = (...args: readonly string[]) => user(...args, '--token-file', at('hal'));
  const stderr = containing('The license key can still check out seats under any name');
  expect(await helpdesk('add', 'bo')).toMatchObject({ code: 1, stderr: containing('needs admin') });
  expect(await helpdesk('require', 'on')).toMatchObject({ code: 1, stderr: containing('needs admin') });
  expect(await helpdesk('list')).toEqual({ code: 0, stdout: expect.stringMatching(/ann +person +never +1/), stderr });
  const remainder = expect.stringMatching(/These borrowed seats.*ann.*cad.*These named seats.*ann +cad/s);
  expect(await helpdesk('remove', 'ann')).toEqual({ code: 0, stdout: remainder, stderr });
  expect(await helpdesk('remove', 'ann')).toMatchObject({ code: 1, stderr: containing('no personal key for ann') });

  expect(await user('require', 'on')).toMatchObject({
    code: 0,
    stdout: containing('all new checkouts will be denied'),
  });
  expect(await user('list')).toMatchObject({
    code: 0,
    stderr: expect.not.stringContaining('can still check out seats'),
  });
});

it("lists a leaver's seats under the license key, which lic revoke ends", async () => {
  const name = userInfo().username;
  await user('add', name);
  await using program = new LicProcess('checkout', 'cad', '--activation', vendor.officeUrl);
  await expect.poll(async () => (await user('list')).stdout, { timeout: 60_000 }).toMatch(/never +1/);
  const { stdout } = await user('remove', name);
  const row = /These seats stay in use.*lic revoke GRANT.* cad +1 +(\S+)/s;
  expect(stdout).toMatch(row);
  expect(await admin('revoke', row.exec(stdout)![1]!)).toMatchObject({ code: 0 });
  await program.line('revoked');
});

it('removes the people whom a list lacks, unless the list looks wrong', async () => {
  await writeFile(at('policy'), 'policy: 1\ndomains: [example.com]\n');
  expect(await admin('policy', 'apply', at('policy'))).toMatchObject({ code: 0 });
  await user('add', 'nightly', '--job');
  await user('add', '--from', await staff(['007', 'ann', 'ann@example.com', 'bo', 'cy']), '-o', at('keys'));
  expect(await keysIn('keys')).toHaveLength(4);
  const keepOnly = async (names: readonly string[], ...flags: readonly string[]) =>
    user('remove', '--except', await staff(names), ...flags);

  expect(await keepOnly([], '--yes')).toMatchObject({ code: 2, stderr: containing('no names') });
  expect(await keepOnly(['Ann Lee', 'nightly'], '--yes')).toMatchObject({
    code: 2,
    stderr: containing('none of the people'),
  });
  expect(await keepOnly(['ann'])).toMatchObject({ code: 2, stderr: containing('have a key (3 of 4)') });
  expect(await keepOnly(['ann'], '--dry-run')).toMatchObject({ code: 0, stdout: containing('007\n  bo\n  cy') });
  expect(await namesWithKeys()).toHaveLength(5);
  expect(await keepOnly(['ann@example.com', '7'])).toMatchObject({
    code: 0,
    stderr: containing('"007" was not removed'),
  });
  expect(await namesWithKeys()).toEqual(['007', 'ann', 'nightly']);
});

it('keeps the issued keys of a long list after a refusal, and after a lost answer', async () => {
  const list = await staff(Array.from({ length: 502 }, (_, index) => `person${index}`));
  const { askAdmin } = requests;
  let batches = 0;
  vi.spyOn(requests, 'askAdmin').mockImplementation(async (servers, access, request) => {
    if (request.verb !== 'userAdd' || request.dryRun === true) return askAdmin(servers, access, request);
    batches++;
    if (batches === 2) throw new LicError('BUSY', 'The server is busy.');
    const answer = await askAdmin(servers, access, request);
    if (batches === 3) throw new LicError('UNKNOWN', 'The answer was lost.', { details: { outcome: 'unknown' } });
    return answer;
  });
  const failed = { code: 1, stderr: containing('Rerun the command with a different file') };
  expect(await user('add', '--from', list, '-o', at('first'))).toMatchObject(failed);
  expect(await keysIn('first')).toHaveLength(500);
  expect((await stat(at('first'))).mode & 0o777).toBe(0o600);
  expect(await user('add', '--from', list, '-o', at('second'))).toMatchObject(failed);
  expect(await keysIn('second')).toHaveLength(2);
  expect(await namesWithKeys()).toHaveLength(502);

  expect(await user('remove', '--except', await staff(['person7']), '--yes')).toMatchObject({ code: 0 });
  expect(await namesWithKeys()).toEqual(['person7']);
});

it('issues no key for a marked row, and removes its key only on request', async () => {
  const list = at('directory.csv');
  await writeFile(list, 'login,Enabled\nann,True\nbo,False\n');
  const named = { code: 0, stderr: expect.stringMatching(/--only 'Enabled=True'.*bo \(row 3\)/s) };
  expect(await user('add', '--from', list, '-o', at('first'))).toMatchObject(named);
  expect(await namesWithKeys()).toEqual(['ann']);
  await user('add', '--from', list, '--ignore', 'Enabled', '-o', at('second'));
  expect(await user('remove', '--except', list)).toMatchObject(named);
  expect(await namesWithKeys()).toEqual(['ann', 'bo']);
  expect(await user('remove', 'bo', '--only', 'Enabled=True')).toMatchObject({ code: 2 });
  expect((await user('remove', '--except', list, '--only', 'Enabled=True')).stderr).toContain('1 "False"');
  expect(await namesWithKeys()).toEqual(['ann']);
});

it('a repeated lic user add or lic user require changes nothing, and other input is refused', async () => {
  const changes = async (...args: readonly string[]): Promise<unknown> =>
    (JSON.parse((await user(...args, '--json')).stdout) as { changed?: boolean }).changed;
  const ann = ['add', 'ann', '--expires', '90d', '-o', at('ann.key')];
  expect(await changes(...ann)).toBe(true);
  const key = await readFile(at('ann.key'), 'utf8');
  expect(await changes(...ann)).toBe(false);
  expect(await changes('add', 'ben', '--expires', '90d', '-o', at('ben.key'))).toBe(true);
  for (const other of [['--job'], ['--replace'], ['--expires', '1d'], ['--expires', '365d'], ['-o', at('ben.key')]])
    expect([other, (await user(...ann, ...other)).code]).not.toEqual([other, 0]);
  expect(await readFile(at('ann.key'), 'utf8')).toBe(key);
  expect([await changes('require', 'on'), await changes('require', 'on')]).toEqual([true, false]);
});
