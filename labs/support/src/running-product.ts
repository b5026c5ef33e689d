import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fromChild } from './children.ts';
import { wakeUpsOf } from './process-usage.ts';
import type { Product } from './products.ts';
import type { TriadUnderTest } from './triad-under-test.ts';
import { until } from './waiting.ts';

/** A product that is built, and the variables that lead it to its servers. */
export interface ProductCommand {
  readonly product: Product;
  readonly argv: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

/** Builds a product for a triad with TLS. It connects to the server of this rank first. */
export async function commandOf(product: Product, triad: TriadUnderTest, rank: number): Promise<ProductCommand> {
  const servers = new Set([...triad.addresses('tls', rank), ...triad.addresses('tls')]);
  const site = { LIC_SERVERS: [...servers].join(','), LIC_VENDOR_KEY: triad.vendorKey };
  // Node would read further certificates at its start, which a product does not need.
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined, ...product.env, ...site };
  return { product, argv: await product.command(), env };
}

/** The process of an example product that holds a seat. */
export class RunningProduct implements AsyncDisposable {
  readonly product: Product;
  /** Lines of standard output and standard error, in the order of their arrival. */
  readonly lines: string[] = [];
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #ended: Promise<unknown>;

  constructor({ product, argv: [command = '', ...args], env }: ProductCommand, feature: string) {
    this.product = product;
    this.#child = spawn(command, [...args, feature], { env });
    this.#ended = once(this.#child, 'close');
    // A product that has failed shows that by its output and its exit code.
    this.#child.stdin.on('error', () => {});
    for (const output of [this.#child.stdout, this.#child.stderr])
      createInterface(output).on('line', (line) => this.lines.push(line));
  }

  /** Waits until it has the seat. Throws if it says anything else. */
  async granted(): Promise<void> {
    const line = await this.#line(0);
    if (!line.startsWith('granted')) throw new Error(`The product in ${this.product.language} has no seat: ${line}`);
  }

  /** Asks for the state of its seat. */
  state(): Promise<string> {
    const next = this.lines.length;
    this.#child.stdin.write('\n');
    return this.#line(next);
  }

  /** How often the threads of its client have woken so far. */
  wakeUps(): number {
    return wakeUpsOf(this.#child.pid ?? 0, this.product.threads);
  }

  /** Ends its input. Resolves to its exit code. */
  async end(): Promise<number | null> {
    this.#child.stdin.end();
    await fromChild(this.#child, 'the exit', this.#ended);
    return this.#child.exitCode;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGKILL');
    await fromChild(this.#child, 'the exit', this.#ended);
  }

  #line(index: number): Promise<string> {
    return until(`a line of the product in ${this.product.language}`, () => this.lines[index]);
  }
}
