// @module-tag long
// lic-service-host.exe under Wine's service manager, with scripted-server.c in place of lic.exe.

import { appendFile, copyFile, mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { jsonError } from '@lic/common/src/output/json-error.ts';
import { needs } from '@lic/support/built-once';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { sleep, until } from '@lic/support/waiting';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { callReleaseTool } from '../release-tool.ts';
import { missingForWine, Wine, windowsPath } from './wine.ts';

const compiler = 'x86_64-w64-mingw32-gcc';
const serverSource = 'labs/e2e/src/windows/scripted-server.c';
const missing = missingForWine() || needs(compiler);
const timeout = 120_000;
/** The length of a second for the quick host. */
const secondMs = 25;
const ready = 'print {"ready":true,"pid":1}';
const succeeded = { code: 0, output: '' };

let directory: TemporaryDirectory;
let wine: Wine;

/** The directories of the host as it is released, and of those with shorter and longer times. */
const programs = { released: 'Prögram Files 許', quick: 'quick', patient: 'patient' };

class Service {
  readonly #name: string;
  readonly #host: string;
  readonly config: string;

  constructor(name: string, program = programs.released) {
    this.#name = name;
    this.#host = directory.at(program, 'lic-service-host.exe');
    this.config = this.at('config.yaml');
  }

  at(...names: readonly string[]): string {
    return directory.at('Prögram Data 許', this.#name, ...names);
  }

  async install(...script: readonly string[]): Promise<this> {
    await mkdir(this.at(), { recursive: true });
    await this.replaceScript(...script);
    expect(await wine.run(this.#host, 'install', this.#name, windowsPath(this.config))).toEqual(succeeded);
    // Wine doesn't shut down on its own while a service runs.
    onTestFinished(async () => void (await this.run('stop')));
    return this;
  }

  replaceScript(...lines: readonly string[]): Promise<void> {
    return writeFile(this.config, lines.map((line) => `${line}\n`).join(''));
  }

  /** Has the running server, and every later one, execute a line. */
  tell(line: string): Promise<void> {
    return appendFile(this.config, `${line}\n`);
  }

  run(command: 'start' | 'stop' | 'query' | 'uninstall'): ReturnType<Wine['run']> {
    return wine.run(this.#host, command, this.#name);
  }

  async state(): Promise<string | undefined> {
    return (await this.run('query')).output.split('\n')[0];
  }

  log(): Promise<string> {
    return readFile(this.at('logs', `${this.#name}.log`), 'utf8');
  }

  /** Waits until the log has `count` matches, and returns all that it has. */
  logged(pattern: RegExp, count = 1): Promise<readonly string[]> {
    return until(`${count} of ${pattern} in the log`, async () => {
      const matches = (await this.log()).match(new RegExp(pattern, 'g')) ?? [];
      return matches.length >= count && matches;
    });
  }
}

/** Wine has no event log. It prints events to the output of the program that booted it. */
async function eventLog(): Promise<string> {
  const names = (await readdir(directory.path)).filter((name) => name.endsWith('.log'));
  const texts = await Promise.all(names.map((name) => readFile(directory.at(name), 'utf8')));
  return (texts.join('').match(/:err:eventlog:.*/g) ?? []).join(' ');
}

async function build(program: string, flags: readonly string[]): Promise<void> {
  await mkdir(directory.at(program));
  await callReleaseTool('service-host', 'buildServiceHost', directory.at(program), ['-Werror', ...flags]);
}

describe('the service host', { timeout }, () => {
  beforeAll(async () => {
    if (missing !== '') return;
    directory = await TemporaryDirectory.make();
    wine = new Wine(directory.path);
    wine.env['WINEDEBUG'] = '-all,err+eventlog';
    const server = directory.at('server.exe');
    await Promise.all([
      wine.boot(),
      build(programs.released, []),
      build(programs.quick, [`-DSECOND_MS=${secondMs}`]),
      build(programs.patient, ['-DSECOND_MS=10000']),
      outputOf([compiler, '-municode', inRepository(serverSource), '-o', server]),
    ]);
    for (const program of Object.values(programs)) await copyFile(server, directory.at(program, 'lic.exe'));
  }, timeout);

  beforeEach(({ skip }) => skip(missing !== '', missing));

  afterAll(async () => {
    if (missing !== '') return;
    await wine.shutDown();
    await directory[Symbol.asyncDispose]();
  });

  it('starts the server at boot', async () => {
    const service = await new Service('boot').install(ready);
    await wine.shutDown();
    await wine.boot();
    await service.logged(/"ready"/);
    await until('the service to run', async () => (await service.state()) === 'running');
  });

  it('quotes paths that have spaces and non-ASCII characters', async () => {
    const service = await new Service('paths').install(ready);
    const program = windowsPath(directory.at(programs.released));
    const config = windowsPath(service.config);
    expect(await service.run('start')).toEqual(succeeded);
    expect((await service.run('query')).output).toBe(
      `running\n"${program}\\lic-service-host.exe" run paths "${config}"\nNT SERVICE\\paths\n`,
    );
    expect(await service.log()).toContain(
      `LIC_SERVICE_HOST=1 "${program}\\lic.exe" serve -c "${config}" --json --exit-with-parent\n`,
    );
  });

  it('is starting until the server is ready, and accepts no control until then', async () => {
    const notReady = `print ${JSON.stringify({ msg: '{"ready":true}' })}`;
    const service = await new Service('slow', programs.patient).install(notReady);
    const start = service.run('start');
    await service.logged(/"msg"/);
    await wine.run('sc.exe', 'stop', 'slow');
    expect(await service.state()).toBe('starting');
    await service.tell(ready);
    expect(await start).toEqual(succeeded);
    expect(await service.state()).toBe('running');
  });

  it('does not stay starting for a slow server, although `start` waits for it', async () => {
    const service = await new Service('slower', programs.quick).install();
    const start = service.run('start');
    await until('the service to run', async () => (await service.state()) === 'running');
    await service.tell('exit 3');
    expect(await start).toEqual({ code: 1, output: '1066 The server exited with code 3.\n' });
  });

  it('does not stay starting after a failure, which each `start` reports until the cause is gone', async () => {
    const error = jsonError(new Error('Port 7411 is in use.'));
    const service = await new Service('busy').install(`print ${error}`, 'exit 1');
    const failed = { code: 1, output: '1066 Port 7411 is in use.\n' };
    expect(await service.run('start')).toEqual(failed);
    await until('the service to run', async () => (await service.state()) === 'running');
    expect(await service.run('start')).toEqual(failed);
    await service.replaceScript(ready);
    await service.logged(/"ready"/);
    expect(await service.run('start')).toEqual(succeeded);
  });

  it('stops the server by closing its input, and can then be uninstalled', async () => {
    const service = await new Service('stop').install(ready);
    await service.run('start');
    expect(await service.run('stop')).toEqual(succeeded);
    expect(await service.log()).toMatch(/\ninput closed\n$/);
    expect(await service.run('uninstall')).toEqual(succeeded);
    await until('the service to be deleted', async () => (await service.state()) === 'absent');
  });

  it('can be stopped while the server is starting', async () => {
    const service = await new Service('early', programs.quick).install();
    const start = service.run('start');
    await service.logged(/started/);
    expect(await service.run('stop')).toEqual(succeeded);
    expect(await start).toEqual({ code: 1, output: expect.stringMatching(/^1062 /) });
    expect(await service.log()).toMatch(/\ninput closed\n$/);
  });

  it('kills a server that does not stop', async () => {
    const service = await new Service('hung', programs.quick).install(ready, 'hang');
    await service.run('start');
    expect(await service.run('stop')).toEqual(succeeded);
    expect(await service.log()).toContain('The server did not stop in time, and was killed.');
  });

  it('fails the start with the reason for an invalid configuration, and does not restart the server', async () => {
    const error = jsonError(new Error('Invalid configuration:\n"listen" is missing in C:\\nö.yaml'));
    const service = await new Service('invalid', programs.quick).install(`print ${error}`, 'exit 2');
    expect(await service.run('start')).toEqual({
      code: 1,
      output: '1066 Invalid configuration: "listen" is missing in C:\\nö.yaml\n',
    });
    await until('the service to stop', async () => (await service.state()) === 'stopped');
    expect(await service.logged(/started at/)).toHaveLength(1);
    expect(await eventLog()).toMatch(/Invalid configuration: .*listen.* is missing.*The service has stopped/);

    await service.replaceScript(ready);
    expect(await service.run('start')).toEqual(succeeded);
  });

  it('retries with a backoff, which resets when the server has been ready for a minute', async () => {
    const service = await new Service('crash', programs.quick).install('exit 1');
    const backoff = /(?<=Retrying in )\d+/;
    expect(await service.run('start')).toEqual({ code: 1, output: '1066 The server exited with code 1.\n' });
    const seconds = [1, 2, 4, 8, 16, 30];
    expect((await service.logged(backoff, 6)).slice(0, 6).map(Number)).toEqual(seconds);
    expect(await service.state()).toBe('running');

    await service.replaceScript(ready);
    await service.logged(/"ready"/);
    const [first, ...later] = (await service.logged(/(?<=started at )\d+/)).map(Number);
    expect(Number(later.at(-1)) - Number(first)).toBeGreaterThan(60 * secondMs);
    expect(await service.run('start')).toEqual(succeeded);

    await sleep(61 * secondMs);
    await service.tell('exit 0');
    expect((await service.logged(/(?<=code 0\.\s+Retrying in )\d+/, 2)).slice(0, 2)).toEqual(['1', '2']);
    expect(await service.state()).toBe('running');
    expect(await eventLog()).toMatch(/The server exited with code 0\..*Retrying in 1 s/);
  });

  it('rotates the log by size, keeps five old logs, and splits no line', async () => {
    const service = await new Service('flood').install('flood 65', ready);
    await service.run('start');
    await service.run('stop');
    const oldestFirst = ['.5', '.4', '.3', '.2', '.1', ''].map((suffix) => `flood.log${suffix}`);
    expect((await readdir(service.at('logs'))).sort()).toEqual(oldestFirst.toReversed());
    const lines: string[] = [];
    for (const name of oldestFirst) {
      const path = service.at('logs', name);
      expect((await stat(path)).size).toBeLessThanOrEqual(10 * 2 ** 20);
      lines.push(...((await readFile(path, 'latin1')).match(/^[\d.].*/gm) ?? []));
    }
    const first = 65 * 1024 - lines.length;
    expect(lines.findIndex((line, index) => line !== String(first + index).padEnd(1023, '.'))).toBe(-1);
  });

  it('keeps the server running while the log cannot be written', async () => {
    const service = await new Service('unlogged').install('flood 1', ready);
    await writeFile(service.at('logs'), '');
    expect(await service.run('start')).toEqual(succeeded);
    await rm(service.at('logs'));
    await service.tell('print logged again');
    await service.logged(/logged again/);
  });

  it('says so if lic.exe is missing', async () => {
    const host = join('alone', 'lic-service-host.exe');
    await mkdir(directory.at('alone'));
    await copyFile(directory.at(programs.released, 'lic-service-host.exe'), directory.at(host));
    const service = await new Service('alone', 'alone').install();
    expect((await service.run('start')).output).toBe(
      "1066 The lic.exe beside the service host can't be started (Windows error 2).\n",
    );
    expect(await service.run('stop')).toEqual(succeeded);
  });

  it.for([[[]], [['install', 'two words', 'C:\\config.yaml']], [['install', 'lic', 'config.yaml']]])(
    'refuses the arguments %j',
    async ([args = []]) => {
      const host = directory.at(programs.released, 'lic-service-host.exe');
      expect(await wine.run(host, ...args)).toEqual({
        code: 1,
        output: expect.stringMatching(/^87 Invalid arguments/),
      });
    },
  );
});
