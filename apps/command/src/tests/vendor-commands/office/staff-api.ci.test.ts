import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { ed25519Scheme } from '@lic/core';
import { statementLimits } from '@lic/core/internal';
import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { PostgresCluster, whyNoPostgres } from '@lic/support/postgres';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { ws } from '@lic/transport-ws';
import { Office, Sales, Shop } from '@lic/vendor';
import { OfficeService } from '@lic/vendor/service';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { lic } from '../../../testing/lic.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

/** Runs `lic` in this process. */
const run = (line: string) => lic(...line.split(' '));

/** A served office in `served`, whose admin `ann` is also the user who runs the commands. */
async function served() {
  const directory = await TemporaryDirectory.make();
  const at = (name: string): string => directory.at(name);
  const { privateKeyPem } = await ed25519Scheme.generate();
  writeFileSync(at('vendor.key'), privateKeyPem, { mode: 0o600 });
  const office = await Office.create(at('served'), { vendor: 'acme' });
  vi.stubEnv('SUDO_USER', 'ann');
  vi.stubEnv('LIC_OFFICE_TOKEN', (await run(`office staff add ann --role admin --office ${at('served')}`)).stdout);
  const service = await OfficeService.open(office, { signers: [privateKeyPem], version: '1' });
  const listener = await ws()({ runtime, logger: silentLogger }).listen('ws://127.0.0.1:0', {
    onRequest: service.handleStaff,
    onConnection: (webSocket) => webSocket.abort(),
  });
  onTestFinished(async () => {
    await service.close();
    await listener.close();
    await directory[Symbol.asyncDispose]();
  });
  return { at, office, url: listener.address.replace(/^ws/, 'http') };
}

it('prints the same for each command, in the office and at its service', async () => {
  // The two offices must not see different days.
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2027-03-01T12:00:00Z') });
  const { at, office, url } = await served();
  const local = await Office.create(at('local'), { vendor: 'acme' });
  await run(`office staff add ann --role admin --office ${at('local')}`);
  for (const one of [local, office]) {
    await new Sales(one).sell({ customer: 'web', products: { studio: 1 }, for: '1y', machines: 1 });
    const sale = { type: 'sale', customer: 'web', products: { studio: 1 }, for: '1y' } as const;
    await new Shop(one).post({ ...sale, reference: 'twice' });
    await new Shop(one).post({ type: 'addOn', customer: 'web', reference: 'more', products: { render: 1 } });
    await new Shop(one).post({ type: 'refund', customer: 'web', reference: 'back', of: 'more' });
  }
  await run(`request --identity ${at('server')} --address tls://lic1:7411 -o ${at('request.json')}`);
  writeFileSync(at('catalog.yaml'), `${readFileSync(at('local/catalog.yaml'), 'utf8')}# edited\n`);
  writeFileSync(at('newer.yaml'), readFileSync(at('catalog.yaml'), 'utf8').replaceAll('12.0', '13.0'));
  writeFileSync(at('statement.json'), `{${'\n'.repeat(statementLimits.bytesMax - 2)}}`);
  const first = `issue site --request ${at('request.json')} --no-bind-hosts --product studio=5 --for 1y`;
  const commands: [exitCode: number, line: string][] = [
    [0, 'sell solo --product studio=2 --for 1y --machines 2 --reference PO-1'],
    [0, 'sell solo --product studio=2 --for 1y --machines 2 --reference PO-1 --json'],
    [2, 'sell solo --product studio=3 --for 1y --reference PO-1'],
    [2, 'sell other --product studio=1 --for ever'],
    [0, `${first} --dry-run --json`],
    [0, `${first} -o ${at('site.lic')}`],
    [2, 'issue solo --add studio=1'],
    [0, 'issue solo --add studio=1 --yes'],
    [0, 'office key solo --replace'],
    [0, 'office key solo --json'],
    [2, 'office release solo pc'],
    [0, 'office approve solo'],
    [0, 'office approve --all'],
    [0, `customers site -o ${at('site.lic')}`],
    [2, 'office revoke site --license site-0001'],
    [0, 'office revoke site --license site-0001 --yes'],
    [0, 'office orders'],
    [0, 'office orders web --accept back'],
    [0, 'office orders web --dismiss twice --json'],
    [0, 'office shop-token'],
    [0, `office catalog --replace ${at('catalog.yaml')}`],
    [1, `office catalog --replace ${at('newer.yaml')} --base ${at('request.json')}`],
    [0, 'office catalog'],
    [0, `office catalog --replace ${at('newer.yaml')}`],
    [2, 'office update nothing'],
    [0, 'office update studio --dry-run'],
    [2, 'office update studio'],
    // The revoked customer's plan has a warning.
    [2, 'office update studio --yes'],
    [0, 'office update studio --yes --despite-warnings'],
    [0, 'office update studio'],
    [1, `statement check ${at('statement.json')}`],
    [0, 'office staff add bob --role viewer --expires 30d'],
    [0, 'office staff list'],
    [0, 'office staff remove bob'],
    [2, 'office staff remove bob'],
    [0, 'office changes --json'],
    [0, 'customers'],
    [0, 'customers --ending 400d --csv'],
    [0, 'customers --revoked'],
    [0, 'customers solo'],
    [0, 'customers web --json'],
    [2, 'customers ../nobody'],
  ];
  const printed = async (line: string) => {
    const { code, stdout, stderr } = await run(line);
    const text = `${stdout}\n${stderr}`
      .replaceAll(`${at('local')}/`, '')
      .replaceAll(/[\da-f]{64}|(?:[\dA-Z]{4,}-){3,}[\dA-Z]+/g, 'RANDOM');
    return { line, code, text };
  };
  const texts = new Map<string, string>();
  for (const [code, line] of commands) {
    vi.setSystemTime(Date.now() + 1_000);
    const key = /^(?:issue|office update)/.test(line) ? ` -k ${at('vendor.key')}` : '';
    const { text, ...inOffice } = await printed(`${line}${key} --office ${at('local')}`);
    expect(inOffice, text).toMatchObject({ code });
    expect(await printed(`${line} --office ${url}`)).toMatchObject({ code, text });
    texts.set(line, text);
  }
  expect(texts.get('customers solo')).toMatch(/ ann +solo-0001 .* ann +- +- +replaced the key/s);
  expect(texts.get(`statement check ${at('statement.json')}`)).toContain('STATEMENT_INVALID');
});

it('says what a remote clerk has to do differently, and lists 50 000 customers', async () => {
  const { at, office, url } = await served();
  vi.stubEnv('LIC_OFFICE', url);
  const refusal = async (line: string): Promise<string> => {
    const { code, stderr } = await run(line);
    return `${code} ${stderr}`;
  };
  const trial = 'issue try --product studio=1 --trial 30d';
  expect(await refusal(`${trial} -k ${at('vendor.key')}`)).toMatch(/^2 .*Omit -k/);
  expect((await run(trial)).stderr).toContain('lic customers try -o FILE');
  for (const line of ['init --vendor acme', 'migrate', 'serve -k key', `copy ${url} ${at('copy')}`])
    expect(await refusal(`office ${line}`)).toMatch(/^2 .*not the URL of its service/);

  const [one] = await office.customers();
  vi.spyOn(office, 'customers').mockResolvedValue(Array.from({ length: 50_000 }, () => one!));
  expect(JSON.parse((await run('customers --json')).stdout).customers).toHaveLength(50_000);

  vi.stubEnv('LIC_OFFICE_TOKEN', 'wrong');
  expect(await refusal('customers')).toMatch(/^1 .*UNAUTHORIZED/);
  vi.stubEnv('LIC_OFFICE_TOKEN', '');
  expect(await refusal('customers')).toMatch(/^2 .*LIC_OFFICE_TOKEN/);
  // The URL is checked before the token, without which nothing is sent.
  expect(await refusal('customers --office http://office.invalid')).toMatch(/^2 .*must begin with https/);
});

it('keeps the secret where --secret says, and asks for its backup', async () => {
  await using directory = await TemporaryDirectory.make();
  vi.stubEnv('LIC_OFFICE', directory.at('office'));
  await run('office init --vendor acme');
  const secret = directory.at('elsewhere.secret');
  const sold = await run(`sell solo --product studio=1 --for 1y --secret ${secret}`);
  expect(sold.stderr).toContain(`Created ${secret}`);
  expect(existsSync(directory.at('office/office.secret'))).toBe(false);
  expect((await run('office key solo')).stderr).toContain('OFFICE_SECRET_MISSING');
  vi.stubEnv('LIC_OFFICE_SECRET', secret);
  const { stdout, stderr } = await run('office key solo');
  expect([sold.stdout.includes(`License key: ${stdout}`), stderr]).toEqual([true, '']);
});

it('creates an office in PostgreSQL, whose first sale ends no token', async ({ skip }) => {
  skip(whyNoPostgres !== undefined, whyNoPostgres);
  await using cluster = await PostgresCluster.start();
  vi.stubEnv('LIC_OFFICE', await cluster.createDatabase());
  vi.stubEnv('LIC_OFFICE_SECRET', cluster.directory.at('office.secret'));
  for (const line of [
    'office init --vendor acme',
    'office staff add ann --role sales',
    'sell solo --product studio=1 --for 1y',
  ])
    expect(await run(line)).toMatchObject({ code: 0 });
  expect((await run('office catalog')).stdout).toContain('vendor: "acme"');
  expect((await run('office staff list')).stdout).toMatch(/ann +sales .* active/);
  expect((await run('office changes')).stdout).toContain('added ann as sales');
  expect((await run('office init --vendor other')).code).not.toBe(0);
});

it("writes a desktop's file for the whole term, in the office and at its service", async () => {
  const { at, office, url } = await served();
  await office.issue(
    { customer: 'solo', hostId: `host:m${'1'.repeat(16)}`, products: { studio: 1 }, for: 'permanent' },
    { signer: readFileSync(at('vendor.key'), 'utf8') },
  );
  const sales = new Sales(office);
  await sales.key('solo');
  const [machine] = (await sales.sale('solo')).machines;
  const write = (options: string) => run(`office file solo ${machine?.id} -o ${at('pc.lic')} --office ${options}`);
  expect((await write(at('served'))).stderr).toContain('-k FILE');
  for (const options of [`${at('served')} -k ${at('vendor.key')}`, url]) {
    expect((await write(options)).stdout).toContain('The file works permanently');
    expect(JSON.parse(readFileSync(at('pc.lic'), 'utf8'))).toMatchObject({ id: machine?.licenseId });
  }
  expect((await run(`office changes --office ${url}`)).stdout).toMatch(/ann.*for the whole term/);
});
