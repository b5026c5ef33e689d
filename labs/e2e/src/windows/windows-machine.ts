// A machine on which a test installs services: Wine, or the disposable Windows that runs the test.
import { existsSync } from 'node:fs';
import { cp, rm } from 'node:fs/promises';
import { win32 } from 'node:path';
import { execFile } from '@lic/support/children';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { madeOnce } from '../installed/artifacts.ts';
import { missingForWine, Wine } from './wine.ts';

export const isNative = process.platform === 'win32';

export const programDirectory = 'C:\\Program Files\\lic';
export const dataDirectory = 'C:\\ProgramData\\lic';

/** The reason for skipping the tests. Empty if they can run. */
export function missingForServices(): string {
  if (!isNative) return missingForWine();
  if (process.env.LIC_DISPOSABLE_WINDOWS !== '1')
    return 'installs services on this machine: set LIC_DISPOSABLE_WINDOWS=1 in an elevated prompt';
  if ([programDirectory, dataDirectory].some(existsSync)) throw new Error('lic is installed on this machine.');
  return '';
}

/** Copies `lic.exe` and the service host into a directory. The first test file builds them, in its own Wine. */
export async function copyPrograms(target: string, winePrefix: string): Promise<void> {
  const build = [...(isNative ? [] : ['env', `WINEPREFIX=${winePrefix}`]), process.execPath, 'tooling/run.mjs'];
  const built = await madeOnce('windows', (directory) =>
    outputOf([...build, 'binary', '--windows', directory], inRepository('.')),
  );
  await cp(built, target, { recursive: true });
}

/** The exit code of a program, and both of its streams. */
export interface Outcome {
  readonly code: number | null;
  readonly output: string;
}

/** A Windows with `lic.exe` and the service host in {@link programDirectory}. */
export class WindowsMachine implements AsyncDisposable {
  readonly #directory: TemporaryDirectory;
  readonly #wine: Wine | undefined;

  private constructor(directory: TemporaryDirectory) {
    this.#directory = directory;
    this.#wine = isNative ? undefined : new Wine(directory.path);
  }

  static async make(): Promise<WindowsMachine> {
    const machine = new WindowsMachine(await TemporaryDirectory.make());
    await machine.#wine?.boot();
    await copyPrograms(machine.at(programDirectory), machine.#directory.path);
    return machine;
  }

  /** A path on drive C, as the test's own process must spell it. */
  at(...parts: readonly string[]): string {
    const path = win32.join(...parts);
    return isNative ? path : this.#directory.at('drive_c', ...path.split('\\').slice(1));
  }

  run(program: string, ...args: readonly string[]): Promise<Outcome> {
    if (this.#wine !== undefined) return this.#wine.run(program, ...args);
    return new Promise((resolve) => {
      const child = execFile(program, args, { cwd: this.#directory.path }, (_error, stdout, stderr) =>
        resolve({ code: child.exitCode, output: stdout + stderr }),
      );
    });
  }

  lic(...args: readonly string[]): Promise<Outcome> {
    return this.run(`${programDirectory}\\lic.exe`, ...args);
  }

  host(...args: readonly string[]): Promise<Outcome> {
    return this.run(`${programDirectory}\\lic-service-host.exe`, ...args);
  }

  /** Removes these services and the files of all. */
  async reset(services: readonly string[]): Promise<void> {
    await Promise.all(services.map((name) => this.host('stop', name).then(() => this.host('uninstall', name))));
    await rm(this.at(dataDirectory), { recursive: true, force: true });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#wine?.shutDown();
    await rm(this.at(programDirectory), { recursive: true, force: true });
    await this.#directory[Symbol.asyncDispose]();
  }
}
