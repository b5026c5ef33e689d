// Runs the client on Bun and Deno, from packed tarballs. A warning would be a further line of a program's output.
import { existsSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeCertificate } from '@lic/common/src/keys/certificate.ts';
import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { inTool } from '@lic/support/cache';
import { RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { tcp } from '@lic/transport-tcp';
import { ws } from '@lic/transport-ws';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { installPackages } from '../tutorials/install-packages.ts';

const installed = inTool('other-runtimes', 'node_modules');
const commands = {
  Bun: [join(installed, '@oven/bun-linux-x64/bin/bun'), '--no-install'],
  Deno: [join(installed, '@deno/linux-x64-glibc/deno'), 'run', '--allow-all'],
} as const;
const project = await TemporaryDirectory.make();

beforeAll(async () => {
  await installPackages(['@lic/client', '@lic/transport-tcp', '@lic/transport-ws'], project.path);
  await copyFile(join(import.meta.dirname, 'other-runtimes.mjs'), project.at('product.mjs'));
});
beforeEach(({ skip }) => {
  const isInstalled = Object.values(commands).every(([path]) => existsSync(path));
  skip(!isInstalled, 'needs Bun and Deno: node tooling/ci/install.mjs');
});
afterAll(() => project[Symbol.asyncDispose]());

function start(name: keyof typeof commands, ...args: readonly string[]): RunningProcess {
  // Neither runtime may contact its makers, or write outside the project.
  const env = ['DO_NOT_TRACK=1', 'DENO_NO_UPDATE_CHECK=1', `HOME=${project.path}`];
  const product = new RunningProcess('env', '-C', project.path, ...env, ...commands[name], 'product.mjs', ...args);
  onTestFinished(() => product[Symbol.asyncDispose]());
  return product;
}

it('products on Bun and Deno keep their seats through a failover, without a warning', async () => {
  await using triad = await TriadUnderTest.startWithTls([{ name: 'compare', version: '12.0', count: 100 }], []);
  await triad.until('the primary leads all servers', ({ inControl, degraded }) => inControl === 1 && !degraded);
  const products = [
    start('Bun', 'failover', triad.vendorKey, ...triad.addresses('tls')),
    start('Bun', 'failover', triad.vendorKey, ...triad.addresses('wss')),
    start('Deno', 'failover', triad.vendorKey, ...triad.addresses('tls')),
    start('Deno', 'failover', triad.vendorKey, ...triad.addresses('wss')),
  ];
  for (const product of products) await product.line('granted');
  await triad.stopServer(1, 'SIGKILL');
  for (const product of products)
    expect([await product.ended(), ...product.lines]).toEqual([
      0,
      'granted',
      'resumed in the context undefined',
      'holds: true',
    ]);
});

/** Listens until the end of the test, echoes frames, and records how each connection ends. */
async function echoServer(scheme: string) {
  const options = { tls: { listen: await makeCertificate(['127.0.0.1'], runtime.now()) } };
  const transport = scheme === 'wss' ? ws(options) : tcp(options);
  const ends: string[] = [];
  const listener = await transport({ runtime, logger: silentLogger }).listen(`${scheme}://127.0.0.1:0`, {
    onConnection(connection) {
      connection.onFrame((frame) => connection.send(frame));
      connection.onClose(({ kind }) => ends.push(kind));
    },
  });
  onTestFinished(() => listener.close());
  return { address: listener.address, ends };
}

// With `reclaim: disconnect`, a FIN would free the seats of a client that only changes its server.
it.each([
  ['Bun', 'tcp'],
  ['Bun', 'tls'],
  ['Bun', 'wss'],
  ['Deno', 'tcp'],
  ['Deno', 'tls'],
  ['Deno', 'wss'],
] as const)('%s aborts a %s connection with a reset', async (name, scheme) => {
  const { address, ends } = await echoServer(scheme);
  const product = start(name, 'abort', address);
  expect([await product.ended(), ...product.lines]).toEqual([0]);
  await expect.poll(() => ends).toHaveLength(1);
  expect(ends).toEqual(['reset']);
});
