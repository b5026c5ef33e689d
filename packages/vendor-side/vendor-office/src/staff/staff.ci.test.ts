import { cp, readFile, rm } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { Restores } from '../lifecycle/restores.ts';
import { refusal } from '../testing/sample-office.ts';
import { staffOffice } from '../testing/staff-office.ts';

const sale = { customer: 'solo', products: { compare: 1 }, for: '1y', machines: 1 };

it('keeps a token through the first sale, until it expires, is replaced or is removed', async () => {
  await using office = await staffOffice();
  await office.add('ann', 'sales', 2);
  const first = office.tokens.get('ann') ?? '';
  expect(await readFile(office.sample.directory.at('.lic/staff/ann.json'), 'utf8')).not.toContain(first.slice(-64));
  await office.local('sell', sale);
  expect(await new Restores(office.sample.office.store).notice()).toBeUndefined();
  await office.start();
  const status = async (member: string) => (await office.ask(member, 'customers')).status;
  office.sample.today = '2026-01-13';
  expect(await status('ann')).toBe(200);
  office.sample.today = '2026-01-14';
  expect((await office.ask('ann', 'customers')).body.error).toMatchObject(refusal('UNAUTHORIZED', '2026-01-13'));
  await office.add('ann', 'viewer');
  expect([await status(first), await status('ann')]).toEqual([401, 200]);
  await office.local('removeStaff', { name: 'ann' });
  expect(await status('ann')).toBe(401);
  await expect(office.add('Shop', 'admin')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
});

it.each(['Ann@example.com', "o'neil/../x@example.com", 'zoë@bücher.example'])('names a member %s', async (name) => {
  await using office = await staffOffice();
  await office.add(name, 'sales');
  await office.start();
  expect(office.tokens.get(name)).toMatch(/^[\w-]+$/);
  expect((await office.ask(name, 'sell', sale)).body.entry.by).toBe(name);
  expect((await office.local('staff', {})).staff).toMatchObject([{ name }]);
  await office.local('removeStaff', { name: name.toUpperCase() });
  expect((await office.ask(name, 'customers')).status).toBe(401);
});

it.each(['with', 'without'])('lets no restore of an office %s a sale bring a removed token back', async (kind) => {
  await using office = await staffOffice();
  await using backup = await TemporaryDirectory.make();
  const { path } = office.sample.directory;
  await office.add('ann', 'admin');
  if (kind === 'with') await office.local('sell', sale);
  await cp(path, backup.path, { recursive: true });
  await office.local('removeStaff', { name: 'ann' });
  // The restore replaces no file that is still there.
  await rm(`${path}/.lic/restores/state.json`);
  await cp(backup.path, path, { recursive: true, force: false });
  await office.start();
  expect((await office.ask('ann', 'customers')).body.error).toMatchObject(refusal('UNAUTHORIZED', 'restore'));
  await office.add('bob', 'admin');
  expect((await office.ask('bob', 'staff')).body.staff).toMatchObject([{ state: 'restored' }, { state: 'active' }]);
  await office.start({ isRestored: true });
  expect((await office.ask('bob', 'customers')).status).toBe(401);
});

it('reads no body without a valid token and TLS, and limits failures without locking a clerk out', async () => {
  await using office = await staffOffice();
  await office.add('ann', 'admin');
  await office.start();
  const wrong = ['', `lic-staff-ann-${'0'.repeat(64)}`, `lic-staff-../ann-${'0'.repeat(64)}`];
  for (const token of wrong) expect(await office.ask(token, 'issue')).toMatchObject({ status: 401, isRead: false });
  const answers = await Promise.all(Array.from({ length: 40 }, () => office.ask('wrong', 'customers')));
  expect(answers.map(({ status }) => status)).toContain(429);
  expect((await office.ask('ann', 'customers')).status).toBe(200);
  const from = (isEncrypted: boolean) => office.ask('ann', 'customers', {}, { address: '192.0.2.1', isEncrypted });
  expect([await from(false), await from(true)]).toMatchObject([{ status: 403, isRead: false }, { status: 200 }]);
});
