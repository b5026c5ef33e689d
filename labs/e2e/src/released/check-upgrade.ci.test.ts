// `lic serve --check` on what the previous release has written, before and after the upgrade.
import { readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { lic } from '@lic/command/src/testing/lic.ts';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { whyNoLocalCluster } from '@lic/consensus-etcd/internal';
import { startLocalCluster } from '@lic/consensus-etcd/local-cluster';
import { runtime } from '@lic/runtime';
import type { Finding } from '@lic/server/src/check/finding.ts';
import { slapdBase, startSlapd, whyNoSlapd } from '@lic/support/slapd';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { loneServer } from '../restricted/lone-server.ts';
import { outputOf } from './command-output.ts';
import { describePreviousRelease } from './previous-release.ts';
import type { Version } from './releases.ts';

const timeout = 180_000;

/** The changes that the check lists, as `key: text`. The check must succeed. */
async function check(config: string): Promise<readonly string[]> {
  const { code, stdout } = await lic('serve', '--check', '-c', config, '--json');
  expect(code, stdout).toBe(0);
  const { findings }: { findings: readonly Finding[] } = JSON.parse(stdout);
  expect(findings).not.toContainEqual(expect.objectContaining({ level: 'warning', key: 'upgrade' }));
  return findings.flatMap(({ level, key, text }) => (level === 'upgrade' ? `${key}: ${text}` : []));
}

const matching = (...patterns: readonly RegExp[]) => patterns.map((pattern) => expect.stringMatching(pattern));

async function edit(config: string, keys: object): Promise<void> {
  await writeFile(config, JSON.stringify({ ...parse(await readFile(config, 'utf8')), ...keys }));
}

async function applyPolicy(release: Version, site: TemporaryDirectory, access: readonly string[], text: string) {
  await writeFile(site.at('policy.yaml'), text);
  await outputOf(release, ['policy', 'apply', site.at('policy.yaml'), ...access]);
}

async function takeSeat(
  { library }: Version,
  { config, vendorKey, user }: Record<'config' | 'vendorKey' | 'user', string>,
) {
  const servers = (await readServerConfig(config)).listen.slice(0, 1);
  const client = library.createClient({
    servers,
    transports: [library.tcp()],
    vendorKey,
    identity: { user, host: 'desk' },
  });
  await client.checkout('compare').finally(() => client.close());
}

/** Everything below a directory, with the time of its last change. */
async function changeTimes(directory: string): Promise<readonly string[]> {
  const names = ['.', ...(await readdir(directory, { recursive: true })).sort()];
  return Promise.all(names.map(async (name) => `${name} ${(await stat(join(directory, name))).ctimeMs}`));
}

describePreviousRelease((released) => {
  it.for(['raft', 'etcd'])(
    'lists the changes until the upgrade is final, with %s',
    { timeout },
    async (kind, { skip }) => {
      const missing = kind === 'etcd' ? whyNoLocalCluster() : undefined;
      if (missing !== undefined) skip(missing);
      await using cluster = kind === 'etcd' ? await startLocalCluster({ runtime }) : undefined;
      await using site = await TemporaryDirectory.make();
      const consensus = { kind, ...(cluster && { endpoints: cluster.endpoints }) };
      const keys = { consensus, lease: '2m', origins: [], plain: 'refuse', snapshotEntries: 10 };
      const { access, config, start, vendorKey } = await loneServer(site, keys);
      const expected = matching(
        /^lease: This file has 30s, but 2m is in effect/,
        /^profile: /,
        /^policy: .* one user: Ann = ann\./,
        /^policy: .* `max` rule \(line 3\)/,
        /^changelog: /,
      );
      {
        await using _previous = await start([process.execPath, released().lic]);
        expect(await check(config), 'an unaffected site').toEqual([]);
        // The policy comes after a snapshot, and the lease is only in that.
        for (let turn = 0; turn < 12; turn++)
          expect(await lic('undrain', 'only', ...access)).toMatchObject({ code: 0 });
        await takeSeat(released(), { config, vendorKey, user: 'Ann' });
        await applyPolicy(
          released(),
          site,
          access,
          'policy: 1\nfeatures:\n  compare: { max: [{ user: ann, count: 1 }] }',
        );
        await edit(config, { lease: '30s', profile: 'wan' });
        expect(await check(config), 'beside the running server').toEqual(expected);
      }
      const before = await changeTimes(dirname(config));
      expect(await check(config), 'a stopped server').toEqual(expected);
      expect(await changeTimes(dirname(config))).toEqual(before);

      await edit(config, { holdUpgrade: true });
      await using _upgraded = await start();
      expect(await check(config), 'a held upgrade').toEqual(expected);
      await edit(config, { holdUpgrade: false });
      expect(await lic('serve', '--reread', '-c', config)).toMatchObject({ code: 0 });
      await until('the upgrade is final', async () => {
        const { ledgerVersion } = JSON.parse((await lic('status', '--json', ...access)).stdout);
        return ledgerVersion > 15;
      });
      expect(await check(config), 'a final upgrade').toEqual([]);
    },
  );

  it('lists the directory groups that this release reads differently', { timeout }, async ({ skip }) => {
    if (whyNoSlapd !== undefined) skip(whyNoSlapd);
    const entry = (cn: string, lines: string) => `dn: cn=${cn},${slapdBase}\ncn: ${cn}\n${lines}\n`;
    const hidden = `member: cn=Eve Miller,${slapdBase}`;
    const ldif = [
      entry('Eve Miller', 'objectClass: inetOrgPerson\nsn: Miller\nuid: eve\ndescription: hidden'),
      entry('banned', `objectClass: groupOfNames\n${hidden}`),
      entry('untidy', `objectClass: groupOfNames\nmember: uid=ann,${slapdBase}\n${hidden}`),
      entry(
        'dynamic',
        `objectClass: groupOfURLs\nobjectClass: extensibleObject\nmemberURL: ldap:///${slapdBase}??sub?(uid=bob)`,
      ),
    ].join('\n');
    await using slapd = await startSlapd({ groups: { design: ['ann', 'bob'] }, ldif });
    await using site = await TemporaryDirectory.make();
    const { access, config, start } = await loneServer(site, { directory: slapd.config, origins: [], plain: 'refuse' });
    await using _previous = await start([process.execPath, released().lic]);
    const groups = ['design', 'banned', 'untidy', 'dynamic'].map((name) => `  ${name}: { directory: ${name} }`);
    const rules = 'features: { compare: { exclude: [{ group: banned }] } }';
    await applyPolicy(released(), site, access, ['policy: 1', 'groups:', ...groups, rules].join('\n'));
    expect(await check(config)).toEqual(
      matching(
        /^directory: .* apply to everybody .*: banned \(cn=Eve Miller,[^)]*\)\./,
        /^directory: .* DIRECTORY_INCOMPLETE.*: untidy \([^)]*\)\./,
        /^directory: .* gain members .*: dynamic \(bob\)\./,
        /^changelog: /,
      ),
    );
  });
});
