import { randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:net';

/**
 * The blocks cover the ports from 12000 to 26999. Tests with fixed ports use higher ones, and Linux assigns those from
 * 32768 on to outgoing connections at any time.
 */
const firstPort = 12_000;
const blockSize = 40;
export const blockCount = 375;

/** A process keeps only its newest reservations, so that a long run does not use up the blocks. */
export const reservationsMax = 32;

const triadOffsets = [0, 1, 10, 11, 20, 21] as const;
const reservations: Server[] = [];

/**
 * Reserves a block of free ports for a triad, and returns the first. No other caller on this machine gets the block,
 * even while its servers are down. The reservation is a listener on the block's last port, so it ends with the process.
 * Ranges by worker would not do: vitest can give two concurrent workers the same id.
 */
export async function freeBasePort(): Promise<number> {
  const start = randomInt(blockCount);
  for (let step = 0; step < blockCount; step += 1) {
    const base = firstPort + ((start + step) % blockCount) * blockSize;
    if (await reserve(base)) return base;
  }
  throw new Error(`All ${blockCount} blocks of ports are in use. Run fewer tests at once.`);
}

async function reserve(base: number): Promise<boolean> {
  const reservation = await tryListen(base + blockSize - 1);
  if (reservation === undefined) return false;
  const probes = await Promise.all(triadOffsets.map((offset) => tryListen(base + offset)));
  for (const probe of probes) probe?.close();
  if (probes.includes(undefined)) {
    reservation.close();
    return false;
  }
  reservations.push(reservation.unref());
  if (reservations.length > reservationsMax) reservations.shift()?.close();
  return true;
}

/** Returns undefined if the port is in use. */
function tryListen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
