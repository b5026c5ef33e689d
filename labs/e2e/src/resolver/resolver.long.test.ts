// Real processes behind name servers that are silent, and with addresses that drop packets.
import { licCommand } from '@lic/support/lic-process';
import { missingForNetworkLab } from '@lic/support/network-lab';
import { type Product, products } from '@lic/support/products';
import { RunningProduct } from '@lic/support/running-product';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { type Resolver, ResolverLab } from './resolver-lab.ts';

const timeout = 180_000;
const clients = products.filter(({ language }) => ['C', 'Java', 'JavaScript', 'Python'].includes(language));
const missing = [missingForNetworkLab(), ...clients.map((product) => product.missing())].find(Boolean) ?? '';
const commands = new Map<Product, readonly string[]>();
let lab: ResolverLab;

beforeAll(async () => {
  if (missing !== '') return;
  for (const product of clients) commands.set(product, await product.command());
  lab = await ResolverLab.make();
  await lab.startTriad();
}, 900_000);
beforeEach(({ skip }) => skip(missing !== '', missing));
afterAll(() => lab?.[Symbol.asyncDispose]());

async function lic(resolver: Resolver, args: string, servers?: string[]) {
  await using command = lab.run(resolver, [...licCommand, ...args.split(' ')], servers);
  return { code: await command.ended(), output: command.lines.join('\n') };
}

/** Without these, the JVM's own cache and its preference for IPv4 would hide what the client does. */
const javaOptions = ['-Dsun.net.inetaddr.ttl=0', '-Djava.net.preferIPv6Addresses=true', '-XX:TieredStopAtLevel=1'];

function start(product: Product, resolver: Resolver, servers?: string[]): RunningProduct {
  const [program = '', ...args] = commands.get(product) ?? [];
  const command = [program, ...(product.language === 'Java' ? javaOptions : []), ...args];
  return new RunningProduct({ product, argv: lab.inside(resolver, command, servers), env: process.env }, 'cad');
}

/** Runs a check for all clients simultaneously, and reports each language's failure. */
async function forEachClient(check: (product: Product) => Promise<void>): Promise<void> {
  const failures = clients.map((product) =>
    check(product).then(
      () => [],
      (error) => [`${product.language}: ${error}`],
    ),
  );
  expect((await Promise.all(failures)).flat()).toEqual([]);
}

it.concurrent('lic works while the first name server is silent, and so does sign-in', { timeout }, async () => {
  await using login = lab.run('slow', [...licCommand, 'login', '--device']);
  const [run, status, lmstat] = await Promise.all([
    lic('slower', 'run --feature cad -- printenv'),
    lic('slow', 'status'),
    lic('slow', 'lmstat'),
  ]);
  expect(run).toEqual({ code: 0, output: expect.not.stringContaining('UV_THREADPOOL_SIZE') });
  expect(status.output).toMatch(/primary.*secondary.*tertiary/s);
  expect(status.output).not.toMatch(/firewall|not (answer|respond)/);
  expect(lmstat).toMatchObject({ code: 0 });
  await login.line('ABCD-1234');
});

it.concurrent('lic names the resolver if a lookup fails', { timeout }, async () => {
  const [dead, unknown] = await Promise.all([lic('dead', 'status'), lic('quick', 'status', ['tls://unknown.test'])]);
  expect(dead.output).toContain('the DNS resolver failed to look up primary.test');
  expect(unknown.output).toContain('the name unknown.test does not resolve');
});

it.concurrent('each client gets a seat although lookups take longer than it waits for servers', { timeout }, () =>
  forEachClient(async (product) => {
    await using running = start(product, 'slower');
    await running.granted();
    expect(await running.state()).toBe('holding');
  }),
);

it.concurrent('each client names the resolver if its lookups fail', { timeout }, () =>
  forEachClient(async (product) => {
    await using running = start(product, 'dead');
    await until('an error', () => running.lines.length > 0);
    await running.end();
    expect(running.lines.join('\n')).toContain('DNS resolver');
  }),
);

it.concurrent('each client gets a seat although most addresses of the name drop packets', { timeout }, () =>
  forEachClient(async (product) => {
    await using running = start(product, 'quick', ['tls://dual.test:7411']);
    await running.granted();
    expect(await running.end()).toBe(0);
  }),
);

it('each client follows control to a server that it never dialled, after the name server has stopped', {
  timeout,
}, async () => {
  await until('the primary is in control', async () =>
    /primary.*in control/i.test((await lic('quick', 'status')).output),
  );
  const running = clients.map((product) => start(product, 'stoppable', lab.addresses.slice(0, 1)));
  for (const one of running) onTestFinished(() => one[Symbol.asyncDispose]());
  await Promise.all(running.map((one) => one.granted()));
  // Meanwhile the clients look up the other servers.
  await lic('quick', 'status');
  await lab.stopNameServer();
  await lab.servers[0]?.stop('SIGKILL');
  const metrics = "fetch('http://127.0.0.1:7422/metrics').then((answer) => answer.text()).then(console.log)";
  const allResumed = async (): Promise<boolean> => {
    await using scrape = lab.run('quick', [process.execPath, '-e', metrics]);
    await scrape.ended();
    return scrape.lines.includes(`lic_connections ${clients.length}`);
  };
  await until('all have resumed at the secondary', allResumed, { boundMs: 45_000 });
  expect(await Promise.all(running.map((one) => one.state()))).toEqual(clients.map(() => 'holding'));
});
