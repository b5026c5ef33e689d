import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { Socket } from 'node:net';
import { limits } from '@lic/overload';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { ReadCredit, SlowReads } from './read-credit.ts';

const { creditBytesMax, parseBytesMin, parseMsMax, readBytesMin } = limits.reads;
const { parsingShare, burstMs } = limits.lowPriority;
const chunkBytes = 64 * 1024;

/** Sockets of one listener. Parsing a slice takes a whole time slice. */
function setUp() {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('server');
  let workedMs = 0;
  const slow = new SlowReads({ ...runtime, monotonic: () => runtime.monotonic() + workedMs });
  const open = async (remoteAddress = 'flood') => {
    // It never connects, and waits for that with each read.
    const socket = new Socket().setMaxListeners(0);
    Object.defineProperty(socket, 'remoteAddress', { value: remoteAddress });
    const credit = new ReadCredit(socket, slow);
    const parsed: Buffer[] = [];
    socket.on('data', (slice: Buffer) => {
      parsed.push(slice);
      workedMs += parseMsMax;
    });
    await once(socket, 'resume');
    return { socket, credit, parsed: () => Buffer.concat(parsed) };
  };
  return { world, open, workedMs: () => workedMs };
}

it('passes any number of messages on at once', async () => {
  const { socket, credit, parsed } = await setUp().open();
  socket.on('data', (slice: Buffer) => credit.earn(slice.length * 0.8));
  for (let read = 0; read < 4; read++) credit.push(Buffer.alloc(chunkBytes));
  expect(parsed()).toHaveLength(4 * chunkBytes);
});

it('passes other bytes on at low priority, in order, and the end after them', async () => {
  const { world, open } = setUp();
  const { socket, credit, parsed } = await open();
  const chunks = [randomBytes(chunkBytes), randomBytes(1)];
  for (const chunk of [...chunks, null]) credit.push(chunk);
  expect([parsed().length, credit.isHeld]).toEqual([creditBytesMax, true]);
  await Promise.all([once(socket, 'end'), world.run({ forMs: 10_000 })]);
  expect(parsed().equals(Buffer.concat(chunks))).toBe(true);
  expect(credit.isHeld).toBe(false);
});

it('charges for tiny reads more than their bytes', async () => {
  const { credit, parsed } = await setUp().open();
  while (!credit.isHeld) credit.push(Buffer.alloc(1));
  expect(parsed()).toHaveLength(creditBytesMax / readBytesMin);
});

it('gives all sockets without credit a share of the time together, round-robin by address', async () => {
  const { world, open, workedMs } = setUp();
  for (let opened = 0; opened < 100; opened++) (await open()).credit.push(Buffer.alloc(chunkBytes));
  const other = await open('other');
  other.credit.push(Buffer.alloc(chunkBytes));
  const beforeMs = workedMs();
  await world.run({ forMs: 1_000 });
  const slowMs = workedMs() - beforeMs;
  expect(slowMs / (1_000 + burstMs + slowMs)).toBeCloseTo(parsingShare, 2);
  expect(other.parsed()).toHaveLength(chunkBytes);
});

it('gives a paused stream nothing to collect', async () => {
  const { world, open } = setUp();
  const { socket, credit, parsed } = await open();
  socket.pause();
  credit.push(Buffer.alloc(chunkBytes));
  await world.run({ forMs: 10_000 });
  expect(socket.readableLength).toBeLessThanOrEqual(creditBytesMax + parseBytesMin);
  await once(socket.resume(), 'resume');
  await world.run({ forMs: 10_000 });
  expect(parsed()).toHaveLength(chunkBytes);
});

it('passes everything on once the socket is exempt, without waiting for others', async () => {
  const { world, open } = setUp();
  for (let opened = 0; opened < 100; opened++) (await open()).credit.push(Buffer.alloc(chunkBytes));
  const { credit, parsed } = await open();
  credit.push(Buffer.alloc(chunkBytes));
  credit.exempt();
  await world.run({ forMs: 1 });
  credit.push(Buffer.alloc(chunkBytes));
  expect(parsed()).toHaveLength(2 * chunkBytes);
});

it('closes the socket that has waited longest if too many bytes wait', async () => {
  const { open } = setUp();
  const sockets = [await open(), await open(), await open()];
  const chunk = Buffer.alloc(limits.memory.unparsedBytesMax / 2);
  for (const { credit } of sockets) credit.push(chunk);
  expect(sockets.map(({ socket }) => socket.destroyed)).toEqual([true, false, false]);
});
