// The RPM as a file. The tests in ../operations install it.
import { spawnSync } from '@lic/support/children';
import { sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describe, expect, it } from 'vitest';
import { buildMsMax, installCommands, releasedPackage, repository } from './artifacts.ts';

const hasTools = spawnSync('which', ['rpmbuild', 'rpmlint', 'dpkg-deb', 'gpg', 'gpg-agent']).status === 0;

/** The newest version of each library's symbols in RHEL 8: glibc 2.28 and GCC 8. */
const newestInRhel8: Record<string, string> = {
  GLIBC: '2.28',
  GLIBCXX: '3.4.25',
  CXXABI: '1.3.11',
  GCC: '7.0.0',
  LIBATOMIC: '1.2',
};

/** Runs a script in a new home directory, which has rpm's database and gpg's keys. `$rpm` is the release's package. */
async function inHome(script: string): Promise<string> {
  await using home = await TemporaryDirectory.make();
  return await sh(`export HOME=$PWD rpm='${await releasedPackage('rpm')}'\n${script}`, home.path);
}

const query = async (options: string) => (await inHome(`rpm -qp --nosignature ${options} "$rpm"`)).trim().split('\n');

describe.skipIf(!hasTools)('the RPM (needs rpm, rpmlint, dpkg and gpg)', { timeout: buildMsMax }, () => {
  // A release puts one executable into both. Two builds of it differ.
  it("has the Debian package's files, and an executable that runs", async () => {
    const differences = await inHome(`mkdir rpm && rpm2archive - --nocompression <"$rpm" | tar -xC rpm
      dpkg-deb -x '${await releasedPackage('deb')}' deb
      rpm/usr/bin/lic --version >/dev/null
      diff -rq rpm deb || true`);
    expect(differences.trim().split('\n').sort()).toEqual([
      'Only in deb/usr/share/doc/lic: copyright',
      'Only in rpm/usr/share: licenses',
      'Only in rpm: var',
    ]);
  });

  it('marks its licenses and its configuration, owns no key, and has SHA-256 digests', async () => {
    const files = await query(`--qf '[%{FILENAMES} %{FILEFLAGS:fflags}\\n]'`);
    expect(files.filter((line) => /^\/(etc|var|usr\/share\/licenses)\//.test(line)).map((line) => line.trim())).toEqual(
      [
        '/etc/default/lic-agent cn',
        '/etc/lic',
        '/usr/share/licenses/lic',
        '/usr/share/licenses/lic/LICENSE l',
        '/usr/share/licenses/lic/THIRD-PARTY-LICENSES l',
        '/var/lib/lic',
      ],
    );
    expect(await query(`--qf '%{FILEDIGESTALGO} %{PAYLOADDIGESTALGO}'`)).toEqual(['8 8']);
  });

  it('requires only what RHEL 8 has', async () => {
    const requirements = await query('--requires');
    expect(requirements).toContain('libc.so.6(GLIBC_2.28)(64bit)');
    const isTooNew = (line: string) => {
      const [, name, version = ''] = /\.so\.\d+\(([A-Z]+)_(.+?)\)/.exec(line) ?? [];
      return name !== undefined && version.localeCompare(newestInRhel8[name] ?? '', 'en', { numeric: true }) > 0;
    };
    expect(requirements.filter(isTooNew)).toEqual([]);
    const known = /^(ld-linux|lib(c|m|dl|rt|pthread|atomic|gcc_s|stdc\+\+)\.so|(rpmlib|rtld|config)\()/;
    const others = new Set(requirements.filter((line) => !known.test(line)));
    expect([...others]).toEqual(['/bin/sh', 'coreutils', 'glibc-common', 'shadow-utils', 'util-linux']);
  });

  it('passes rpmlint, apart from the listed exceptions', async () => {
    const report = await inHome(`rpmlint -r '${repository}/packaging/rpm/lic.rpmlintrc' "$rpm" || true`);
    expect(report).toContain('1 packages and 0 specfiles checked; 0 errors, 0 warnings');
  });

  it("is signed with the releaser's key, which must be one that RHEL 8 can verify", async () => {
    await using directory = await TemporaryDirectory.make();
    const run = (script: string) => sh(`export GNUPGHOME=$PWD\n${script}`, directory.path);
    const build = (key: string) => run(`LIC_RPM_KEY=${key}@example.com npm --prefix '${repository}' run rpm -- "$PWD"`);
    try {
      for (const kind of ['rsa2048', 'ed25519'])
        await run(`gpg --batch --passphrase '' --quick-generate-key ${kind}@example.com ${kind}`);
      await expect(build('nobody')).rejects.toThrow('must name a secret key');
      await expect(build('ed25519')).rejects.toThrow('must name an RSA key');
      await build('rsa2048');
      await run('gpg --armor --export rsa2048@example.com >releaser.asc');
      await expect(run('HOME=$PWD rpm -K lic-*.rpm')).rejects.toThrow();
      const verified = await run(`export HOME=$PWD\n${installCommands('verify-rpm').replace('sudo ', '')}`);
      expect(verified).toMatch(/\.rpm: digests signatures OK\n$/);
    } finally {
      await run('gpgconf --kill gpg-agent');
    }
  });
});
