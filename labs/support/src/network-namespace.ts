import { once } from 'node:events';
import { connect, createServer, type Server } from 'node:net';
import { asDaemon } from './daemon.ts';
import { RunningProcess } from './lic-process.ts';
import type { TemporaryDirectory } from './temporary-directory.ts';

/** Runs inside the namespace, and forwards each of its arguments `PORT=PATH` from that port to that Unix socket. */
const forwarder = `
const net = require('node:net');
for (const [port, path] of process.argv.slice(1).map((pair) => pair.split('=')))
  net.createServer((inner) => {
    const outer = net.connect(path);
    for (const [from, to] of [[inner, outer], [outer, inner]]) from.on('error', () => to.destroy()).pipe(to);
  }).listen(Number(port), '127.0.0.1');
`;

/**
 * Network and process namespaces for daemons that listen on every address. The only interface is `lo`. Some ports of the
 * test's own servers are forwarded into it through Unix sockets. Disposal ends all processes that `script` has started.
 */
export class NetworkNamespace implements AsyncDisposable {
  readonly init: RunningProcess;
  readonly #servers: readonly Server[];

  private constructor(init: RunningProcess, servers: readonly Server[]) {
    this.init = init;
    this.#servers = servers;
  }

  /** `script`: shell commands that start daemons in the background. */
  static async start(files: TemporaryDirectory, ports: readonly number[], script: string): Promise<NetworkNamespace> {
    const servers = ports.map((port) => forwardTo(port).listen(files.at(`${port}.sock`)));
    await Promise.all(servers.map((server) => once(server, 'listening')));
    // Without a second address, getaddrinfo() finds no IPv4 address.
    const setUp = `ip link set lo up; ip addr add 127.0.0.2/8 dev lo; "$@" & ${script}; echo started; wait`;
    const unshare = ['unshare', '--net', '--pid', '--mount-proc', '--fork', '--kill-child'];
    const pairs = ports.map((port) => `${port}=${files.at(`${port}.sock`)}`);
    const inside = ['bash', '-ec', setUp, 'bash', process.execPath, '-e', forwarder, ...pairs];
    const init = new RunningProcess(...asDaemon([...unshare, ...inside]));
    await init.line('started');
    return new NetworkNamespace(init, servers);
  }

  /** The prefix that runs a command in the network namespace. */
  get enter(): readonly [string, ...string[]] {
    return ['nsenter', '--net', '--target', String(this.init.pid)];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.init[Symbol.asyncDispose]();
    for (const server of this.#servers) server.close();
  }
}

function forwardTo(port: number): Server {
  return createServer((inner) => {
    const outer = connect(port, '127.0.0.1');
    inner.on('error', () => outer.destroy()).pipe(outer);
    outer.on('error', () => inner.destroy()).pipe(inner);
  });
}
