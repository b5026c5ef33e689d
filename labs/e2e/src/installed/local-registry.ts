import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inTool } from '@lic/support/cache';
import { freeBasePort } from '@lic/support/free-ports';
import { RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';

const verdaccio = inTool('verdaccio', 'node_modules/verdaccio/bin/verdaccio');

/** The reason for skipping a test that needs the registry. Empty if it is installed. */
export const missingRegistry = existsSync(verdaccio) ? '' : 'needs Verdaccio: node tooling/ci/tools.mjs verdaccio';

/** A Verdaccio on loopback. It has no uplink, so it serves only what a test has published. */
export class LocalRegistry implements AsyncDisposable {
  readonly url: string;
  readonly #directory: TemporaryDirectory;
  #process: RunningProcess | undefined;

  private constructor(directory: TemporaryDirectory, port: number) {
    this.#directory = directory;
    this.url = `http://127.0.0.1:${port}/`;
  }

  static async start(): Promise<LocalRegistry> {
    const registry = new LocalRegistry(await TemporaryDirectory.make(), await freeBasePort());
    // npm refuses to publish without a token, although this registry needs none.
    writeFileSync(registry.#directory.at('npmrc'), `${registry.url.replace('http:', '')}:_authToken=none\n`);
    await registry.restart();
    return registry;
  }

  /** Restarts with the same packages. It then rejects publications of the names in `readOnly`. */
  async restart(readOnly: readonly string[] = []): Promise<void> {
    await this.#process?.[Symbol.asyncDispose]();
    const rules = readOnly.map((name) => [name, { access: '$all', publish: 'nobody' }]);
    const config = {
      storage: this.#directory.at('storage'),
      listen: this.url,
      max_body_size: '100mb',
      web: { enable: false },
      packages: { ...Object.fromEntries(rules), '**': { access: '$all', publish: '$all' } },
    };
    writeFileSync(this.#directory.at('config.yaml'), JSON.stringify(config));
    this.#process = new RunningProcess(process.execPath, verdaccio, '--config', this.#directory.at('config.yaml'));
    await this.#process.line('http address');
  }

  /** A prefix for a shell command that makes this its only registry, and hides the user's tokens and CI's identity. */
  get only(): string {
    const names = ['npm_config_registry', 'NPM_CONFIG_REGISTRY', 'npm_config_@lic:registry'];
    const registries = names.map((name) => `${name}=${this.url}`).join(' ');
    const npmrc = this.#directory.at('npmrc');
    return `env -u GITHUB_ACTIONS -u GITLAB_CI ${registries} npm_config_userconfig=${npmrc} ${this.#cache}`;
  }

  /** A prefix for a shell command that installs `@lic/*` from here, and other packages from the usual registry. */
  get forScope(): string {
    return `env npm_config_@lic:registry=${this.url} ${this.#cache}`;
  }

  /** The user's cache must not keep these packages, whose version was never released. */
  get #cache(): string {
    return `npm_config_cache=${this.#directory.at('cache')}`;
  }

  /** The paths of all published tarballs. */
  tarballs(): string[] {
    const storage = this.#directory.at('storage');
    const paths = existsSync(storage) ? readdirSync(storage, { recursive: true, encoding: 'utf8' }) : [];
    return paths.filter((path) => path.endsWith('.tgz')).map((path) => join(storage, path));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process?.[Symbol.asyncDispose]();
    await this.#directory[Symbol.asyncDispose]();
  }
}
