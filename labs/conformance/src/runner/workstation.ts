import { mkdir, readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { Target } from '../servers/servers.ts';
import type { Driver } from './driver.ts';
import { expectThat } from './expectations.ts';
import type { Player, ProductOptions } from './player.ts';
import type { Product } from './product.ts';

/** A user's machine: a driver with a home and a log of its own, so that it can activate keys. */
export class Workstation {
  readonly #player: Player;
  readonly #driver: Driver;
  readonly #home: string;

  private constructor(player: Player, driver: Driver, home: string) {
    this.#player = player;
    this.#driver = driver;
    this.#home = home;
  }

  static async start(player: Player, variables: NodeJS.ProcessEnv = {}): Promise<Workstation> {
    const home = await player.file('home');
    await mkdir(home);
    const directories = { XDG_CONFIG_HOME: `${home}/config`, XDG_STATE_HOME: `${home}/state` };
    const own = { ...directories, LIC_LOG: `${home}/lic.log`, ACME_LICENSE_KEY: undefined };
    return new Workstation(player, player.startDriver({ ...own, ...variables }), home);
  }

  open(target: Target, options: ProductOptions = {}): Promise<Product> {
    return this.#player.open(target, { ...options, driver: this.#driver });
  }

  /** See {@link Player.warmUp}. */
  warmUp(): Promise<void> {
    return this.#player.warmUp(this.#driver);
  }

  /** The paths of the files in its home whose name matches. */
  async files(name: RegExp): Promise<string[]> {
    const paths = await readdir(this.#home, { recursive: true });
    return paths.filter((path) => name.test(basename(path))).map((path) => join(this.#home, path));
  }

  /** Ends the driver. Throws if an answer, its standard error, its log or an `.attempt` file has one of these texts. */
  async expectKeptSecret(secrets: readonly string[]): Promise<void> {
    await this.#driver.end();
    const outputs = new Map([
      ['An answer', this.#player.trace.lines.filter((line) => line.startsWith('< ')).join('\n')],
      ['Standard error', this.#driver.errorOutput],
    ]);
    for (const path of await this.files(/\.(log|attempt)$/)) outputs.set(basename(path), await readFile(path, 'utf8'));
    expectThat(outputs.has('lic.log'), 'The client has not written the file of LIC_LOG.');
    for (const [where, text] of outputs) {
      const leak = text.split('\n').find((line) => secrets.some((secret) => line.includes(secret)));
      expectThat(leak === undefined, `${where} has a secret:\n${leak}`);
    }
  }
}
