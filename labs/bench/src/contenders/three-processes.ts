import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exitCodeOf, fromChild } from '@lic/support/children';
import { labProgram } from '@lic/support/repository';

/** Three processes of one script, each with its own file. Clients connect to the first. */
export class ThreeProcesses implements AsyncDisposable {
  readonly #script: string;
  readonly #directory: string;
  readonly #processes: ChildProcess[] = [];
  #port = 0;

  private constructor(script: string, directory: string) {
    this.#script = script;
    this.#directory = directory;
  }

  /** `name`: a program of this package. */
  static async start(name: string): Promise<ThreeProcesses> {
    const script = labProgram('bench', name);
    const three = new ThreeProcesses(script, await mkdtemp(join(tmpdir(), `lic-${name}-`)));
    const others = [await three.#spawn('b'), await three.#spawn('c')];
    three.#port = await three.#spawn('a', ...others);
    return three;
  }

  async connect(): Promise<Socket> {
    const socket = connect({ port: this.#port, host: '127.0.0.1', noDelay: true });
    await once(socket, 'connect');
    return socket;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#processes) child.stdin?.end();
    await Promise.all(this.#processes.map((child) => exitCodeOf(child)));
    await rm(this.#directory, { recursive: true, force: true });
  }

  async #spawn(name: string, ...ports: readonly number[]): Promise<number> {
    const child = spawn(process.execPath, [this.#script, join(this.#directory, name), ...ports.map(String)], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    this.#processes.push(child);
    const [port] = (await fromChild(child, 'the port', once(child.stdout, 'data'))) as [Buffer];
    return Number(String(port));
  }
}
