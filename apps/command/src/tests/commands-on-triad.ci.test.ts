import { readFile, stat, writeFile } from 'node:fs/promises';
import { licenseLimits } from '@lic/core/internal';
import type { StatusReport } from '@lic/protocol';
import { consoleSteps, patternOf } from '@lic/support/console-blocks';
import { LicProcess } from '@lic/support/lic-process';
import { patientProfile } from '@lic/support/patient-profile';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { lic } from '../testing/lic.ts';

// One server with two license files, as an administrator with a token sees it. Each test leaves it without a policy and
// with free seats.

const timeout = 60_000;
const compare = { name: 'compare', version: '12.0', count: 4, borrow: { longestSeconds: 604_800, countMax: 2 } };
const merge = { name: 'merge', version: '3.1', count: 1 };

let directory: TemporaryDirectory;
let server: LicProcess;
let address: string;
let identity: string;

async function sign(id: string, features: readonly object[]): Promise<string> {
  const servers = [{ rank: 1, name: 'only', address: 'tcp://127.0.0.1:7411', key: identity }];
  await writeFile(directory.at('terms.json'), JSON.stringify({ vendor: 'acme', licensee: 'Test', servers, features }));
  const path = directory.at(`${id}.lic`);
  const signing = ['-k', directory.at('v', 'vendor.key'), '-o', path, '--id', id];
  expect(await lic('sign', directory.at('terms.json'), ...signing)).toMatchObject({ code: 0 });
  return path;
}

beforeAll(async () => {
  directory = await TemporaryDirectory.make();
  await lic('keygen', '-o', directory.at('v'));
  ({ key: identity } = JSON.parse((await lic('identity', '-o', directory.at('s'), '--json')).stdout) as {
    key: string;
  });
  await sign('a', [compare]);
  await sign('b', [merge]);
  const config = {
    license: ['a.lic', 'b.lic'],
    vendorKey: 'v/vendor.pub',
    identity: 's/identity.key',
    data: 'data',
    listen: ['tcp://127.0.0.1:0'],
    profile: patientProfile,
  };
  await writeFile(directory.at('lic.yaml'), JSON.stringify(config));
  server = new LicProcess('serve', '-c', directory.at('lic.yaml'), '--new', '--json');
  [address = ''] = (JSON.parse(await server.line('"ready"')) as { addresses: string[] }).addresses;
  await until('checkouts are open', async () => ((await status()).open ? true : undefined));
}, timeout);

afterAll(async () => {
  await server.stop('SIGTERM');
  await directory[Symbol.asyncDispose]();
}, timeout);

const asStranger = () => ['--servers', address, '--vendor-key', directory.at('v', 'vendor.pub')];
const here = () => [...asStranger(), '--token-file', directory.at('data', 'admin.token')];

async function status(): Promise<StatusReport> {
  return JSON.parse((await lic('status', '--json', ...here())).stdout) as StatusReport;
}

async function json(...args: readonly string[]): Promise<{ readonly code: number; readonly answer: unknown }> {
  const { code, stdout } = await lic(...args, '--json', ...here());
  return { code, answer: JSON.parse(stdout) };
}

const holding = (...args: readonly string[]) => new LicProcess('checkout', ...args, '--json', ...asStranger());

async function written(...lines: readonly string[]): Promise<string> {
  await writeFile(directory.at('policy.yaml'), ['policy: 1', ...lines].join('\n'));
  return directory.at('policy.yaml');
}

it('serves the licenses of all configured files, and reloads them from there', { timeout }, async () => {
  expect((await status()).pools).toMatchObject([
    { feature: 'compare', count: 4 },
    { feature: 'merge', count: 1 },
  ]);
  expect(await json('reload')).toMatchObject({ code: 0, answer: { ok: true, changed: false } });
  await sign('b', [{ ...merge, count: 3, expiresAt: '2099-12-31' }]);
  const shown = await lic('reload', '--dry-run', ...here());
  expect(shown).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^Dry run: nothing has changed.*\nLicenses replaced: b\n/) as string,
  });
  expect(shown.stdout).toMatch(/merge +3\.1 +1 +3 +0/);
  expect(shown.stdout).toContain('Expiry moves from permanent to 2099-12-31 UTC: merge 3.1');
  expect(shown.stdout).not.toMatch(/compare/);
  await sign('b', [{ ...merge, count: 3 }]);
  expect((await status()).pools).toMatchObject([{ count: 4 }, { count: 1 }]);
  expect(await json('reload')).toMatchObject({ code: 0, answer: { changed: true, verifiedBy: ['only'] } });
  expect((await status()).pools).toMatchObject([{ count: 4 }, { count: 3 }]);
});

it('says in a dry run whose seats shrink, and keeps each license in its file', { timeout }, async () => {
  await using holder = holding('merge', '--count', '3');
  await holder.line('"granted":true');
  const before = await readFile(directory.at('a.lic'), 'utf8');
  const smaller = await sign('c', [{ ...merge, count: 1 }]);
  const preview = await json('reload', directory.at('a.lic'), smaller, '--dry-run');
  expect(preview).toEqual({
    code: 0,
    answer: {
      ok: true,
      message: expect.any(String),
      licenseHash: expect.stringMatching(/^[0-9a-f]{64}$/),
      changed: false,
      dryRun: true,
      verifiedBy: ['only'],
      added: ['c'],
      replaced: [],
      removed: ['b'],
      pools: [{ feature: 'merge', version: '3.1', before: 3, after: 1, inUse: 3, over: 2 }],
      holders: [expect.objectContaining({ feature: 'merge', count: 3 })],
      endChanges: [],
      grantsEnding: 0,
      timelines: [
        {
          feature: 'merge',
          version: '3.1',
          before: '3 seats permanently',
          after: '1 seat permanently',
          hasDates: false,
          isLoss: true,
        },
      ],
      losses: [expect.objectContaining({ feature: 'merge', before: 3, after: 1 })],
      lossCount: 1,
      waiting: [],
      advice: [],
      changeId: expect.any(String),
    },
  });
  const { stdout } = await lic('reload', directory.at('a.lic'), smaller, '--dry-run', ...here());
  expect(stdout).toMatch(/merge +3\.1 +3 +1 +3 +2 over the limit\n {2}\S+@\S+ holds 3 of merge 3\.1\n$/);
  await writeFile(directory.at('broken.lic'), '{');
  expect(await json('reload', directory.at('broken.lic'), '--dry-run')).toMatchObject({
    code: 1,
    answer: { ok: false, code: 'LICENSE_REFUSED', details: { server: 'only', reason: 'LICENSE_INVALID' } },
  });
  expect((await lic('reload', directory.at('none.lic'), '--dry-run', ...here())).code).toBe(2);
  await writeFile(directory.at('large.lic'), 'x'.repeat(licenseLimits.textBytesMax + 1));
  const large = await lic('reload', directory.at('large.lic'), ...here());
  expect(large).toMatchObject({ code: 2, stderr: expect.stringContaining('a triad accepts at most 1250000.') });

  expect(await json('reload', directory.at('a.lic'), smaller)).toMatchObject({ code: 0 });
  await until('the file has the new license', async () =>
    (await readFile(directory.at('b.lic'), 'utf8')).includes('"c"') ? true : undefined,
  );
  expect(await readFile(directory.at('a.lic'), 'utf8')).toBe(before);
  expect(await json('reload')).toMatchObject({ code: 0, answer: { changed: false } });
  expect(await holder.stop('SIGINT')).toBe(0);
});

it("explains the outcome of another user's checkout without taking a seat", { timeout }, async () => {
  await using holder = holding('compare', '--count', '3');
  await holder.line('"granted":true');
  expect(await json('explain', 'compare', 'merge', '--count', '9', '--count-min', '1')).toEqual({
    code: 0,
    answer: {
      ok: true,
      message: expect.stringMatching(/would be granted 1 seat of "compare" 12\.0 and 1 seat of "merge" 3\.1 now\.$/),
      granted: true,
      ...{ feature: 'compare', version: '12.0', count: 1 },
      more: [{ feature: 'merge', version: '3.1', count: 1 }],
    },
  });
  const refused = await json('explain', 'merge', 'compare', '--count', '2');
  expect(refused).toMatchObject({
    code: 1,
    answer: { ok: true, granted: false, code: 'COUNT_TOO_HIGH', feature: 'merge' },
  });
  expect(await json('explain', 'compair', '--user', 'ann')).toMatchObject({
    code: 1,
    answer: { granted: false, code: 'UNKNOWN_FEATURE', rule: { source: 'license', text: 'compare, merge' } },
  });
  for (const wrong of [
    ['compare', '--count', '2', '--count-min', '3'],
    ['compare', '--address', '10.1.2'],
    ['compare', '--count', '0'],
  ])
    expect((await lic('explain', ...wrong, ...here())).code).toBe(2);
  expect((await status()).pools).toMatchObject([{ inUse: 3 }, { inUse: 0 }]);
  expect(await holder.stop('SIGINT')).toBe(0);

  const rules = [
    'features:',
    '  compare:',
    '    include: [{ project: bridge }, { product: cad }, { address: 10.1.0.0/16 }]',
  ];
  expect((await lic('policy', 'apply', await written(...rules), ...here())).code).toBe(0);
  for (const known of [
    ['--project', 'bridge'],
    ['--product', 'cad'],
    ['--address', '10.1.2.3'],
  ])
    expect(await json('explain', 'compare', ...known)).toMatchObject({ code: 0, answer: { granted: true } });
  expect(await json('explain', 'compare', '--address', '10.2.2.3')).toMatchObject({
    code: 1,
    answer: { code: 'NOT_INCLUDED', rule: { source: 'policy', where: 'line 4' } },
  });
  expect((await lic('explain', 'compare', '--user', 'eve', ...here())).stdout).toMatch(
    /^The result depends on the client's address\.\n {2}line 4: compare: include address 10\.1\.0\.0\/16\n/,
  );
  expect((await lic('policy', 'apply', await written(), ...here())).code).toBe(0);
});

it('uses up units of a metered feature as docs/sell/licenses.md shows', { timeout }, async () => {
  const metered = await sign('m', [{ name: 'render', version: '1.0', count: 100, metered: 'month' }]);
  expect(await json('reload', directory.at('a.lic'), metered)).toMatchObject({ code: 0 });
  const page = await readFile(new URL('../../../../docs/sell/licenses.md', import.meta.url), 'utf8');
  const steps = consoleSteps(page, 'metered');
  expect(steps).toHaveLength(4);
  for (const [command, ...lines] of steps) {
    const needsToken = !command.startsWith('consume');
    const { stdout, stderr } = await lic(...command.split(' '), ...(needsToken ? here() : asStranger()));
    const printed = `${stdout}${stderr}`.split('\n').map((line) => line.trim());
    for (const line of lines) expect(printed).toContainEqual(expect.stringMatching(patternOf(line)));
  }
  expect(await json('explain', 'render', '--count', '95')).toMatchObject({
    code: 0,
    answer: { granted: true, count: 95, message: expect.stringMatching(/could use 95 units of "render" 1\.0 now\.$/) },
  });
  const { code, stdout } = await lic(
    'consume',
    'render',
    '--count',
    '200',
    '--count-min',
    '1',
    '--json',
    ...asStranger(),
  );
  expect([code, JSON.parse(stdout)]).toMatchObject([0, { ok: true, count: 95, left: 0, resetsAt: expect.any(String) }]);
  const denied = await lic('checkout', 'render', '--json', ...asStranger());
  expect([denied.code, JSON.parse(denied.stdout)]).toMatchObject([1, { granted: false, code: 'METERED' }]);
  expect(await json('reload', directory.at('a.lic'), directory.at('b.lic'))).toMatchObject({ code: 0 });
});

it('explains a code without any server', async () => {
  expect(await lic('explain', 'RESERVED')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^RESERVED: /) as string,
  });
  const { stdout } = await lic('explain', 'NO_SEATS', '--json');
  expect(JSON.parse(stdout)).toEqual({
    code: 'NO_SEATS',
    source: 'license',
    field: 'count',
    retryable: true,
    explanation: expect.any(String),
  });
});

it('checks a policy before it is applied, and names the lines that are wrong', { timeout }, async () => {
  await using holder = holding('compare', '--count', '3');
  const { grant } = JSON.parse(await holder.line('"granted":true')) as { grant: { id: string } };
  const good = await written('features:', '  compare:', "    max: [{ user: '*', count: 2 }]");
  const check = await json('policy', 'check', good);
  expect(check).toMatchObject({
    code: 0,
    answer: {
      ok: true,
      ...{ added: ['compare: max user * 2'], removed: [], areGroupsChanged: false },
      denied: [{ feature: 'compare', code: 'MAX_REACHED', rule: { line: 4, text: 'compare: max user * 2' }, has: 3 }],
      deniedCount: 1,
    },
  });
  expect(await json('policy', 'show')).toMatchObject({ code: 0, answer: { ok: true } });
  const applied = await lic('policy', 'apply', good, ...here());
  expect(applied).toMatchObject({ code: 0 });
  expect(applied.stdout).toMatch(/^The policy is now active on all servers, with 1 rule\./);
  expect(applied.stdout).toMatch(/ {2}\S+@\S+ compare: MAX_REACHED, line 4 \(compare: max user \* 2\), 3 held/);
  expect(await json('policy', 'show')).toMatchObject({
    code: 0,
    answer: { text: await readFile(good, 'utf8'), rules: [{ line: 4, text: 'compare: max user * 2' }] },
  });
  expect((await status()).grants).toMatchObject([{ id: grant.id, state: 'active' }]);

  expect(
    await json(
      'policy',
      'check',
      await written('features:', '  compare: { max: [{ user: “ann”, count: 99 }] }', 'domains: [SITE]'),
    ),
  ).toMatchObject({
    code: 0,
    answer: {
      remarks: [{ line: 3, message: expect.stringContaining('can never be reached') as string }],
      warnings: [{ line: 3 }],
      matching: { added: ['domain SITE'] },
    },
  });

  const bad = await written('features:', '  compair: { idle: 1h }', '  compare: { exclude: [{ group: none }] }');
  for (const verb of ['check', 'apply']) {
    expect(await json('policy', verb, bad)).toMatchObject({
      code: 1,
      answer: {
        ...{ ok: false, code: 'ADMIN_FAILED' },
        details: { reason: 'POLICY_INVALID', issues: [{ line: 3 }, { line: 4 }] },
      },
    });
    const { code, stderr } = await lic('policy', verb, bad, ...here());
    expect(code).toBe(1);
    expect(stderr).toMatch(/line 3: compair.*line 4: compare.*ADMIN_FAILED/s);
  }
  expect(await json('policy', 'check', await written('features: ['))).toMatchObject({
    code: 1,
    answer: {
      details: {
        reason: 'POLICY_INVALID',
        issues: [{ line: 2, message: expect.stringMatching(/^invalid YAML/) as string }],
      },
    },
  });
  expect((await lic('policy', 'check', directory.at('none.yaml'), ...here())).code).toBe(2);
  expect(await json('policy', 'show'), 'what was refused changes nothing').toMatchObject({
    answer: { rules: [{ line: 4 }] },
  });

  expect(await json('policy', 'explain', 'nobody', 'compare')).toMatchObject({
    code: 0,
    answer: { ok: true, user: 'nobody', feature: 'compare', allowed: true, limits: [{ line: 4, has: 0, max: 2 }] },
  });
  expect(await json('policy', 'explain', 'ann', 'compair')).toMatchObject({
    code: 1,
    answer: { ok: false, code: 'ADMIN_FAILED', details: { reason: 'UNKNOWN_FEATURE', feature: 'compair' } },
  });
  expect((await lic('policy', 'apply', await written(), ...here())).code).toBe(0);
  expect(await json('policy', 'show')).toMatchObject({ answer: { rules: [] } });
  expect(await holder.stop('SIGINT')).toBe(0);
});

it('names who joins and leaves a group, and refuses to overwrite a changed policy', { timeout }, async () => {
  const apply = async (members: string, ...more: string[]) =>
    lic('policy', 'apply', await written(`groups: { design: [${members}] }`), ...more, ...here());
  const revision = async () => /\(revision (\w+)\)/.exec((await lic('policy', 'show', ...here())).stdout)?.[1] ?? '';
  await apply('ann, bob');
  const edited = await revision();
  expect((await apply('ann, cy, eve', '--if-revision', edited)).stdout).toContain(
    'group design: cy, eve join; bob leaves',
  );
  expect(await apply('ann', '--if-revision', edited)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(`the active revision is ${await revision()}, not ${edited}`),
  });
  await lic('policy', 'apply', await written(), ...here());
});

it('removes a dead holder by user and host, and reports if none matches', { timeout }, async () => {
  await using holder = holding('compare');
  await holder.line('"granted":true');
  const [grant] = (await status()).grants;
  const who = ['--user', grant?.user ?? '', '--host', grant?.host ?? ''];
  expect(await json('remove', ...who.slice(0, 2), '--host', 'elsewhere')).toMatchObject({
    code: 1,
    answer: { ok: false, code: 'ADMIN_FAILED', details: { reason: 'UNKNOWN_HOLDER', host: 'elsewhere' } },
  });
  expect(await lic('remove', ...who, '--session', 'x', ...here())).toMatchObject({ code: 2 });
  expect(await json('remove', ...who)).toMatchObject({ code: 0, answer: { ok: true, grants: [grant?.id] } });
  expect(await holder.ended()).toBe(1);
  expect(holder.lines.at(-1)).toContain('"code":"removed"');
});

it('adds and removes an administrator, and lists the recorded actions', {
  timeout,
}, async () => {
  const secret = directory.at('ann.secret');
  expect(await json('admin', 'add', 'ann', '--role', 'operator', '--expires', '90d', '-o', secret)).toMatchObject({
    code: 0,
    answer: { ok: true, name: 'ann', role: 'operator', until: expect.stringMatching(/Z$/) as string },
  });
  expect((await stat(secret)).mode & 0o777).toBe(0o600);
  const asAnn = [...asStranger(), '--token-file', secret];
  expect(await lic('undrain', 'only', ...asAnn)).toMatchObject({ code: 0 });
  const refused = await lic('policy', 'apply', await written('patterns: true'), '--json', ...asAnn);
  expect(JSON.parse(refused.stdout)).toMatchObject({
    code: 'UNAUTHORIZED',
    message: 'ann has the role operator, and "policyApply" needs admin.',
  });

  const [, printed = ''] = /\n([\w-]{43})\n$/.exec((await lic('admin', 'add', 'ben', ...here())).stdout) ?? [];
  await writeFile(directory.at('ben.secret'), printed);
  const listed = await lic('admin', 'list', ...asStranger(), '--token-file', directory.at('ben.secret'));
  expect(listed.stdout).toMatch(/ann +operator +\d.*\nben +viewer +-/);

  expect(await json('admin', 'remove', 'ann')).toMatchObject({ code: 0 });
  expect(await lic('undrain', 'only', ...asAnn)).toMatchObject({ code: 1 });
  const { acts } = JSON.parse((await lic('report', '--acts', '--json', ...here())).stdout) as { acts: object[] };
  expect(acts.slice(-5)).toMatchObject([
    { by: 'admin.token of only', verb: 'adminAdd', about: expect.stringContaining('name: ann') as string },
    { by: 'ann', verb: 'undrain', about: 'server: only', fields: { server: 'only' } },
    { by: 'ann', verb: 'forbidden', fields: { request: 'policyApply' }, refused: 'FORBIDDEN' },
    { by: 'admin.token of only', verb: 'adminAdd' },
    { by: 'admin.token of only', verb: 'adminRemove', about: 'name: ann' },
  ]);
  expect((await lic('report', '--acts', ...here())).stdout).toMatch(/ann +undrained server only/);

  expect((await lic('admin', 'add', 'ben', ...here())).stdout).toContain(
    'The previous secret of ben is no longer valid.',
  );
  expect(await lic('admin', 'add', 'Ben', ...here())).toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringContaining('ben is already an administrator') as string,
  });
  expect((await lic('status', ...asAnn)).stderr).toContain('secret not accepted');
});

it.each([
  [['add', 'ann of sales'], 'is not a valid administrator name'],
  [['add', 'ann', '--expires', 'soon'], '--expires must be a duration'],
  [['add', 'ann', '--expires', '99999d'], 'at most ten years'],
  [['add', 'ann', '--json'], '-o FILE'],
])('refuses lic admin %j immediately', async (args, why) => {
  const { code, stdout, stderr } = await lic('admin', ...args, ...here());
  expect([code, stdout + stderr]).toEqual([2, expect.stringContaining(why)]);
});

it('refuses requests with a missing or wrong token', { timeout }, async () => {
  await writeFile(directory.at('wrong.token'), 'wrong');
  const verbs = [
    ['explain', 'compare'],
    ['policy', 'check', await written()],
    ['policy', 'apply', await written()],
    ['policy', 'show'],
    ['policy', 'explain', 'ann', 'compare'],
    ['remove', '--user', 'ann'],
    ['reload', '--dry-run'],
  ];
  for (const verb of verbs)
    for (const token of [[], ['--token-file', directory.at('wrong.token')]]) {
      const { code, stdout } = await lic(...verb, '--json', ...asStranger(), ...token);
      expect([verb, code, JSON.parse(stdout)]).toEqual([
        verb,
        1,
        expect.objectContaining({ ok: false, code: 'UNAUTHORIZED' }),
      ]);
    }
});
