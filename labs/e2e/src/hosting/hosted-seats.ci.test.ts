import { readFile, writeFile } from 'node:fs/promises';
import { spawnSync } from '@lic/support/children';
import { askHttp } from '@lic/support/http-client';
import { LicProcess, licCommand, RunningProcess } from '@lic/support/lic-process';
import { inRepository } from '@lic/support/repository';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { ServedOffice } from '../office-service/served-office.ts';

/** A user's machine, which has its own home directory. */
class Machine {
  readonly #environment: Record<string, string>;

  constructor(home: string) {
    this.#environment = { HOME: home, XDG_STATE_HOME: `${home}/state`, XDG_CONFIG_HOME: `${home}/config` };
  }

  async activate(url: string, key: string): Promise<void> {
    const activated = await runLic(['activate', url, key, '--user'], this.#environment);
    expect(activated).toMatchObject({ code: 0, stdout: expect.stringContaining('Activated hosted seats') });
  }

  checkout(...options: readonly string[]): RunningProcess {
    const variables = Object.entries(this.#environment).map(([name, value]) => `${name}=${value}`);
    return new RunningProcess('env', ...variables, ...licCommand, 'checkout', ...options);
  }
}

async function startHosting(served: ServedOffice, listen = '127.0.0.1:0') {
  const files = ['--secret', served.folder.at('hosting.secret'), '--data', served.folder.at('seats')];
  const ports = ['--listen', listen, '--http-listen', '127.0.0.1:0'];
  const process = new LicProcess('hosting', 'serve', '--office-url', served.url, ...files, ...ports, '--json');
  const { address, httpUrl }: { address: string; httpUrl: string } = JSON.parse(await process.line('"ready"'));
  return { process, address, httpUrl, [Symbol.asyncDispose]: () => process[Symbol.asyncDispose]() };
}

const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

it("two machines share the seat of a shop's subscription, and queue for it, with the office stopped", async () => {
  await using served = await ServedOffice.make();
  await served.writeCatalog({ hosting: { addresses: ['tls://127.0.0.1:7443'] } });
  expect((await served.lic(`office hosting-secret -o ${served.folder.at('hosting.secret')}`)).code).toBe(0);
  const [token] = /lic-shop-\S+/.exec((await served.lic('office shop-token')).stdout) ?? [];
  const office = await served.start();
  await using hosting = await startHosting(served);
  await served.writeCatalog({ hosting: { addresses: [hosting.address] } });

  const nowMs = served.office.store.runtime.now();
  const period = { from: dayOf(nowMs), until: dayOf(nowMs + 30 * 86_400_000) };
  const order = { type: 'subscription', customer: 'example', reference: 'in-1', products: { studio: 1 }, hosted: true };
  const { body } = await served.ask('/v1/orders', { token, body: { ...order, ...period } });
  expect(body).toMatchObject({ state: 'recorded' });
  const ann = new Machine(served.folder.at('ann'));
  const bob = new Machine(served.folder.at('bob'));
  await Promise.all([ann.activate(served.url, body.key), bob.activate(served.url, body.key)]);
  await using holder = ann.checkout('compare');
  await holder.line('Ctrl-C gives');

  // The new process has only what the first one has stored, and the holder resumes its session there.
  expect(await office.stop('SIGTERM')).toBe(0);
  expect(await hosting.process.stop('SIGTERM')).toBe(0);
  await using restarted = await startHosting(served, new URL(hosting.address).host);
  await using waiter = bob.checkout('compare', '--wait', '120');
  await waiter.line('Waiting in the queue at position 1');
  await holder.line('resumed with the same seats');
  expect(await holder.stop('SIGINT')).toBe(0);
  await waiter.line('Ctrl-C gives');

  expect(await askHttp(`${restarted.httpUrl}/health`)).toMatchObject({
    status: 200,
    body: { ok: true, problems: ['office'] },
  });
  const { body: metrics } = await askHttp(`${restarted.httpUrl}/metrics`);
  expect(metrics).toContain('\nlic_hosting_awake_customers 1\n');
  const rules = await readFile(inRepository('monitoring/hosting.rules.yml'), 'utf8');
  for (const [name] of rules.matchAll(/\blic_\w+/g)) expect(metrics).toContain(`# TYPE ${name} `);
  const page = await readFile(inRepository('docs/reference/hosting.md'), 'utf8');
  for (const [, name] of metrics.matchAll(/# TYPE (\w+)/g)) expect(page).toContain(`\`${name}\``);
});

it("the office's demo serves hosted seats", { tags: 'long' }, async () => {
  await using home = await TemporaryDirectory.make();
  await using demo = new LicProcess('office', 'serve', '--demo', '--json');
  const { url, hostedKey } = JSON.parse(await demo.line('"ready"'));
  const machine = new Machine(home.path);
  await machine.activate(url, hostedKey);
  await using holder = machine.checkout('compare');
  await holder.line('Ctrl-C gives');
  expect(await demo.stop('SIGINT')).toBe(0);
});

it('names a wrong option or secret', async () => {
  await using files = await TemporaryDirectory.make();
  await writeFile(files.at('secret'), 'not the secret\n');
  const serve = ['hosting', 'serve', '--secret', files.at('secret'), '--data', files.at('seats')];
  const url = ['--office-url', 'http://127.0.0.1:1'];
  const mistakes = [
    [url, 'is not a hosting secret'],
    [[...url, '--listen', '7443'], '--listen must be HOST:PORT'],
    [['--office-url', 'keys'], 'must begin with https://'],
  ] as const;
  for (const [options, text] of mistakes)
    expect(await runLic([...serve, ...options])).toMatchObject({ code: 2, stderr: expect.stringContaining(text) });
});

it('the shipped alerts fire on their examples', async ({ skip }) => {
  skip(spawnSync('promtool', ['--version']).status !== 0, 'it needs promtool');
  const cwd = inRepository('monitoring');
  expect(spawnSync('promtool', ['test', 'rules', 'hosting.rules.test.yml'], { cwd }).status).toBe(0);
  const examples = await readFile(`${cwd}/hosting.rules.test.yml`, 'utf8');
  const rules = await readFile(`${cwd}/hosting.rules.yml`, 'utf8');
  for (const [, name] of rules.matchAll(/alert: (\w+)/g)) expect(examples).toContain(`"${name}"`);
});
