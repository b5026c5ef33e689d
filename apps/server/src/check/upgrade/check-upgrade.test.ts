import { chmod, mkdir, truncate, writeFile } from 'node:fs/promises';
import { parseServerConfig, type ServerConfigFile } from '@lic/common/src/config/server-config.ts';
import { createLedger } from '@lic/core/internal/ledger';
import { parsePolicy } from '@lic/core/internal/policy-text';
import { LedgerFixture, type TestFeature } from '@lic/core/internal/testing';
import { dayMs } from '@lic/runtime/internal/durations';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { checkUpgrade } from './check-upgrade.ts';

const minuteMs = 60_000;
const files = { license: 'a.lic', vendorKey: 'a.pub', identity: 'a.key', data: '.', listen: ['tls://0.0.0.0:7411'] };
const cad = { name: 'cad', count: 20 };

afterEach(() => void vi.useRealTimers());

/** The ledger of a site that runs the previous release. */
function previous(policy?: string, features: readonly TestFeature[] = [cad]): LedgerFixture {
  const site = new LedgerFixture(features, { ledgerVersion: 15 });
  if (policy !== undefined) apply(site, policy);
  return site;
}

function apply(site: LedgerFixture, policy: string): void {
  const text = `policy: 1\n${policy}\n`;
  expect(site.reply({ kind: 'policy', text, document: parsePolicy(text) })).toMatchObject({ kind: 'ok' });
}

/** Each user takes a seat and returns it, so that only the usage record has the name. */
function visit(site: LedgerFixture, ...users: readonly string[]): LedgerFixture {
  for (const user of users) {
    const client = site.client(`c${site.index}`, { user });
    client.take('cad');
    site.run({ kind: 'goodbye', ...client.envelope() });
  }
  return site;
}

/** The changes for a site, as `key: text`, at the time of its fixture. */
async function changes(
  site: LedgerFixture,
  keys: Partial<ServerConfigFile> = {},
  prepare?: (directory: TemporaryDirectory) => Promise<void>,
): Promise<readonly string[]> {
  vi.useFakeTimers({ toFake: ['Date'], now: site.atMs });
  await using directory = await TemporaryDirectory.make();
  const path = directory.at('config.yaml');
  const text = JSON.stringify({ ...files, ...keys });
  await writeFile(path, text, { mode: 0o600 });
  const replayed = createLedger({ verifyLicense: () => undefined });
  const lines = site.log.flatMap((bytes, at) => replayed.apply(at + 1, bytes).lines.map(({ line }) => `${line}\n`));
  await mkdir(directory.at('usage'));
  await writeFile(directory.at('usage', '2026-06-01-000000000002.jsonl'), lines.join(''));
  await prepare?.(directory);
  const server = { path, config: parseServerConfig(text, path), isDirectoryReadable: false };
  const findings = await checkUpgrade(server, { kind: 'pending', ledger: site.ledger });
  const listed = findings.slice(0, -1);
  const level = listed.length === 0 ? 'ok' : 'upgrade';
  expect(findings.at(-1)).toMatchObject({ level, text: expect.stringContaining('in the changelog') });
  expect(listed.filter((finding) => finding.level !== 'upgrade')).toEqual([]);
  return listed.map(({ key, text }) => `${key}: ${text}`);
}

const matching = (...patterns: readonly RegExp[]) => patterns.map((pattern) => expect.stringMatching(pattern));

describe('the configuration', () => {
  const wss = ['wss://0.0.0.0:7412'];
  const pages = /^origins: .* web pages/;
  const aliases = /^origins: .* DNS alias/;

  it.each<[Partial<ServerConfigFile>, ...RegExp[]]>([
    [{}],
    [{ lease: '1m', drift: 0.01, margin: '1000ms', borrowMargin: '10m', allowShortLeases: false }],
    [{ lease: '5m' }, /^lease: This file has 5m, but 60s is in effect\. .* set `lease: 60s`\.$/],
    [{ drift: 0.2, margin: '1500ms' }, /^drift: .* 0\.2, but 0\.01 /, /^margin: .* 1500ms, but 1s /],
    [{ borrowMargin: '1h' }, /^borrowMargin: .* 60m, but 10m /],
    [{ allowShortLeases: true }, /^allowShortLeases: .* true, but false /],
    [{ listen: wss }, pages],
    [{ listen: wss, origins: [] }],
    [{ listen: wss, origins: ['https://app.example.com'] }],
    [{ listen: wss, origins: ['https://app.example.com'], plain: 'accept' }, aliases],
    [{ listen: ['ws://0.0.0.0:7412'] }, pages, aliases],
    [{ listen: ['ws://0.0.0.0:7412'], origins: ['*'] }],
    [{ listen: ['ws://0.0.0.0:7412'], origins: ['http://alias.example.com:7412'] }],
    [{ listen: ['ws://127.0.0.1:7412'], trustedProxies: ['127.0.0.1'] }, pages],
    [{ profile: 'wan' }, /^profile: .* 0\.5 s instead of 1 s/],
    [{ profile: { round: '400ms', electionTimeoutMin: '1s', electionTimeoutMax: '4s' } }],
    [{ public: 'names' }, /^public: .* project/],
  ])('%j', async (keys, ...expected) => {
    expect(await changes(previous(), keys)).toEqual(matching(...expected));
  });

  it.skipIf(process.platform === 'win32')('becomes private if all users can read a webhook in it', async () => {
    const hooked = { alerts: { webhooks: [{ url: 'https://chat.example.com/hooks/abc' }] } };
    const open = (mode: number) => async (directory: TemporaryDirectory) => {
      await chmod(directory.path, mode);
      await chmod(directory.at('config.yaml'), 0o644);
    };
    expect(await changes(previous(), hooked, open(0o755))).toEqual(matching(/^config: .* becomes private/));
    expect(await changes(previous(), hooked, open(0o700))).toEqual([]);
    expect(await changes(previous(), hooked)).toEqual([]);
    expect(await changes(previous(), {}, open(0o755))).toEqual([]);
  });
});

describe('user names', () => {
  const shared = { ...cad, sharedBy: ['user'] } as const;
  const excluding = (user: string) => `features: { cad: { exclude: [{ user: '${user}' }] } }`;

  it.each<[policy: string | undefined, users: string[], ...RegExp[]]>([
    [undefined, ['Ann', 'Bob']],
    [undefined, ['Ann', 'ann', 'bob'], /letter case.* one user: Ann = ann\. .*`ignoreCase: false`/],
    [undefined, [...'aAbBcCdDeE'], /one user: A = a, B = b, C = c and 2 more\./],
    [excluding('eve'), ['Eve'], /one user: Eve = eve\./],
    ['groups: { design: [Ann], sales: [ann] }', [], /one user: Ann = ann\./],
    [`patterns: true\n${excluding('TEMP*')}`, ['temp1', 'ann'], /one user: TEMP\* = temp1\./],
    [excluding('TEMP*'), ['temp1']],
    ['ignoreCase: false', ['Ann', 'ann']],
    ['ignoreCase: true', ['Ann', 'ann']],
    ['domains: [EXAMPLE]', ['EXAMPLE\\ann', 'ann']],
    ['domains: [EXAMPLE]', ['EXAMPLE\\Ann', 'ann'], /letter case.* one user: EXAMPLE\\Ann = ann\./],
  ])('of floating seats: policy %j, users %j', async (policy, users, ...expected) => {
    expect(await changes(visit(previous(policy), ...users))).toEqual(matching(...expected));
  });

  it.each<[policy: string, users: string[], ...RegExp[]]>([
    ['ignoreCase: false', ['Ann', 'ann']],
    ['ignoreCase: true', ['Ann', 'ann'], /shared and lingering seats.* one user: Ann = ann\./],
    ['domains: [EXAMPLE]', ['EXAMPLE\\ann', 'ann'], /shared and lingering seats.* one user: EXAMPLE\\ann = ann\./],
    ['domains: [EXAMPLE]', ['OTHER\\ann', 'ann']],
  ])('of shared seats: policy %j, users %j', async (policy, users, ...expected) => {
    expect(await changes(visit(previous(policy, [shared]), ...users))).toEqual(matching(...expected));
  });

  it('come from the ledger if the usage record is gone', async () => {
    const site = visit(
      previous(undefined, [
        { ...cad, named: { changesMax: 1, per: 'day' } },
        { name: 'cam', count: 5 },
      ]),
      'Ann',
    );
    site.client('holder', { user: 'ann' }).take('cam');
    const emptied = (directory: TemporaryDirectory) => truncate(directory.at('usage', '2026-06-01-000000000002.jsonl'));
    expect(await changes(site, {}, emptied)).toEqual(matching(/one user: Ann = ann\./));
  });
});

describe('the policy', () => {
  const priced = (amount: number) => `prices: { currency: EUR, features: { cad: { perYear: ${amount} } } }`;

  it('has rules on projects, and limits', async () => {
    const rules = "features:\n  cad:\n    exclude: [{ project: '*' }]\n    max: [{ user: ann, count: 2 }]";
    expect(await changes(previous(rules))).toEqual(matching(/projects \(line 4\)/, /`max` rule \(line 5\)/));
  });

  it('has a price that was changed', async () => {
    const site = previous(priced(100));
    apply(site, `# Another text.\n${priced(100)}`);
    expect(await changes(site)).toEqual([]);
    apply(site, priced(120));
    expect(await changes(site)).toEqual(matching(/past costs of cad\. .*`from: DAY`/));
  });

  it('has prices, and a record that is too long to read', { tags: 'slow' }, async () => {
    const lengthen = async (directory: TemporaryDirectory) => {
      await writeFile(directory.at('usage', '2026-05-31-000000000001.jsonl'), '');
      await truncate(directory.at('usage', '2026-06-01-000000000002.jsonl'), 2 ** 26);
    };
    expect(await changes(previous(priced(100)), {}, lengthen)).toEqual(matching(/at the time\. If you ever/));
  });
});

describe('a busy pool', () => {
  /** A site at which `count` of 20 seats were in use for some time. */
  function used(count: number, forMs: number): LedgerFixture {
    const site = previous();
    const client = site.client('a');
    client.checkout('cad', { count });
    site.pass(forMs);
    site.run({ kind: 'goodbye', ...client.envelope() });
    return site;
  }
  const full = /^alerts: .* raises POOL_FULL, as cad 1\.0 would have/;
  const nearlyFull = /^alerts: .* raises POOL_NEARLY_FULL, as cad 1\.0 would have/;
  const webhooks = [{ url: 'https://chat.example.com/hooks/abc' }];

  it.each<[count: number, minutes: number, alerts: NonNullable<ServerConfigFile['alerts']>, ...RegExp[]]>([
    [18, 30, {}],
    [19, 29, {}],
    [19, 30, {}, nearlyFull],
    [19, 30, { webhooks }, nearlyFull],
    [19, 30, { poolFullFor: '1h' }],
    [19, 30, { ignore: ['POOL_NEARLY_FULL'] }],
    [20, 30, {}, full],
    [20, 30, { webhooks }],
    [20, 30, { ignore: ['POOL_FULL'] }],
  ])('with %i seats for %i minutes, and alerts %j', async (count, minutes, alerts, ...expected) => {
    expect(await changes(used(count, minutes * minuteMs), { alerts })).toEqual(matching(...expected));
  });

  it('counts until now, and not after 30 days', async () => {
    const site = used(20, 60 * minuteMs);
    site.pass(30 * dayMs);
    site.client('b').checkout('cad', { count: 19 });
    expect(await changes(site)).toEqual([]);
    site.pass(30 * minuteMs);
    expect(await changes(site)).toEqual(matching(nearlyFull));
  });
});

describe('the log', () => {
  it('is from an older release', async () => {
    expect(await changes(new LedgerFixture([cad], { ledgerVersion: 14 }))).toEqual(matching(/before 1\.1\.0/));
  });

  it('is older than the longest step of time', async () => {
    const site = previous();
    site.atMs += 35 * dayMs;
    expect(await changes(site)).toEqual([]);
    site.atMs += dayMs;
    expect(await changes(site)).toEqual(matching(/36 days behind.*`lic time accept`/));
  });

  it('yields to another instance', async () => {
    const site = previous();
    site.run({ kind: 'yield', on: true });
    expect(await changes(site)).toEqual(matching(/OTHER_INSTANCE/));
  });

  it('has a license whose vendor data lowers the limit of a client', async () => {
    const licensed = (count: number, bytes: number) =>
      previous(undefined, [{ name: 'cad', count, vendorData: 'x'.repeat(bytes) }]);
    expect(await changes(licensed(5_000, 4_096))).toEqual(matching(/^license: .* of cad .* to about 3500\./));
    expect(await changes(licensed(3_000, 4_096))).toEqual([]);
    expect(await changes(licensed(50_000, 1_000))).toEqual([]);
  });

  it("can't be read", async () => {
    await using directory = await TemporaryDirectory.make();
    const path = directory.at('config.yaml');
    await writeFile(path, '', { mode: 0o600 });
    const config = parseServerConfig(JSON.stringify({ ...files, profile: 'wan' }), path);
    const keys = async () =>
      (await checkUpgrade({ path, config, isDirectoryReadable: false }, { kind: 'unknown' })).map(({ key }) => key);
    expect(await keys(), 'before the first start').toEqual([]);
    await mkdir(directory.at('usage'));
    expect(await keys()).toEqual(['profile', 'changelog']);
    await writeFile(directory.at('lock.holder'), '');
    expect(await keys(), 'after a start of this release').toEqual([]);
  });
});
