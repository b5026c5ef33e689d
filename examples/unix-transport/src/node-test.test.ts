import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';

const directory = join(import.meta.dirname, '..');

/** Runs node here, on the built packages. */
function node(...args: string[]): { readonly status: number | null; readonly output: string } {
  // Under `node --test`, the child would otherwise report in the runner's internal format.
  const { NODE_TEST_CONTEXT: _, NODE_OPTIONS: __, ...env } = process.env;
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: directory,
    env,
    encoding: 'utf8',
    timeout: 120_000,
  });
  return { status, output: stdout + stderr };
}

describe('compliance suites under node:test', () => {
  it('pass where all promises are kept', { tags: 'slow' }, () => {
    const { status, output } = node('--test', '--test-reporter=tap', 'unix.test.mjs');
    expect(output).toContain('keep order when many are sent at once');
    expect(output).toMatch(/^# pass [4-9]\d$/m);
    expect(output).toContain('# fail 0');
    expect(status).toBe(0);
  });

  it('name the promise that is broken', { tags: 'slow' }, () => {
    const script = `
      import { describe, it } from 'node:test';
      import { runtime } from '@lic/runtime';
      import { testRuntime } from '@lic/testkit';
      const broken = { ...runtime, random: () => new Uint8Array(7) };
      const capabilities = { canKeepAlive: false, canStepWall: false, isRepeatable: true };
      const makeWorld = async () => ({ runtime: broken, run: (promise) => promise });
      testRuntime({ describe, it }, { name: 'broken', capabilities, makeWorld });`;
    const { status, output } = node('--test-reporter=tap', '--input-type=module', '--eval', script);
    expect(output).toContain('broken promise: “`byteCount` (0 – 65 536) random bytes”');
    expect(output).toContain('# fail 2');
    expect(status).toBe(1);
  });
});
