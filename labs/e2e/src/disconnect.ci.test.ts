import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { InProcessTriad } from '@lic/command/src/testing/in-process-triad.ts';
import { spawnSync } from '@lic/support/children';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';

const hasPython = spawnSync('python3', ['-c', 'import sys; sys.exit(sys.version_info < (3, 9))']).status === 0;
const directoryOf = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

const product = `
import { createClient } from '@lic/client';
import { tcp } from '@lic/transport-tcp';
import { ws } from '@lic/transport-ws';
const { LIC_SERVERS, LIC_VENDOR_KEY } = process.env;
const identity = { user: 'ann', host: 'desk' };
const client = createClient({ servers: [LIC_SERVERS], transports: [tcp(), ws()], vendorKey: LIC_VENDOR_KEY, identity });
await client.checkout(process.argv[1]);
console.log('granted');
process.stdin.resume();`;

// The example would refuse tcp://.
const pythonProduct = `
import os, sys
from lic_client import Client
seat = Client([os.environ["LIC_SERVERS"]], os.environ["LIC_VENDOR_KEY"], tls_only=False).seat(sys.argv[1])
print("granted", flush=True)
sys.stdin.read()`;

const programs = {
  node: { command: process.execPath, args: ['--input-type=module', '-e', product], cwd: directoryOf('..') },
  python: { command: 'python3', args: ['-c', pythonProduct], cwd: directoryOf('../../../clients/python') },
};
const cases = [
  ...['tcp', 'tls', 'ws', 'wss'].map((scheme) => ['node', scheme] as const),
  ...(hasPython ? ['tcp', 'tls'] : []).map((scheme) => ['python', scheme] as const),
];

describe('a feature with reclaim "disconnect"', () => {
  let triad: InProcessTriad;
  beforeAll(async () => {
    // The lease outlasts the test, so only the end of the connection can free a seat.
    const terms = { version: '1.0', count: 1, leaseSeconds: 3_600, reclaim: 'disconnect' };
    const features = cases.map((one) => ({ name: one.join('-'), ...terms }));
    triad = await InProcessTriad.start(features, { plain: 'accept' }, { tls: true });
  });
  afterAll(() => triad[Symbol.asyncDispose]());

  it.each(cases)('is free when a %s client over %s is killed', async (program, scheme) => {
    const feature = `${program}-${scheme}`;
    const { servers, inControl } = await triad.status();
    const { addresses = [] } = servers.find(({ rank }) => rank === inControl) ?? {};
    const { host } = new URL(addresses.find((one) => one.startsWith('ws') === scheme.startsWith('ws')) ?? '');
    const env = { ...process.env, LIC_SERVERS: `${scheme}://${host}`, LIC_VENDOR_KEY: triad.vendorKey };
    const { command, args, cwd } = programs[program];
    const child = spawn(command, [...args, feature], { cwd, env });
    onTestFinished(() => void child.kill('SIGKILL'));
    expect(String(await Promise.race([once(child.stdout, 'data'), text(child.stderr)]))).toMatch(/^granted/);
    expect((await triad.status()).grants).toContainEqual(expect.objectContaining({ feature }));
    child.kill('SIGKILL');
    await triad.until('the seat is free', ({ grants }) => grants.every((grant) => grant.feature !== feature));
  });
});
