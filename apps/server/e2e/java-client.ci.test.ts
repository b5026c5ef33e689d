import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { builtJar, compileJava, missingForJava, shortRun } from '@lic/support/java-build';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { describe, expect, it } from 'vitest';

const sources = inRepository('clients/java');
const junit = ['junit-jupiter-api', 'junit-jupiter-engine', 'apiguardian-api', 'opentest4j', 'picocli']
  .concat(['commons', 'console', 'engine', 'launcher', 'reporting'].map((part) => `junit-platform-${part}`))
  .concat(['opentest4j-reporting-events', 'opentest4j-reporting-schema'])
  .map((name) => `/usr/share/java/${name}.jar`);
const missing = missingForJava();

const javaFilesIn = (directory: string): string[] =>
  readdirSync(join(sources, directory), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.java'))
    .map((path) => join(sources, directory, path));

describe.skipIf(missing !== '')(`the Java client${missing && ` (${missing})`}`, { timeout: 300_000 }, () => {
  it('passes its own tests: vectors, parsers, and its logic on virtual time', async ({ skip }) => {
    skip(!junit.every(existsSync), "needs Debian's junit5");
    await using classes = await TemporaryDirectory.make();
    const libraries = [await builtJar(), ...junit];
    const others = [...javaFilesIn('conformance'), join(sources, 'Build.java')];
    await compileJava([...javaFilesIn('src/test'), ...others], libraries, classes.path);
    const java = ['java', ...shortRun, '-cp', [classes.path, ...libraries].join(delimiter)];
    const options = ['--scan-class-path', classes.path, '--fail-if-no-tests', '--details=summary'];
    const summary = await outputOf([...java, 'org.junit.platform.console.ConsoleLauncher', ...options], sources);
    expect(summary).toMatch(/ 0 tests (skipped|aborted) .* 0 tests failed/s);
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
});
