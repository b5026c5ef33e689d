import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { builtJar, compileJava, shortRun } from '@lic/support/java-build';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect } from 'vitest';

const sources = inRepository('clients/java');
const junit = ['junit-jupiter-api', 'junit-jupiter-engine', 'apiguardian-api', 'opentest4j', 'picocli']
  .concat(['commons', 'console', 'engine', 'launcher', 'reporting'].map((part) => `junit-platform-${part}`))
  .concat(['opentest4j-reporting-events', 'opentest4j-reporting-schema'])
  .map((name) => `/usr/share/java/${name}.jar`);

/** The reason for skipping the JUnit tests. Empty if they can run. */
export const missingJunit = junit.every(existsSync) ? '' : "needs Debian's junit5";

const javaFilesIn = (directory: string): string[] =>
  readdirSync(join(sources, directory), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.java'))
    .map((path) => join(sources, directory, path));

/** Runs the client's own tests with this `java` command. */
export async function expectJunitToPass(command: string): Promise<void> {
  await using classes = await TemporaryDirectory.make();
  const libraries = [await builtJar(), ...junit];
  const others = [...javaFilesIn('conformance'), join(sources, 'Build.java')];
  await compileJava([...javaFilesIn('src/test'), ...others], libraries, classes.path);
  // With this file the JVM asks no name server.
  writeFileSync(classes.at('hosts'), '127.0.0.1 localhost direct.test\n');
  const hosts = `-Djdk.net.hosts.file=${classes.at('hosts')}`;
  const java = [command, ...shortRun, hosts, '-cp', [classes.path, ...libraries].join(delimiter)];
  const options = ['--scan-class-path', classes.path, '--fail-if-no-tests', '--details=summary'];
  const summary = await outputOf([...java, 'org.junit.platform.console.ConsoleLauncher', ...options], sources);
  expect(summary).toMatch(/ 0 tests (skipped|aborted) .* 0 tests failed/s);
}
