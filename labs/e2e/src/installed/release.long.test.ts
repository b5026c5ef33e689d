import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { productVersion } from '@lic/common/src/system/product-version.ts';
import { missingForJava } from '@lic/support/java-build';
import { sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describe, expect, it } from 'vitest';
import { buildMsMax, missingInRelease, releaseDirectory, releasedPackage } from './artifacts.ts';

const read = async (name: string) => readFileSync(join(await releaseDirectory(), name), 'latin1');

describe('a release', { timeout: buildMsMax }, () => {
  it('has signed checksums of all files', async () => {
    const directory = await releaseDirectory();
    const checked = (await sh('sha256sum --check SHA256SUMS', directory)).match(/^.+(?=: OK$)/gm) ?? [];
    expect([...checked, 'SHA256SUMS', 'SHA256SUMS.sig'].sort()).toEqual(readdirSync(directory).sort());
    await sh('ssh-keygen -Y check-novalidate -n file -s SHA256SUMS.sig <SHA256SUMS', directory);
  });

  it('has the changelog, and a README whose tables name files that exist', async ({ skip }) => {
    expect(await read('CHANGELOG.md')).toContain(`\n## ${productVersion}\n`);
    const missing =
      (await missingInRelease('lic-service-host.exe')) ||
      (await missingInRelease(`Lic.Client.${productVersion}.nupkg`));
    skip(missing !== '', missing);
    const patterns = (await read('README.md')).match(/(?<=^\| `)[^`]+/gm) ?? [];
    expect(await sh(`ls ${patterns.join(' ')} README.md`, await releaseDirectory())).toContain(
      `lic-${productVersion}.tgz`,
    );
  });

  it.for([
    { file: 'lic', os: 'linux', notices: 'THIRD-PARTY-LICENSES' },
    { file: 'lic.exe', os: 'win32', notices: 'THIRD-PARTY-LICENSES-WINDOWS' },
  ])(
    'has the Node of $file in the bill of materials, and its license text',
    async ({ file, os, notices }, { skip }) => {
      const missing = await missingInRelease(file);
      skip(missing !== '', missing);
      const [, version] = /\/release\/v([\d.]+)\/node-v[\d.]+-headers/.exec(await read(file)) ?? [];
      expect(await read('lic.cdx.json')).toMatch(new RegExp(`pkg:generic/node@${version}\\?arch=\\w+&os=${os}`));
      expect(await read(notices)).toContain(`== Node.js ${version}\n\nNode.js is licensed`);
    },
  );

  it('has the runtime of the Windows service host in the bill of materials, and its license text', async ({ skip }) => {
    const missing = await missingInRelease('lic-service-host.exe');
    skip(missing !== '', missing);
    expect(await read('lic.cdx.json')).toContain('"value": "lic-service-host.exe"');
    expect(await read('THIRD-PARTY-LICENSES-WINDOWS')).toContain('== mingw-w64 (ZPL-2.1), in lic-service-host.exe');
  });

  it('has the Java client with its sources, its Javadoc and its pom', async ({ skip }) => {
    skip(missingForJava() !== '', missingForJava());
    const stem = `lic-client-${productVersion}`;
    const listing = await sh(`ls ${stem}.pom; for jar in ${stem}*.jar; do jar tf $jar; done`, await releaseDirectory());
    for (const end of ['class', 'java', 'html']) expect(listing).toContain(`lic/client/LicenseClient.${end}`);
    expect(listing).toContain('META-INF/CHANGELOG.md');
  });

  it.for([
    { file: `lic-client-${productVersion}.jar`, unpack: 'jar xf' },
    { file: `lic_client-${productVersion}.tar.gz`, unpack: 'tar -xf' },
  ])('has a changelog without links into the repository in $file', async ({ file, unpack }, { skip }) => {
    const missing = await missingInRelease(file);
    skip(missing !== '', missing);
    await using directory = await TemporaryDirectory.make();
    const text = await sh(`${unpack} '${await releaseDirectory()}/${file}' && cat */CHANGELOG.md`, directory.path);
    expect(text).toContain(`\n## ${productVersion}\n`);
    expect(text).not.toContain('](docs/');
  });

  it('has a changelog without links into the repository in the Debian package', async () => {
    const script = `dpkg-deb --fsys-tarfile '${await releasedPackage('deb')}' | tar -xO ./usr/share/doc/lic/changelog.gz | gunzip`;
    const text = await sh(script, await releaseDirectory());
    expect(text).toContain(`\n## ${productVersion}\n`);
    expect(text).not.toContain('](docs/');
  });

  it('has the sources of the C client, and libraries that link', async ({ skip }) => {
    await using directory = await TemporaryDirectory.make();
    const name = `lic-c-${productVersion}`;
    const built = `${name}-linux-${process.arch}`;
    const missing = await missingInRelease(`${built}.tar.gz`);
    skip(missing !== '', missing);
    const script = `for archive in ${name} ${built}; do tar -xf ${await releaseDirectory()}/$archive.tar.gz; done
      cc ${name}/examples/hold.c -I${built}/include ${built}/lib/liblic.a -o hold; ./hold 2>&1 || ls ${built}`;
    expect(await sh(script, directory.path)).toMatch(
      /"vendor_keys" must be.*\bCHANGELOG\.md\b.*\bTHIRD-PARTY-LICENSES\b/s,
    );
  });

  it('has the archive of the OpenSSL that its bill of materials names', async ({ skip }) => {
    const missing = await missingInRelease(`lic-c-${productVersion}-linux-x64.tar.gz`);
    skip(missing !== '', missing);
    const [, version, hash] = /generic\/openssl@([\d.]+)".*?"content": "(\w+)"/s.exec(await read('lic.cdx.json')) ?? [];
    expect(await read('SHA256SUMS')).toContain(`${hash}  openssl-${version}.tar.gz\n`);
  });

  it('has the manual where its README says', async () => {
    await using directory = await TemporaryDirectory.make();
    const readme = await read('README.md');
    const [, unpack] = /```sh\n(.*?)```/s.exec(readme) ?? [];
    const files = readme.match(/lic-manual-[\d.]+\/[\w.]+/g) ?? [];
    const script = `cp ${await releaseDirectory()}/lic-manual-* .\n${unpack}ls ${files.join(' ')}`;
    expect(await sh(script, directory.path)).toMatch(/index\.html\n.*serve\.mjs/);
  });

  it('has the Helm chart', async () => {
    expect(await sh(`tar -tf lic-chart-${productVersion}.tar.gz`, await releaseDirectory())).toContain('/Chart.yaml');
  });

  it('has the NuGet package, with the native libraries', async ({ skip }) => {
    const name = `Lic.Client.${productVersion}.nupkg`;
    const missing = await missingInRelease(name);
    skip(missing !== '', missing);
    expect((await read(name)).match(/runtimes\/[\w-]+\/native/g)).toContain('runtimes/win-x64/native');
  });
});
