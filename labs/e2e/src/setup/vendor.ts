import { writeFile } from 'node:fs/promises';
import { makeVendorKey } from '@lic/common/src/keys/key-files.ts';
import { licCommand, RunningProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { Office } from '@lic/vendor';
import { expect } from 'vitest';

/** A vendor's office with its service as a process. Its product `studio` has the feature `compare`. */
export class Vendor implements AsyncDisposable {
  url = '';
  readonly directory: TemporaryDirectory;
  #service: RunningProcess | undefined;

  private constructor(directory: TemporaryDirectory) {
    this.directory = directory;
  }

  static async make(vendor: string): Promise<Vendor> {
    const directory = await TemporaryDirectory.make();
    await Office.create(directory.path, { vendor });
    await makeVendorKey(directory.path, 'Ed25519');
    const products = { studio: { features: [{ name: 'compare', version: '1.0', graceDays: 7 }] } };
    await writeFile(directory.at('catalog.yaml'), JSON.stringify({ vendor, products }));
    return new Vendor(directory);
  }

  /** Starts the service, by default on loopback, and at its earlier port if it had one. */
  async serve(
    options = ['--listen', this.url.replace('http://', '') || '127.0.0.1:0'],
    enter: readonly string[] = [],
  ): Promise<void> {
    const [program = '', ...args] = [...enter, ...licCommand, 'office', 'serve', ...options, ...this.#options()];
    this.#service = new RunningProcess(program, ...args);
    this.url = JSON.parse(await this.#service.line('"ready"')).url;
  }

  async crash(): Promise<void> {
    await this.#service?.[Symbol.asyncDispose]();
  }

  /** Sells 25 seats for a year, and returns the key. */
  async sell(customer: string, ...more: readonly string[]): Promise<string> {
    return JSON.parse(await this.run('sell', customer, '--product', 'studio=25', '--for', '1y', ...more)).key;
  }

  async run(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await runLic([...args, ...this.#options()]);
    expect(code, stdout + stderr).toBe(0);
    return stdout;
  }

  #options(): string[] {
    return ['--office', this.directory.path, '-k', this.directory.at('vendor.key'), '--json'];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.crash();
    await this.directory[Symbol.asyncDispose]();
  }
}
