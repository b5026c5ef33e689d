import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { inTool } from '@lic/support/cache';
import { execFileAsync, exitCodeOf, programMsMax } from '@lic/support/children';
import { until } from '@lic/support/waiting';

/** Node for Windows, where tooling/ci/windows-node.mjs installs it. npm is beside it. */
export const nodeExe = inTool('node.exe', 'node.exe');

/** The directory of `wine` and `wineserver`, where tooling/ci/debian-programs.mjs installs them. */
const wineCommands = inTool('wine', 'bin');

/** The reason for skipping the tests. Empty if they can run. */
export const missingForWine = (): string =>
  existsSync(wineCommands) && existsSync(nodeExe)
    ? ''
    : 'needs Wine and Node for Windows: node tooling/ci/tools.mjs wine node.exe';

/** A path of this machine as Windows programs see it. */
export const windowsPath = (path: string): string => `Z:${path.replaceAll('/', '\\')}`;

/** Wine is slow to start a program on a busy machine. */
const boundMs = 120_000;

/** A Windows program. Its output goes to a file, since Node can't write to a Unix pipe there. */
export class WineProcess {
  readonly #child: ChildProcess;
  readonly #log: string;

  constructor(command: readonly string[], directory: string, env: NodeJS.ProcessEnv) {
    this.#log = join(directory, `${randomUUID()}.log`);
    const output = openSync(this.#log, 'a');
    this.#child = spawn('wine', command, { cwd: directory, env, stdio: ['ignore', output, output] });
    closeSync(output);
  }

  get output(): string {
    return readFileSync(this.#log, 'utf8');
  }

  /** Waits for a whole line that contains `text`. */
  line(text: string): Promise<string> {
    const find = () => this.output.match(/.*(?=\r?\n)/g)?.find((line) => line.includes(text));
    return until(`a line with ${text}`, find, { boundMs, seen: () => this.output });
  }

  async ended(): Promise<{ readonly code: number | null; readonly output: string }> {
    await exitCodeOf(this.#child, programMsMax);
    return { code: this.#child.exitCode, output: this.output };
  }

  /** Wine turns SIGINT into the console's event, for this process alone. */
  pressCtrlC(): void {
    this.#child.kill('SIGINT');
  }
}

/** A Windows 10 of its own in a directory, which is also the working directory of its programs. */
export class Wine {
  /** The environment of the programs that start next. */
  readonly env: NodeJS.ProcessEnv;
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
    this.env = {
      PATH: `${wineCommands}:${process.env.PATH}`,
      HOME: directory,
      LC_ALL: 'C.UTF-8',
      WINEPREFIX: directory,
      WINEPATH: windowsPath(dirname(nodeExe)),
      WINEDEBUG: '-all',
      // Otherwise Wine offers to download .NET and a browser engine, and writes menu entries.
      WINEDLLOVERRIDES: 'mscoree,mshtml,winemenubuilder.exe=',
    };
  }

  async boot(): Promise<void> {
    // Otherwise Wine shuts down whenever no program runs.
    await exitCodeOf(spawn('wineserver', ['--persistent=60'], { env: this.env, stdio: 'ignore' }));
    const { code, output } = await this.run('winecfg', '-v', 'win10');
    if (code !== 0) throw new Error(`Wine did not start:\n${output}`);
  }

  start(...command: readonly string[]): WineProcess {
    return new WineProcess(command, this.#directory, this.env);
  }

  run(...command: readonly string[]): ReturnType<WineProcess['ended']> {
    return this.start(...command).ended();
  }

  /** Ends all its programs. */
  async shutDown(): Promise<void> {
    // Both fail if it is down already.
    for (const flag of ['--kill', '--wait'])
      await execFileAsync('wineserver', [flag], { env: this.env }).catch(() => {});
  }
}
