import { readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { builtJar, compileJava, missingForJava, shortRun } from '@lic/support/java-build';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { describe, expect, it } from 'vitest';
import { expectJunitToPass, missingJunit } from './java/junit.test.fixture.ts';

const sources = inRepository('clients/java');
const missing = missingForJava();

describe.skipIf(missing !== '')(`the Java client${missing && ` (${missing})`}`, { timeout: 300_000 }, () => {
  it('passes its own tests: vectors, parsers, and its logic on virtual time', async ({ skip }) => {
    skip(missingJunit !== '', missingJunit);
    await expectJunitToPass('java');
  });

  it("runs its README's program as a module that needs only java.base, and frees the seat", async () => {
    await using directory = await TemporaryDirectory.make();
    await using triad = await TriadUnderTest.start([{ name: 'compare', version: '12.0', count: 1 }], [], 'tls');
    const [, program = ''] = /```java\n(.*?)```/s.exec(readFileSync(join(sources, 'README.md'), 'utf8')) ?? [];
    writeFileSync(directory.at('Product.java'), program.replace('ed25519:…', triad.vendorKey));
    const jar = await builtJar();
    await compileJava([directory.at('Product.java')], [jar], directory.path);
    // Java 17 keeps its elliptic curves in a module of their own.
    const modules = ['-p', jar, '--add-modules', 'lic.client', '--limit-modules', 'lic.client,jdk.crypto.ec'];
    const site = ['env', `ACME_LICENSE_SERVERS=${triad.basePort}@127.0.0.1`];
    const output = await outputOf([...site, 'java', ...shortRun, ...modules, '-cp', directory.path, 'Product']);
    expect(output).toBe('step 1\nstep 2\nstep 3\n');
    await triad.until('the seat is free', ({ grants }) => grants.length === 0, 30_000);
  });

  it("runs its README's program for hosted seats, with a typed key and with one in the variable", {
    tags: 'long',
  }, async () => {
    await using directory = await TemporaryDirectory.make();
    await using vendor = await HostingVendor.start([{ name: 'compare', version: '12.0', count: 1 }]);
    const key = await vendor.sell('test', '1y');
    const readme = readFileSync(join(sources, 'README.md'), 'utf8');
    const [, program = ''] = /## Hosted seats.*?```java\n(.*?)```/s.exec(readme) ?? [];
    const filled = program
      .replace('ed25519:…', vendor.vendorKey)
      .replace('https://keys.acme.example', vendor.officeUrl);
    writeFileSync(directory.at('Hosted.java'), filled);
    const jar = await builtJar();
    await compileJava([directory.at('Hosted.java')], [jar], directory.path);
    const home = ['env', `HOME=${directory.path}`, `XDG_CONFIG_HOME=${directory.at('config')}`];
    const java = ['java', ...shortRun, '-cp', [jar, directory.path].join(delimiter), 'Hosted'];
    const seat = 'a seat of Test from the server\n';

    expect(await outputOf([...home, `ACME_LICENSE_KEY=${key}`, ...java])).toBe(seat);
    expect(await outputOf([...home, ...java, key])).toBe(`hosted: true\n${seat}`);
    await vendor.stopOffice();
    expect(await outputOf([...home, ...java])).toBe(seat);
  });

  it("presents and returns a borrow to the site's servers that have lent what hosted seats lack", {
    tags: 'long',
  }, async () => {
    await using directory = await TemporaryDirectory.make();
    await using vendor = await HostingVendor.start([{ name: 'compare', version: '12.0', count: 1 }]);
    const merge = { name: 'merge', version: '12.0', count: 1, borrow: { longestSeconds: 7200, countMax: 1 } };
    await using triad = await TriadUnderTest.start([merge], [], 'tls');
    const program = `
      import java.nio.file.Path;
      import java.time.Duration;
      import lic.client.*;

      public class Traveller {
        public static void main(String[] args) {
          var builder = LicenseClient.builder("acme", "${vendor.vendorKey}", "${triad.vendorKey}");
          try (var client = builder.activation("${vendor.officeUrl}").build()) {
            for (String file : args) {
              client.borrow(Request.of("merge"), Duration.ofHours(1), Path.of(file));
              client.presentBorrow(Path.of(file));
              client.returnBorrow(Path.of(file));
              System.out.println("returned");
            }
          }
        }
      }`;
    writeFileSync(directory.at('Traveller.java'), program);
    const jar = await builtJar();
    await compileJava([directory.at('Traveller.java')], [jar], directory.path);
    const home = ['env', `HOME=${directory.path}`, `XDG_CONFIG_HOME=${directory.at('config')}`];
    const key = await vendor.sell('test', '1y');
    const site = [`ACME_LICENSE_KEY=${key}`, `ACME_LICENSE_SERVERS=${triad.basePort}@127.0.0.1`];
    const java = ['java', ...shortRun, '-cp', [jar, directory.path].join(delimiter), 'Traveller'];

    // The second borrow needs the only seat.
    const files = [directory.at('first'), directory.at('second')];
    expect(await outputOf([...home, ...site, ...java, ...files])).toBe('returned\nreturned\n');
  });
});
