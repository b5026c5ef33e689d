import { join } from 'node:path';
import { execFileSync, spawnSync } from '@lic/support/children';
import { expect, it } from 'vitest';
import { javaLinters } from '../ci/conda-programs.mjs';
import { root } from '../workspace/process.mjs';

it.for([
  ['google-java-format', '--dry-run', '--set-exit-if-changed'],
  ['checkstyle', '-c', 'clients/java/checkstyle.xml'],
] as const)('all Java code passes %s', ([program, ...args], { skip }) => {
  skip(javaLinters.missing() !== '', javaLinters.missing());
  const { prefix } = javaLinters;
  const inRoot = { cwd: root, encoding: 'utf8' } as const;
  const files = execFileSync('git', ['ls-files', '-co', '--exclude-standard', '*.java'], inRoot).trim().split('\n');
  const env = {
    ...process.env,
    CONDA_PREFIX: prefix,
    JAVA_HOME: join(prefix, 'lib/jvm'),
    JDK_JAVA_OPTIONS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC',
  };
  const { status, stdout, stderr } = spawnSync(join(prefix, 'bin', program), [...args, ...files], { ...inRoot, env });
  expect(status, stdout + stderr).toBe(0);
});
