import { once } from 'node:events';
import { createServer } from 'node:net';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it, onTestFinished } from 'vitest';
import { takeFromAgent } from './agent-seats.ts';
import { agentAddress } from './agent-socket-path.ts';
import type { HeldSeats, Refusal } from './held-seats.ts';

const wanted = { features: ['solver'], count: 1 };
const how = { signal: new AbortController().signal, onQueued() {} };

/** Asks an agent that answers with these lines. */
async function takeAnswered(...lines: readonly object[]): Promise<HeldSeats | Refusal> {
  await using folder = await TemporaryDirectory.make();
  const path = agentAddress(folder.at('agent.sock'));
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.once('data', () => socket.write(lines.map((line) => `${JSON.stringify(line)}\n`).join('')));
    onTestFinished(() => void socket.destroy());
  }).listen(path);
  await once(server, 'listening');
  return await takeFromAgent(path, wanted, how).finally(() => server.close());
}

it('advises a restart of an agent that cannot read the request, and returns denials unchanged', async () => {
  const unread = { granted: false, code: 'INVALID_REQUEST', message: 'Unrecognized key: "counts".' };
  expect(await takeAnswered(unread)).toMatchObject({ message: expect.stringContaining('restart the agent') });
  for (const denial of [
    { ...unread, feature: 'solver' },
    { ...unread, code: 'NO_SEATS' },
  ])
    expect(await takeAnswered(denial)).toEqual(denial);
});

it('does not connect to a path that would be truncated', async ({ skip }) => {
  skip(process.platform === 'win32', 'needs Unix');
  await using folder = await TemporaryDirectory.make();
  await expect(takeFromAgent(folder.at('x'.repeat(110)), wanted, how)).rejects.toMatchObject({
    code: 'NO_AGENT',
    message: expect.stringContaining('the limit is') as string,
  });
});

it('keeps the connection, and with it the other seats, until the last grant has ended', async () => {
  const grants = [{ id: 'g1' }, { id: 'g2' }];
  const granted = { granted: true, grant: grants[0], grants };
  const ends = grants.map(({ id }) => ({ event: 'ended', code: 'revoked', grant: id }));
  expect(await takeAnswered(granted, ...ends.slice(1))).toHaveProperty('connection.destroyed', false);
  expect(await takeAnswered(granted, ...ends)).toHaveProperty('connection.destroyed', true);
});
