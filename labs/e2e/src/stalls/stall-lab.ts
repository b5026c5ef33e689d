import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { exitCodeOf } from '@lic/support/children';
import { freeBasePort } from '@lic/support/free-ports';
import { askHttp } from '@lic/support/http-client';
import { isAlive, lic } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { writeTriadLicense } from '@lic/support/triad-license';
import { until } from '@lic/support/waiting';
import { expect } from 'vitest';

/** The shell command that runs the lab's server. */
export const serve = 'exec "$NODE" --require "$PROVOKE" "$LIC" serve -c configured/lic.json --new --json >ready';

/** One server and its clients, whose files and host names can be made to hang. */
export class StallLab implements AsyncDisposable {
  readonly #directory: TemporaryDirectory;
  readonly #port: number;
  readonly #library: string;
  readonly #children: ChildProcessWithoutNullStreams[] = [];
  #pid: number | undefined;

  private constructor(directory: TemporaryDirectory, port: number, library: string) {
    this.#directory = directory;
    this.#port = port;
    this.#library = library;
  }

  /** @param library The compiled hang.c. */
  static async make(library: string): Promise<StallLab> {
    const [directory, port] = [await TemporaryDirectory.make(), await freeBasePort()];
    const servers = [{ rank: 1, name: 'configured', address: `tcp://server.test:${port}` }];
    await writeTriadLicense(directory.path, servers, [{ name: 'cad', version: '1.0', count: 1_000 }]);
    const files = {
      license: 'license.json',
      vendorKey: '../vendor/vendor.pub',
      identity: 'identity.key',
      data: '../data',
    };
    const listen = [`tcp://127.0.0.1:${port}`, `ws://127.0.0.1:${port + 1}`];
    await writeFile(
      directory.at('configured', 'lic.json'),
      JSON.stringify({ ...files, listen, snapshotEntries: 10, public: 'names' }),
    );
    return new StallLab(directory, port, library);
  }

  /** Runs a shell command in the lab's directory. Its standard streams are sockets that nobody reads. */
  shell(command: string): ChildProcessWithoutNullStreams {
    const env = {
      PATH: process.env.PATH,
      NODE: process.execPath,
      LIC: lic,
      PROVOKE: join(import.meta.dirname, 'provoke.cjs'),
      LD_PRELOAD: this.#library,
      HANG: this.#directory.at('hang'),
      HUNG: this.#directory.at('hung'),
      LIC_SERVERS: `tcp://server.test:${this.#port}`,
      LIC_VENDOR_KEY: 'vendor/vendor.pub',
    };
    const child = spawn('sh', ['-c', command], { cwd: this.#directory.path, env });
    this.#children.push(child);
    return child;
  }

  /** Runs a command that contains {@link serve}, and waits until the server grants seats. */
  async start(command: string): Promise<ChildProcessWithoutNullStreams> {
    await writeFile(this.#directory.at('ready'), '');
    const child = this.shell(command);
    this.#pid = Number(await until('the ready line', () => /"pid":(\d+),/.exec(this.read('ready'))?.[1]));
    await until('a first seat', () => this.checkOut().then(() => true));
    return child;
  }

  signal(signal: NodeJS.Signals): void {
    if (this.#pid !== undefined && isAlive(this.#pid)) process.kill(this.#pid, signal);
  }

  /** From now on, calls hang on exactly those paths and names that contain one of these texts. */
  async hang(...texts: readonly string[]): Promise<void> {
    await writeFile(this.#directory.at('next'), texts.join('\n'));
    await rename(this.#directory.at('next'), this.#directory.at('hang'));
  }

  read(path: string): string {
    return readFileSync(this.#directory.at(path), 'utf8');
  }

  async untilIn(path: string, text: string): Promise<void> {
    await until(`${text} in ${path}`, () => this.read(path).includes(text));
  }

  async get(path: string): Promise<string> {
    return (await fetch(`http://127.0.0.1:${this.#port + 1}${path}`)).text();
  }

  async untilStatus(text: string, isPresent = true): Promise<void> {
    await until(
      `${text} in the status is ${isPresent}`,
      async () => (await this.get('/api/v1/status')).includes(text) === isPresent,
    );
  }

  async checkOut(): Promise<void> {
    const body = { key: randomUUID(), user: 'ann', host: 'desk', feature: 'cad' };
    expect(await askHttp(`http://127.0.0.1:${this.#port + 1}/api/v1/checkout`, { body })).toMatchObject({
      status: 200,
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.hang();
    this.signal('SIGKILL');
    for (const child of this.#children) child.kill('SIGKILL');
    for (const child of this.#children) await exitCodeOf(child);
    await this.#directory[Symbol.asyncDispose]();
  }
}
