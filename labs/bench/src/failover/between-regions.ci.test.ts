import { execFileAsync } from '@lic/support/children';
import { expect, it } from 'vitest';
import { whyNoDelay, withDelay } from './between-regions.ts';

const program = `
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
const timed = async (wait) => {
  const startMs = performance.now();
  await wait();
  return performance.now() - startMs;
};
const server = createServer();
await once(server.listen(7411, '127.0.0.1'), 'listening');
const accepted = once(server, 'connection');
let near;
const connectMs = await timed(() => once((near = connect(7411, '127.0.0.1')).resume(), 'connect'));
const [far] = await accepted;
const isSamePort = far.remotePort === near.localPort;
const closeMs = await timed(() => Promise.all([once(near, 'end'), far.destroy()]));
server.close();
const refusalMs = await timed(() => once(connect(7411, '127.0.0.1'), 'error'));
console.log(JSON.stringify({ connectMs, closeMs, refusalMs, isSamePort }));
`;

it('a connection and a refusal take a round trip, a close takes half of it, and ports stay', async ({ skip }) => {
  const missing = whyNoDelay();
  skip(missing !== undefined, missing);
  const { stdout } = await execFileAsync(
    'unshare',
    withDelay({ roundTripMs: 50 }, process.execPath, '--input-type=module', '-e', program),
  );
  const { connectMs, closeMs, refusalMs, isSamePort } = JSON.parse(stdout);
  expect(Math.min(connectMs, refusalMs, 2 * closeMs)).toBeGreaterThanOrEqual(50);
  expect(isSamePort).toBe(true);
});

it('a link that loses every packet refuses no connection', async ({ skip }) => {
  const missing = whyNoDelay();
  skip(missing !== undefined, missing);
  const dial = `
    const socket = require('node:net').connect({ port: 7411, host: '127.0.0.1', timeout: 100 });
    socket.on('error', ({ code }) => console.log(code));
    socket.on('timeout', () => { console.log('silence'); socket.destroy(); });`;
  const link = { roundTripMs: 0, lossPercent: 100 };
  expect((await execFileAsync('unshare', withDelay(link, process.execPath, '-e', dial))).stdout).toBe('silence\n');
});
