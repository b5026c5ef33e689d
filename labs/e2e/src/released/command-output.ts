import { runLic } from '@lic/support/run-lic';
import { expect } from 'vitest';
import type { Version } from './releases.ts';

/** Runs a command of some version, which must succeed, and returns its standard output. */
export async function outputOf(
  { lic }: Version,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<string> {
  const { code, stdout, stderr } = await runLic(args, env, '', lic);
  expect(code, `lic ${args.join(' ')}: ${stdout}${stderr}`).toBe(0);
  return stdout;
}
