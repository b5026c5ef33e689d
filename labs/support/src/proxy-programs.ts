import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { fromChild, spawnSync } from './children.ts';
import { asDaemon } from './daemon.ts';
import type { TemporaryDirectory } from './temporary-directory.ts';
import { until } from './waiting.ts';

/** The arguments that keep each program in the foreground, in one process. */
const argumentsOf = {
  nginx: (file: string) => ['-e', 'stderr', '-c', file, '-g', `daemon off; master_process off; pid ${file}.pid;`],
  haproxy: (file: string) => ['-db', '-f', file],
  tinyproxy: (file: string) => ['-d', '-c', file],
};

export const hasProxies =
  spawnSync('which', Object.keys(argumentsOf)).status === 0 &&
  existsSync('/usr/lib/nginx/modules/ngx_stream_module.so');

/** Replaces the ports, hosts and paths of a configuration. Each of them must occur. */
export function withValues(text: string, values: Readonly<Record<string, string>>): string {
  const missing = Object.keys(values).filter((name) => !text.includes(name));
  if (missing.length > 0) throw new Error(`the configuration lacks ${missing.join(', ')}`);
  return Object.entries(values).reduce((changed, [name, value]) => changed.replaceAll(name, value), text);
}

/** Starts a proxy, and waits until it listens on this port of 127.0.0.1. */
export async function startProxy(
  program: keyof typeof argumentsOf,
  {
    directory,
    config,
    port,
  }: { readonly directory: TemporaryDirectory; readonly config: string; readonly port: number },
): Promise<AsyncDisposable> {
  const file = directory.at(`${program}.conf`);
  // Debian's nginx would write under /var.
  const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${directory.at(name)};`,
  );
  await writeFile(file, config.replace(/^http \{/m, `$& access_log off; ${temporaryPaths.join(' ')}`));
  const [command, ...args] = asDaemon([program, ...argumentsOf[program](file)]);
  const child = spawn(command, args, { cwd: directory.path, stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = once(child, 'close');
  let errors = '';
  child.stderr.on('data', (chunk) => (errors += chunk));
  const isListening = async (): Promise<boolean> => {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    return socket.destroy().destroyed;
  };
  await until(`${program} listens`, () => child.exitCode !== null || isListening());
  if (child.exitCode !== null) throw new Error(`${program} has ended: ${errors}`);
  return {
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await fromChild(child, 'the exit', ended);
    },
  };
}
