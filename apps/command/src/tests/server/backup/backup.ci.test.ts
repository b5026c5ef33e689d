import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { gunzipSync, gzipSync } from 'node:zlib';
import { backupLineCharsMax } from '@lic/server/src/backup/backup-file.ts';
import type { Server } from '@lic/server-app';
import { modeOf } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { compare, InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';

// One story: the tests run in their order, on three real servers.
let site: InProcessTriad;
let file: string;
const at = (name: string): string => site.folder.at(name);
const ask = (...args: string[]) => lic(...args, '--servers', site.addresses.join(), '--vendor-key', site.vendorKey);
const as = (name: string, ...args: string[]) => ask(...args, '--token-file', at(name));
const borrow = (name: string, ...args: string[]) => ask('borrow', 'compare', '--file', at(name), ...args);
const stayStopped = expect.stringMatching(/Warning: \S+ and \S+ must be stopped, and must remain stopped/);
const restore = (...more: string[]) => lic('restore', file, '-c', site.at(2, 'config.yaml'), ...more);
/** Leadership stays where it is, even on a busy machine. */
const settings = 'failback: sticky\nprofile: { round: 100ms, electionTimeoutMin: 2s, electionTimeoutMax: 3s }\n';

async function initAll(...more: string[]): Promise<void> {
  for (const rank of site.ranks) {
    await writeFile(site.at(rank, 'config.yaml'), settings);
    expect((await site.init(rank, '--no-web', ...more)).code).toBe(0);
  }
}

/** Resolves to lic2 once all three take part. */
async function startAll(): Promise<Server> {
  const [server] = await Promise.all([site.start(2), site.start(1), site.start(3)]);
  await until('all servers take part', async () => {
    const { degraded, pools } = await server.status();
    return (!degraded && pools.length > 0) || undefined;
  });
  return server;
}

async function lose(...names: string[]): Promise<void> {
  await site.stopAll();
  for (const rank of site.ranks) for (const name of names) await rm(site.at(rank, name), { recursive: true });
}

beforeAll(async () => {
  site = await InProcessTriad.unconfigured();
  file = at('backup.gz');
  await initAll();
  await startAll();
  await as('lic1/data/admin.token', 'admin', 'add', 'ann', '--role', 'admin', '-o', at('ann'));
  await as('lic1/data/admin.token', 'admin', 'add', 'bob', '--role', 'viewer', '-o', at('bob'));
  // The comment makes the ledger longer than one part, and its usage record longer than a page: servers that joined
  // stopped fetching there.
  await writeFile(
    at('policy.yaml'),
    `# ${'x'.repeat(300_000)}\npolicy: 1\nfeatures: { compare: { max: [{ user: eve, count: 1 }] } }\n`,
  );
  expect(await as('ann', 'policy', 'apply', at('policy.yaml'))).toMatchObject({ code: 0 });
  expect(await borrow('before', '--for', '1h')).toMatchObject({ code: 0 });
});
afterAll(() => site[Symbol.asyncDispose]());

describe('lic backup', () => {
  it('copies ledger, policy and usage record through any server, for the owner only', async () => {
    for (const rank of [2, 3]) {
      const { stdout, stderr } = await as(`lic${rank}/data/admin.token`, 'backup', file, '--json');
      expect(stderr).toBe('');
      expect(JSON.parse(stdout)).toMatchObject({ borrows: 1, policyRules: 1, administrators: 2, usageRecordsGone: 0 });
    }
    expect(await modeOf(file)).toBe(0o600);
    expect((await as('ann', 'report', '--acts')).stdout.match(/backup/g)).toHaveLength(2);
  });

  it('takes a record that is damaged on the first server from another one, and has all records signed', async () => {
    const [name = ''] = (await readdir(site.at(1, 'data/usage'))).sort();
    const path = site.at(1, 'data/usage', name);
    const text = await readFile(path, 'utf8');
    await writeFile(path, text.replace('"name":"bob"', '"name":"rob"'), { flag: 'r+' });
    const { code, stderr } = await as('ann', 'backup', file);
    await writeFile(path, text, { flag: 'r+' });
    expect([code, stderr]).toEqual([0, expect.stringContaining(`damaged or missing on ${site.addresses[0]}`)]);
    const verified = await lic('report', 'verify', file, '--vendor-key', site.vendorKey, '--require-signed');
    expect(verified).toMatchObject({ code: 0 });
  });

  it('leaves the last backup and other files as they are when it fails', async () => {
    const before = [await readdir(site.folder.path), await readFile(file)];
    expect((await as('bob', 'backup', file)).stderr).toContain('UNAUTHORIZED');
    expect((await as('ann', 'backup', at('acme.lic'))).stderr).toContain('exists and is not a backup');
    expect((await as('ann', 'backup', at('missing/backup.gz'))).stderr).toContain('its directory does not exist');
    expect([await readdir(site.folder.path), await readFile(file)]).toEqual(before);
  });
});

describe('lic restore', () => {
  const edited = (from: RegExp, to: string) => (bytes: Buffer) =>
    gzipSync(gunzipSync(bytes).toString().replace(from, to));
  it.each<[string, (bytes: Buffer) => Uint8Array]>([
    ['is empty', () => Buffer.alloc(0)],
    ['is cut off', (bytes) => bytes.subarray(0, -4)],
    ['has a flipped bit', (bytes) => bytes.map((byte, place) => (place === bytes.length - 40 ? byte ^ 1 : byte))],
    ['lacks a part of the ledger', edited(/\{"ledger".*\n/, '')],
    ['lacks its last record', edited(/\{"n":.*\n$/, '')],
    ['has a later format', edited(/"licBackup":1/, '"licBackup":2')],
    ['has an endless line', () => gzipSync(Buffer.alloc(backupLineCharsMax + 1))],
  ])('refuses a file that %s', async (_, damage) => {
    await writeFile(at('damaged.gz'), damage(await readFile(file)));
    expect(await lic('restore', at('damaged.gz'), '--check')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('BACKUP_INVALID'),
    });
  });

  it.each([
    ['a damaged record', /"name":"bob"/, '"name":"rob"'],
    ['a missing record', /\{"n":3,.*\n/, ''],
    ['a missing first record', /\{"n":1,.*\n/, ''],
  ])('does not call a backup with %s undamaged', async (_, from, to) => {
    await writeFile(at('damaged.gz'), edited(from, to)(await readFile(file)));
    const { code, stdout, stderr } = await lic('restore', at('damaged.gz'), '--check');
    expect([code, stderr]).toEqual([1, expect.stringContaining('USAGE_RECORD_DAMAGED')]);
    expect(stdout).not.toContain('intact');
  });

  it('refuses while servers run, and on a directory with a log', async () => {
    expect(await borrow('after', '--for', '1h')).toMatchObject({ code: 0 });
    expect((await restore('--yes')).stderr).toContain('These servers are running and have data');
    await site.stopAll();
    expect((await restore('--yes')).stderr).toContain('FOLDER_NOT_EMPTY');
  });

  it('needs only the backup and the identity keys, and says what is lost before it writes', async () => {
    await lose('data', 'license.lic');
    await initAll('--license', file);
    const stdout = expect.stringContaining('checkouts resume 73 s after');
    expect(await restore()).toMatchObject({ code: 2, stdout, stderr: stayStopped });
    expect(await readdir(site.at(2))).not.toContain('data');
  });

  it('starts a triad that the others join, which delays checkouts and adopts borrows made after the backup', async () => {
    const restored = await restore('--yes');
    expect(restored).toMatchObject({ code: 0, stderr: stayStopped });
    // The other servers may have newer data than the backup.
    expect(restored.stdout + restored.stderr).not.toMatch(/empty data director/);
    expect(restored.stderr).toMatch(/`lic repair lic1 --join lic2`.*keeps a copy.*`lic repair lic3 --join lic2`/s);
    // As after an interruption.
    await rm(site.at(2, 'data/log/owner.rec'));
    expect(await restore('--yes')).toMatchObject({ code: 0 });
    const { ledger } = (await startAll()).inspect();
    expect((await as('ann', 'explain', 'compare')).stdout).toContain('NOT_OPEN_YET');
    expect(ledger.policy()?.document.rules).toHaveLength(1);
    expect(ledger.pools()[0]?.inUse).toBe(1);
    expect(await borrow('after', '--present')).toMatchObject({ code: 0 });
    await until('the borrow counts', async () => ledger.pools()[0]?.inUse === 2 || undefined);
    await expectWholeRecord(ledger.usage().records);
  });

  it('continues under a license for new identity keys, and keeps surviving usage files', async () => {
    await lose('data/log', 'license.lic', 'identity.key');
    await site.sign([{ ...compare, count: 7 }]);
    expect((await restore('--yes')).stderr).toContain('NOT_IN_LICENSE');
    await initAll();
    expect((await restore('--yes')).stdout).toMatch(/replaces the one in the backup.*\n {2}aside-/s);
    const server = await startAll();
    const { ledger } = server.inspect();
    expect(ledger.pools()).toMatchObject([{ count: 7, inUse: 1 }]);
    expect(await readdir(site.at(2, 'data/usage'))).toContainEqual(expect.stringMatching(/^aside-/));
    await expectWholeRecord(ledger.usage().records);
    expect((await server.status()).notices.join()).not.toContain('older copy');
  });
});

/** A server that has joined has an unbroken usage record from the first line on. */
async function expectWholeRecord(records: number): Promise<void> {
  const verify = async () =>
    JSON.parse(
      (await lic('report', 'verify', site.at(3, 'data/usage'), '--vendor-key', site.vendorKey, '--json')).stdout,
    );
  await expect.poll(verify, { timeout: 60_000, interval: 250 }).toMatchObject({ broken: null, records });
}
