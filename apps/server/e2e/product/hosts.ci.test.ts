import { join } from 'node:path';
import type { LicenseFeature } from '@lic/core';
import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { FakeServer, vendor } from '@lic/support/fake-server';
import { RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { tcp } from '@lic/transport-tcp';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { startTestServer, type TestServer } from '../../src/test-server/index.ts';

const directory = await TemporaryDirectory.make();
const outfile = directory.at('hosts.mjs');
/** The lease is longer than a test, so no seat is freed by its hold. */
const feature = { name: 'compare', version: '12.0', count: 2, leaseSeconds: 3_600 };

beforeAll(async () => {
  const entryPoints = [join(import.meta.dirname, 'hosts.ts')];
  await build({
    entryPoints,
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    conditions: ['@lic/source'],
  });
});
afterAll(() => directory[Symbol.asyncDispose]());

const serve = (terms: Partial<LicenseFeature> = {}) => startTestServer({ features: [{ ...feature, ...terms }] });

function start(
  name: string,
  server: Pick<TestServer, 'vendorKey' | 'tlsServers'>,
  [command = '', ...args]: readonly string[] = [process.execPath],
): RunningProcess {
  const host = new RunningProcess(command, ...args, outfile, name, server.vendorKey, ...server.tlsServers);
  onTestFinished(() => host[Symbol.asyncDispose]());
  return host;
}

/** The exit code, and then the lines of output. */
async function run(...args: Parameters<typeof start>): Promise<readonly unknown[]> {
  const host = start(...args);
  return [await host.ended(), ...host.lines];
}

const expectAllFree = (server: TestServer) =>
  expect(server.client().checkout('compare', { count: 2, wait: 60_000 })).resolves.toBeDefined();

it.each([
  '--tls-max-v1.2',
  '--tls-cipher-list=ECDHE-RSA-AES128-GCM-SHA256',
  '--disallow-code-generation-from-strings --disable-proto=throw --frozen-intrinsics --no-warnings',
])('a host with %s gets a seat', async (flags) => {
  await using server = await serve();
  expect(await run('plain', server, [process.execPath, ...flags.split(' ')])).toEqual([0, 'granted']);
});

it('a terminated worker thread leaves its process running, and its seat comes back', async () => {
  await using server = await serve({ count: 1, leaseSeconds: 10, reclaim: 'disconnect' });
  expect(await run('terminatedWorker', server)).toEqual([0, 'granted']);
});

it("the workers of a cluster take their own seats, and leave the primary's alone", async () => {
  await using server = await serve();
  expect(await run('cluster', server)).toEqual([0, 'granted', 'granted']);
});

it("a child does not inherit its parent's connection", async ({ skip }) => {
  skip(process.platform !== 'linux', 'needs Linux');
  await using server = await serve();
  expect(await run('parent', server)).toEqual([0, 'sockets: 0']);
});

it('a listener that blocks for a whole lease sees the loss, and the client goes on', async () => {
  await using server = await serve({ leaseSeconds: 10 });
  expect(await run('blockingListener', server)).toEqual([0, 'granted']);
});

it.each(['exitingListener', 'exitingInQueue'])('a callback that exits gives all seats back: %s', async (name) => {
  await using server = await serve();
  expect(await run(name, server)).toEqual([7]);
  await expectAllFree(server);
});

it("an exit handler before the client's still holds its seat", async () => {
  await using server = await serve();
  expect(await run('savingAtExit', server)).toEqual([7, 'holds: true']);
  await expectAllFree(server);
});

it('a checkout succeeds once the process has file descriptors again', async () => {
  await using server = await serve();
  const limited = ['sh', '-c', 'ulimit -n 64 && exec "$0" "$@"', process.execPath];
  expect(await run('withoutDescriptors', server, limited)).toEqual([0, 'EMFILE', 'granted']);
});

it('nothing of a closed client keeps the process waiting for a silent server', async () => {
  const server = await FakeServer.create({ features: [{ ...feature, count: 10 }] });
  const listener = await tcp()({ runtime, logger: silentLogger }).listen('tcp://127.0.0.1:0', {
    onConnection(connection) {
      server.answers = ({ t }) => {
        if (t === 'checkin') connection.setReading?.(false);
        return t !== 'checkin' && t !== 'goodbye';
      };
      server.serve(connection);
    },
  });
  onTestFinished(() => {
    server.cut();
    return listener.close();
  });
  expect(await run('silentServer', { vendorKey: vendor.publicKey, tlsServers: [listener.address] })).toEqual([
    0,
    'waits for: ',
  ]);
});
