/**
 * One client that floods a server on this machine as fast as it can, in its own process:
 *
 * node flood-process.js PORT KIND
 *
 * It prints a line after its first welcome. It exits when its standard input closes, or after `secondsMax` or
 * `messagesMax`, and prints the number of messages sent.
 */
import { once } from 'node:events';
import { writeSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { type FloodKind, floodKinds, hello } from './kinds.ts';

const secondsMax = 30;
const messagesMax = 5_000_000;
/** The number of messages in one write. */
const inRow = 200;
/** The delay before redialing after a refused or closed connection. */
const againAfterMs = 10;

const [port, kind] = process.argv.slice(2);
let messages = 0;
let isGreeted = false;

function end(): void {
  writeSync(1, `${messages}\n`);
  process.exit();
}

/** Encodes a text frame (docs/protocol.md). */
function frame(text: string): Buffer {
  const header = Buffer.alloc(5, 1);
  header.writeUInt32BE(Buffer.byteLength(text));
  return Buffer.concat([header, Buffer.from(text)]);
}

function send(socket: Socket, texts: readonly string[]): boolean {
  messages += texts.length;
  if (messages >= messagesMax) end();
  return socket.write(Buffer.concat(texts.map(frame)));
}

async function floodOver(socket: Socket, { isReading, request }: FloodKind): Promise<void> {
  const closed = new Promise((resolve) => socket.once('close', resolve));
  send(socket, [hello()]);
  // A server refuses any message that arrives before its welcome.
  await Promise.race([once(socket, 'data'), closed]);
  if (!isGreeted) console.log('greeted');
  isGreeted = true;
  if (request === undefined) return;
  if (isReading) socket.resume();
  else socket.pause();
  for (let id = 1; !socket.destroyed; id += inRow) {
    const row = Array.from({ length: inRow }, (_, at) => request(id + at));
    if (!send(socket, row)) await Promise.race([once(socket, 'drain'), closed]);
  }
}

async function flood(chosen: FloodKind): Promise<void> {
  for (;;) {
    const socket = connect({ port: Number(port), host: '127.0.0.1' });
    // Pending waits see the error themselves.
    socket.on('error', () => {});
    try {
      await once(socket, 'connect');
      await floodOver(socket, chosen);
    } catch {
      await sleep(againAfterMs);
    }
    socket.resetAndDestroy();
  }
}

const chosen = floodKinds.find(({ name }) => name === kind);
if (chosen === undefined) throw new Error(`no flood "${kind}"`);
setTimeout(end, secondsMax * 1_000);
process.stdin.once('end', end).resume();
for (let connection = 0; connection < chosen.connections; connection++) void flood(chosen);
