import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { basename } from 'node:path';
import type { Runtime } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { execFileAsync, exitCodeOf } from '@lic/support/children';
import { freeBasePort } from '@lic/support/free-ports';
import { lic } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';

/**
 * Runs the code blocks of a guide in a shell. Each party has a directory, the servers `lic1.example.com` to
 * `lic3.example.com` are ports on loopback, and all processes share a wall clock that can be set.
 */
export class GuideStage implements AsyncDisposable {
  readonly folder: TemporaryDirectory;
  /** The variables of every command. */
  readonly env: NodeJS.ProcessEnv;
  /** For clients in the test's process. */
  readonly runtime: Runtime = { ...runtime, now: () => Date.now() + this.#shiftMs };
  /** The names of the blocks that were not used yet. */
  unused = new Set<string>();
  #blocks: ReadonlyMap<string, string> = new Map();
  readonly #basePort: number;
  readonly #servers = new Map<string, ChildProcess>();
  #shiftMs = 0;

  private constructor(folder: TemporaryDirectory, basePort: number) {
    this.folder = folder;
    this.#basePort = basePort;
    const PATH = `${folder.path}:${process.env.PATH}`;
    this.env = { ...process.env, PATH, NO_COLOR: '1', CLOCK_SHIFT_FILE: folder.at('shift') };
  }

  /** @param guide A path below `docs`. */
  static async open(guide: string, parties: readonly string[]): Promise<GuideStage> {
    const stage = new GuideStage(await TemporaryDirectory.make(), await freeBasePort());
    stage.turnTo(guide);
    const clock = new URL('shifted-clock.mjs', import.meta.url).href;
    const command = `#!/bin/sh\nexec '${process.execPath}' --import '${clock}' '${lic}' "$@"\n`;
    await writeFile(stage.folder.at('lic'), command, { mode: 0o755 });
    for (const party of parties) await mkdir(stage.folder.at(party));
    stage.setClock(Date.now());
    return stage;
  }

  /** Continues with the blocks of another guide. */
  turnTo(guide: string): void {
    const page = readFileSync(new URL(`../../../docs/${guide}`, import.meta.url), 'utf8');
    const blocks = [...page.matchAll(/^```\w+ ?([\w.-]*)\n(.*?)^```/gms)];
    this.#blocks = new Map(blocks.map(([, name = '', text = '']) => [name, text]));
    this.unused = new Set(this.#blocks.keys());
  }

  /** The addresses of the three servers. */
  get addresses(): string[] {
    return [1, 2, 3].map((rank) => this.local(`tls://lic${rank}.example.com:7411`));
  }

  /** The text with free ports on this machine. The vendor's service takes those of the second and third server. */
  local(text: string): string {
    const address = (_: string, rank: string) => `127.0.0.1:${this.#basePort + 10 * (Number(rank) - 1)}`;
    return text
      .replaceAll('127.0.0.1:7411', 'lic1.example.com:7411')
      .replaceAll('127.0.0.1:7421', 'lic2.example.com:7411')
      .replaceAll('127.0.0.1:7431', 'lic3.example.com:7411')
      .replaceAll('127.0.0.1:8080', 'lic3.example.com:7411')
      .replaceAll('127.0.0.1:8081', 'lic2.example.com:7411')
      .replaceAll('7411@lic1.example.com', `${this.#basePort}@127.0.0.1`)
      .replaceAll(/lic(\d)\.example\.com:7411/g, address);
  }

  /** The code block that has this name behind its language. */
  block(name: string): string {
    const text = this.#blocks.get(name);
    if (text === undefined) throw new Error(`the guide has no block ${name}`);
    this.unused.delete(name);
    return text;
  }

  setClock(nowMs: number): void {
    this.#shiftMs = nowMs - Date.now();
    writeFileSync(this.folder.at('shift.new'), String(this.#shiftMs));
    renameSync(this.folder.at('shift.new'), this.folder.at('shift'));
  }

  /** Runs a script in a party's directory, and resolves to its standard output. Rejects if a command fails. */
  async sh(party: string, script: string): Promise<string> {
    const options = { cwd: this.folder.at(party), env: this.env };
    const { stdout } = await execFileAsync('sh', ['-ec', this.local(script)], options).catch((error: unknown) => {
      throw Object.assign(error as Error, { message: `${String(error)}\n${(error as { stdout: string }).stdout}` });
    });
    return stdout;
  }

  /** Runs a block. */
  run(party: string, name: string): Promise<string> {
    return this.sh(party, this.block(name));
  }

  /** Copies a file into the directories of other parties. */
  async send(path: string, ...parties: readonly string[]): Promise<void> {
    for (const party of parties) await copyFile(this.folder.at(path), this.folder.at(party, basename(path)));
  }

  /** Starts the server of a machine with a block. */
  serve(machine: string, name: string): void {
    this.start(machine, machine, this.block(name));
  }

  /** Starts a command in a party's directory. It runs until {@link stop} is called with its name. */
  start(name: string, party: string, command: string): void {
    const options = { cwd: this.folder.at(party), env: this.env, stdio: 'ignore' } as const;
    this.#servers.set(name, spawn('sh', ['-ec', `exec ${this.local(command)}`], options));
  }

  async stop(machine: string, signal: NodeJS.Signals): Promise<void> {
    const server = this.#servers.get(machine);
    if (server?.kill(signal) === true) await exitCodeOf(server);
    this.#servers.delete(machine);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#servers.keys()].map((machine) => this.stop(machine, 'SIGKILL')));
    await this.folder[Symbol.asyncDispose]();
  }
}
