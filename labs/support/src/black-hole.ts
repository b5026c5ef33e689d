import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { fromChild } from './children.ts';
import { asDaemon } from './daemon.ts';

/** Listens with a backlog of one, and accepts nothing. */
const listens = `require('node:net').createServer().listen({ port: Number(process.argv[1]), host: process.argv[2], backlog: 1 }, () => console.log('up'))`;

/** The connections that fill the backlog: Linux allows one more than requested. */
const connectionsToFill = 2;

/**
 * An address on this machine that drops incoming packets, as a firewall does. Its listening process is paused, and its
 * backlog is full.
 */
export class BlackHole implements Disposable {
  readonly #end: () => void;

  private constructor(end: () => void) {
    this.#end = end;
  }

  static async open(port: number, host = '127.0.0.1'): Promise<BlackHole> {
    const [command, ...args] = asDaemon([process.execPath, '-e', listens, String(port), host]);
    const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    const sockets: Socket[] = [];
    const hole = new BlackHole(() => {
      child.kill('SIGKILL');
      for (const socket of sockets) socket.destroy();
    });
    const started = Promise.race([once(child.stdout, 'data'), once(child, 'exit').then(() => undefined)]);
    if ((await fromChild(child, 'the start', started)) === undefined)
      throw new Error(`port ${port} of ${host} can't be bound`);
    child.kill('SIGSTOP');
    for (let at = 0; at < connectionsToFill; at++) {
      const socket = connect({ port, host }).on('error', () => {});
      sockets.push(socket);
      await once(socket, 'connect');
    }
    return hole;
  }

  [Symbol.dispose](): void {
    this.#end();
  }
}
