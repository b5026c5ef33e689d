import { existsSync, readdirSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { builtOnce, needs } from './built-once.ts';
import { inTool } from './cache.ts';
import { inRepository } from './repository.ts';
import { outputOf } from './shell.ts';

/** With these options a short run of the JVM takes half the CPU time. */
export const shortRun = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'] as const;

const librarySources = ['Build.java', 'pom.xml', 'src/main'].map((path) => `clients/java/${path}`);

/** The reason for skipping a test in Java. Empty if a JDK is installed. */
export const missingForJava = (): string => needs('java', 'javac');

/** The JVM of the newest release with long-term support, where tooling/ci/conda-programs.mjs installs it. */
export const java25: string = inTool('checkstyle', 'lib/jvm/bin/java');

/** The reason for skipping a test on {@link java25}. Empty if it is installed. */
export const missingForJava25 = (): string =>
  existsSync(java25) ? missingForJava() : 'needs Java 25: see tooling/ci/conda-programs.mjs';

/** Builds the Java client, and fails on every warning. Resolves to the path of its jar. */
export async function builtJar(): Promise<string> {
  const directory = await builtOnce('java', librarySources, (out) =>
    outputOf(['java', ...shortRun, 'Build.java', out, '--strict'], inRepository('clients/java')),
  );
  return join(directory, readdirSync(directory).find((name) => name.endsWith('.jar')) ?? '');
}

/** Compiles Java files into a directory, and fails on every warning. */
export async function compileJava(files: readonly string[], classPath: readonly string[], out: string): Promise<void> {
  // Debian's jars name optional jars that may be missing, which the check `path` would report.
  const options = ['-Werror', '-Xlint:all,-path', '-encoding', 'UTF-8', '-cp', classPath.join(delimiter), '-d', out];
  await outputOf(['javac', ...shortRun.map((option) => `-J${option}`), ...options, ...files]);
}

/** Builds a program of one file, given by its path in the repository. Resolves to its command line. */
export async function buildJavaProgram(path: string): Promise<readonly string[]> {
  const [name, jar] = [basename(path, '.java'), await builtJar()];
  const classes = await builtOnce(`java-${name}`, [path, ...librarySources], (out) =>
    compileJava([inRepository(path)], [jar], out),
  );
  return ['java', '-cp', [classes, jar].join(delimiter), name];
}
