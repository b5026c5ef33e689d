import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { openLicense } from '@lic/client';
import { fileLicenseStore, hostHere } from '@lic/client/node';
import { lic } from '@lic/command/src/testing/lic.ts';
import { startTestServer, type TestServer } from '@lic/server/src/test-server/index.ts';
import { RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

let directory: TemporaryDirectory;
const product = (...args: readonly string[]) =>
  new RunningProcess(process.execPath, directory.at('product.cjs'), ...args);
/** Longer than a test, so no seat is freed by its hold. */
const feature = { name: 'compare', version: '1.0', count: 1, leaseSeconds: 3_600 };

beforeAll(async () => {
  directory = await TemporaryDirectory.make();
  await build({
    entryPoints: [join(import.meta.dirname, 'product.ts')],
    outfile: directory.at('product.cjs'),
    bundle: true,
    platform: 'node',
    target: 'node20',
    conditions: ['@lic/source'],
  });
});
afterAll(() => directory[Symbol.asyncDispose]());

describe('a product gives its seat back, and keeps its exit code', () => {
  const expectFree = (server: TestServer) =>
    expect(server.client().checkout('compare', { wait: 60_000 })).resolves.toBeDefined();

  it.each([
    ['exit', 'webServers', 7],
    ['throw', 'servers', 1],
  ] as const)('on %s, with %s', { tags: 'slow' }, async (ending, servers, code) => {
    await using server = await startTestServer({ features: [feature] });
    expect(await product(server.vendorKey, ...server[servers], ending).ended()).toBe(code);
    await expectFree(server);
  });

  it('when its worker exits', { tags: 'slow' }, async () => {
    await using server = await startTestServer({ features: [feature] });
    const argv = [server.vendorKey, ...server.servers, 'exit'];
    expect(await once(new Worker(directory.at('product.cjs'), { argv, execArgv: [] }), 'exit')).toEqual([7]);
    await expectFree(server);
  });
});

it('a product with tls() writes no session keys, with which a relay could forge answers', {
  tags: 'slow',
}, async () => {
  await using server = await startTestServer({ features: [feature] });
  const keys = directory.at('session.keys');
  const args = [`--tls-keylog=${keys}`, directory.at('product.cjs'), server.vendorKey, ...server.tlsServers];
  await using running = new RunningProcess(process.execPath, ...args);
  await running.line('holding');
  expect(existsSync(keys)).toBe(false);
});

it('lic checkout does not wait for a server that refuses connections', async () => {
  await using server = await startTestServer({ features: [feature] });
  await server.kill();
  const { code, stdout } = await lic('checkout', 'compare', '--servers', ...server.servers, '--json');
  expect([code, stdout]).toEqual([1, expect.stringContaining('No license server could be reached. ')]);
});

it('a trial is signed, inspected, and used by one process at a time', { tags: 'slow' }, async () => {
  const { hostId } = await hostHere();
  const [terms, file] = [directory.at('terms.json'), directory.at('trial.lic')];
  await writeFile(
    terms,
    JSON.stringify({ vendor: 'acme', licensee: 'Ann', servers: [], hostId, features: [{ ...feature, days: 30 }] }),
  );
  await lic('keygen', '-o', directory.path);
  expect((await lic('sign', terms, '-k', directory.at('vendor.key'), '-o', file)).stderr).toContain('needs no servers');
  const { stdout } = await lic('inspect', file);
  expect(stdout).toContain('trial license');
  expect(stdout).toContain('30 days from first use');
  expect(stdout).toContain(hostId ?? 'any machine');

  const vendorKey = await readFile(directory.at('vendor.pub'), 'utf8');
  await using other = product(vendorKey, file);
  await other.line('holding');
  await using license = await openLicense({
    text: await readFile(file),
    vendorKey,
    store: fileLicenseStore(`${file}.store`),
  });
  await expect(license.checkout('compare')).rejects.toMatchObject({ code: 'NO_SEATS' });
  await other.stop('SIGKILL');
  expect((await license.checkout('compare')).holds).toBe(true);
});
