import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { startTestServer } from '@lic/server/testing';
import { execFileAsync } from '@lic/support/children';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { build } from 'esbuild';
import { expect, test } from 'vitest';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

test('the manual shows the example for OpenTelemetry', () => {
  expect(read('../../../../docs/reference/javascript-client.md')).toContain(read('opentelemetry.ts'));
});

// The SDK and the channel are global, so the service has a process of its own.
test("each call's span lies between the request's and the operation's", { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  await using server = await startTestServer({ features: [{ name: 'compare' }] });
  const outfile = directory.at('service.mjs');
  await build({
    entryPoints: [join(import.meta.dirname, 'opentelemetry.test.fixture.ts')],
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node20',
    format: 'esm',
    conditions: ['@lic/source'],
    banner: { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
  });
  const { stdout } = await execFileAsync(process.execPath, [outfile, server.vendorKey, ...server.servers]);

  const unset = 0;
  const failed = 2;
  const call = { name: 'lic withLicense', 'lic.features': ['compare'], 'lic.waited_ms': expect.any(Number) };
  expect(JSON.parse(stdout)).toEqual([
    { name: 'lic checkout', 'lic.features': ['merge'], 'error.type': 'UNKNOWN_FEATURE', status: failed },
    { ...call, parent: 'request a', 'lic.label': 'a', status: unset },
    { ...call, parent: 'request b', 'lic.label': 'b', status: unset },
    { name: 'request a', status: unset },
    { name: 'request b', status: unset },
    { name: 'work a', parent: 'lic withLicense', parentLabel: 'a', status: unset },
    { name: 'work b', parent: 'lic withLicense', parentLabel: 'b', status: unset },
  ]);
});
