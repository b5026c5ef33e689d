import { appendFileSync, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { beforeEach, expect, it } from 'vitest';
import { lic } from '../../../testing/lic.ts';

const guide = readFileSync(new URL('../../../../../../docs/sell/from-another-system.md', import.meta.url), 'utf8');
const [sample] = /^customer,licensee.*?(?=```)/ms.exec(guide)!;
const oldKey = /(?:[\dA-Z]{4}-){3}[\dA-Z]{4}/;

let directory: TemporaryDirectory;
const inOffice = (...args: string[]) => lic(...args, '--office', directory.at('office'));

beforeEach(async () => {
  directory = await TemporaryDirectory.make();
  await createOffice('office');
  return () => directory[Symbol.asyncDispose]();
});

async function createOffice(name: string): Promise<void> {
  await lic('office', 'init', '--vendor', 'vendor', '--office', directory.at(name));
  appendFileSync(directory.at(`${name}/catalog.yaml`), 'hosting: { addresses: ["tls://127.0.0.1:7443"] }\n');
}

async function importing(text: string, ...options: string[]) {
  writeFileSync(directory.at('old.csv'), text);
  const printed = await inOffice('office', 'import', directory.at('old.csv'), ...options);
  expect(printed.stdout + printed.stderr).not.toMatch(oldKey);
  return printed;
}

it("previews the guide's file, and imports it once", async () => {
  const preview = await importing(sample);
  expect(preview).toMatchObject({ code: 0, stdout: expect.stringContaining('To import 3 sales') });
  expect(guide).toContain(preview.stdout.split('\n\n')[0]);
  expect(JSON.parse((await importing(sample, '--json')).stdout)).toMatchObject({ imported: 0, sales: { length: 3 } });
  expect(existsSync(directory.at('office/office.secret'))).toBe(false);

  const { stdout, stderr } = await importing(sample, '--yes');
  expect(stdout).toContain('Imported 3 sales');
  expect(stderr).toContain('back it up now');
  expect((await importing(sample, '--yes')).stdout).toContain('nothing to import');
});

it('imports nothing while one cell is ambiguous', async () => {
  const text = sample.replace('2025-06-30', '06/07/2025').replace('key', 'Serial');
  const options = ['--column', 'key=Serial', '--yes'];
  expect(await importing(text, ...options)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('Row 4 (until)'),
  });
  expect((await inOffice('customers')).stdout).toBe('No customers yet.\n');
  expect((await importing(text, ...options, '--date-order', 'dmy')).stdout).toContain('2025-07-06');
});

it('shows a rare problem after a frequent one', async () => {
  const faulty = `${'a,,,,studio,many,permanent,hosted\n'.repeat(50)}b,,,,paint,1,permanent,hosted`;
  const { stderr } = await importing(sample + faulty);
  expect(stderr).toMatch(/15 and 40 more \(seats\).*\n {2}Row 56 \(product\)/);
});

it('exports a private file, with keys only on request, and replaces no other file', async () => {
  await importing(sample, '--yes');
  const { key } = JSON.parse((await inOffice('office', 'key', 'acme', '--json')).stdout);
  const out = directory.at('export.csv');
  await inOffice('office', 'export', '-o', out);
  expect(readFileSync(out, 'utf8')).not.toContain(key);
  await inOffice('office', 'export', '-o', out, '--with-keys');
  expect(readFileSync(out, 'utf8')).toContain(key);
  expect(statSync(out).mode & 0o777).toBe(0o600);
  expect((await inOffice('office', 'export', '-o', directory.at('old.csv'))).stderr).toContain('not a previous export');

  const other = ['--office', directory.at('other')];
  await createOffice('other');
  expect((await lic('office', 'import', out, '--yes', ...other)).stdout).toContain('Imported 3 sales');
});

const year = new Date().getUTCFullYear();
const saleOf = (cells: string, status = 'active'): string =>
  `customer,key,product,kind,seats,until,License Status
ann,7F3K-99QX-M2LP-ZT4A,studio,${cells},${status}
bo,B8WD-41HC-Y6RN-K3VE,studio,desktops,1,permanent,active
`;

async function followAdvice(stderr: string): Promise<void> {
  const commands = stderr.match(/(?<=lic )issue .*?(?= && | \[)/g) ?? [];
  expect(commands).not.toEqual([]);
  for (const command of commands) {
    const words = command.split(' ').map((word) => (word === 'FILE' ? directory.at('vendor.key') : word));
    expect(await inOffice(...words, '--yes')).toMatchObject({ code: 0 });
  }
}

it('imports nothing until a marked column is settled, and lists an excluded key that works', async () => {
  const text = saleOf('desktops,1,permanent', 'refunded');
  const only = ['--only', 'License Status=active', '--yes'];
  const stderr = expect.stringMatching(/1 "refunded", 1 "active".*--only 'License Status=active'/);
  expect(await importing(text, '--yes')).toMatchObject({ code: 2, stderr });
  expect(await importing(text, ...only)).toMatchObject({
    stdout: expect.stringContaining('Imported 1 sale'),
    stderr: expect.stringContaining('excludes 1 row: 1 "refunded"'),
  });
  expect((await importing(text, '--ignore', 'License Status', '--yes')).stdout).toContain('Imported 1 sale');

  const shared = await importing(`${text}ann,7F3K-99QX-M2LP-ZT4A,studio,desktops,1,permanent,active`, ...only);
  expect(shared.stderr).toContain('KEY_STILL_WORKS');
  expect(shared.stderr).not.toContain('--cancel');
  await followAdvice((await importing(text, ...only)).stderr);
  expect((await importing(text, ...only)).stderr).not.toContain('KEY_STILL_WORKS');
});

it.each(['desktops', 'hosted', 'servers'].flatMap((kind) => [-2, 1].map((years) => ({ kind, years }))))(
  'advises how a sale for $kind that ends in $years years catches up, until it has changed here',
  async ({ kind, years }) => {
    await importing(saleOf(`${kind},2,${year + years}-06-30`), '--yes');
    const renewed = saleOf(`${kind},5,${year + 2}-06-30`);
    await followAdvice((await importing(renewed, '--yes')).stderr);
    expect((await importing(renewed)).stderr).not.toContain('SALE_DIFFERS');
    const { stderr } = await importing(saleOf(`${kind},6,${year + 2}-06-30`));
    expect(stderr).toMatch(/6 until .* in the file, and 5 until/);
    expect(stderr).not.toContain('lic issue');
  },
);

it('advises a command that works for a sale whose servers have their license', async () => {
  await importing(saleOf('servers,2,permanent'), '--yes');
  await lic('keygen', '-o', directory.path);
  const request = directory.at('request.json');
  await lic('request', '--identity', directory.at('server'), '--address', 'tls://lic1:7411', '-o', request);
  const setUp = ['--request', request, '-k', directory.at('vendor.key'), '--yes'];
  expect(await inOffice('issue', 'ann', ...setUp)).toMatchObject({ code: 0 });

  const refunded = [saleOf('servers,2,permanent', 'refunded'), '--only', 'License Status=active'] as const;
  await followAdvice((await importing(...refunded)).stderr);
  expect((await importing(...refunded)).stderr).not.toContain('KEY_STILL_WORKS');
});

it("maps another system's values", async () => {
  const text = saleOf('desktops,Unlimited,1970-01-01').replace('studio', 'Studio Pro');
  const maps = ['product:Studio Pro=studio', 'seats:unlimited=1000', 'until:1970-01-01=permanent'];
  const { stdout } = await importing(text, ...maps.flatMap((map) => ['--map', map]));
  expect(stdout).toMatch(/studio +1000 +permanent/);
  expect((await importing(text, '--map', 'a=b')).stderr).toContain('COLUMN:OLD=NEW');
});

it('says immediately that it reads a large file', async () => {
  expect((await importing(sample + ' '.repeat(100_000))).stderr).toMatch(/^Reading .*\nChecking 4 rows/);
});
