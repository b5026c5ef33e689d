import { readFile, writeFile } from 'node:fs/promises';
import { excerptPattern } from '@lic/support/console-blocks';
import { askHttp } from '@lic/support/http-client';
import { PostgresCluster, whyNoPostgres } from '@lic/support/postgres';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { GuideStage } from '../guide-stage.ts';

/** A reader of the guide, with an empty home and one terminal for each command that keeps running. */
class Reader {
  readonly #stage: GuideStage;
  /** Takes the place of the guide's URL of PostgreSQL. */
  database = '';

  constructor(stage: GuideStage) {
    this.#stage = stage;
    const home = stage.folder.at('home');
    Object.assign(stage.env, { HOME: home, XDG_STATE_HOME: `${home}/state`, XDG_CONFIG_HOME: `${home}/config` });
  }

  /** Runs a block, and resolves to both of its output streams. */
  run(name: string): Promise<string> {
    return this.#stage.sh('acme', `exec 2>&1\n${this.#block(name)}`);
  }

  /** Runs a block, and compares its output with the page. */
  async check(name: string): Promise<void> {
    expect(await this.run(name)).toMatch(this.#shown(name));
  }

  /** Starts a block in a terminal of that name. */
  async start(name: string, options = ''): Promise<void> {
    const log = this.#stage.folder.at(`${name}.log`);
    await writeFile(log, '');
    this.#stage.start(name, 'acme', `env ${this.#block(name).trim()} ${options} >'${log}' 2>&1`);
  }

  /** Resolves to a terminal's output, once that matches the block `NAME-output`. */
  sees(terminal: string, name = terminal): Promise<string> {
    return until(`the output of ${name}`, async () => {
      const text = await readFile(this.#stage.folder.at(`${terminal}.log`), 'utf8');
      expect(text).toMatch(this.#shown(name));
      return text;
    });
  }

  #shown(name: string): RegExp {
    return excerptPattern(this.#block(`${name}-output`));
  }

  #block(name: string): string {
    // The stage has a free port for the address of a customer's own server, which this guide does not use.
    const text = this.#stage.block(name).replaceAll('127.0.0.1:7443', '127.0.0.1:7411');
    return this.#stage.local(text).replaceAll('postgres://lic@127.0.0.1/seats', `'${this.database}'`);
  }
}

it('docs/sell/hosting.md: a seat, its console, a backup, and the move to PostgreSQL', async ({ skip }) => {
  await using stage = await GuideStage.open('sell/hosting.md', ['acme', 'home']);
  const reader = new Reader(stage);
  const exported = await stage.sh('acme', `${stage.block('profile')}node -p 'JSON.stringify(process.env)'`);
  Object.assign(stage.env, JSON.parse(exported));
  await reader.run('office');
  await reader.run('catalog');
  await Promise.all([reader.start('service'), reader.start('hosting')]);
  await Promise.all([reader.sees('service'), reader.sees('hosting'), reader.check('sell')]);
  await reader.start('checkout');
  await reader.sees('checkout');

  await reader.check('login');
  await reader.start('console', '--no-open');
  const [consoleUrl = ''] = /http:\S+/.exec(await reader.sees('console')) ?? [];
  expect(await askHttp(consoleUrl)).toMatchObject({ status: 200 });

  await reader.check('backup');
  expect(await reader.run('restore')).toContain('will be treated as a restored');

  skip(whyNoPostgres !== undefined, whyNoPostgres);
  await using postgres = await PostgresCluster.start();
  reader.database = await postgres.createDatabase('seats');
  await stage.stop('hosting', 'SIGINT');
  await reader.check('move');
  await reader.start('hosting-on-postgres');
  await reader.sees('checkout', 'resumed');
  expect(await reader.run('leave')).toContain('were deleted from this machine');
});
