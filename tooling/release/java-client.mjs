import { execFileSync } from 'node:child_process';
import { copyFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/process.mjs';
import { withShippedChangelog } from './client-archive.mjs';
import { write } from './files.mjs';

const sources = join(root, 'clients/java');

/**
 * The files that state the version of the Java client, each with a pattern for it.
 *
 * @type {readonly (readonly [path: string, pattern: RegExp])[]}
 */
export const javaVersions = [
  [join(sources, 'pom.xml'), /(?<=<version>)[^<]+/],
  [join(sources, 'src/main/java/lic/client/internal/Release.java'), /(?<=VERSION = ")[^"]+/],
];

/** @param {string} version */
export const setJavaVersion = (version) => {
  for (const [path, pattern] of javaVersions) write(path, readFileSync(path, 'utf8').replace(pattern, version));
};

/**
 * Writes the jar, its sources, its Javadoc and its pom, and returns their paths.
 *
 * @param {string} directory
 */
export const makeJavaClient = (directory) =>
  withShippedChangelog(sources, async (copy) => {
    const built = join(copy, '../built');
    const options = { cwd: copy, encoding: /** @type {const} */ ('utf8') };
    execFileSync('java', ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', 'Build.java', built, '--all'], options);
    const names = readdirSync(built).filter((name) => name.startsWith('lic-client-'));
    for (const name of names) copyFileSync(join(built, name), join(directory, name));
    return names.map((name) => join(directory, name));
  });
