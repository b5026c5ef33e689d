import type { TransportFactory } from '@lic/interfaces';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { stacksPerSecondMax } from '../calls/stack-budget.ts';
import { createClient } from '../client.ts';
import type { Client } from '../client-interface.ts';
import { servedProduct } from '../testing/product.ts';

const naming = (argument: string, words: string) => ({
  code: 'INVALID_ARGUMENT',
  details: { argument },
  message: expect.stringContaining(words),
});

describe('misuse from JavaScript', async () => {
  const { options, client } = await servedProduct();
  const tls = () => options.transports[0];

  test.each<[string, unknown, string]>([
    ['servers', undefined, '"servers" must be a list of addresses'],
    ['servers', 'tcp://a:1', 'got "tcp://a:1"'],
    ['servers', [undefined], 'got [undefined]'],
    ['transports', undefined, '"transports" must be a list such as [tls()]'],
    ['transports', tls(), 'got a function'],
    ['transports', [tls], 'write [tls()], not [tls]'],
    ['identity', undefined, 'user and host'],
    ['logger', () => {}, 'such as console'],
    ['controlWaitMs', '10', 'got "10"'],
    ['server', 'tcp://a:1', 'createClient has no option "server". Its options are servers,'],
  ])('createClient with %s: %j', (name, value, words) => {
    expect(() => createClient({ ...options, [name]: value })).toThrow(expect.objectContaining(naming(name, words)));
  });

  test.each([
    ['checkout', ['compare', { waitMs: 5 }], 'waitMs'],
    ['checkout', ['compare', 2], 'options'],
    ['checkout', ['compare', { signal: new AbortController() }], 'signal'],
    ['checkout', ['compare', { orBorrowed: 'compare.borrow' }], 'orBorrowed'],
    ['checkoutAll', ['compare'], 'wanted'],
    ['checkoutAll', [[{ feature: 'compare', seats: 2 }]], 'seats'],
    ['withLicense', ['compare', {}], 'operation'],
    ['consume', ['compare', { units: 2 }], 'units'],
    ['borrow', ['compare', { for: 5 }], 'store'],
    ['presentBorrow', ['compare.borrow'], 'store'],
    ['status', [{ adminToken: 'a' }], 'adminToken'],
  ] as const)('%s with %j', async (call, values, argument) => {
    await expect(Reflect.apply(client[call], client, values)).rejects.toMatchObject(naming(argument, argument));
  });
});

test('a misspelt event is logged, and does not stop the product', async () => {
  const { options, run } = await servedProduct();
  const warn = vi.fn();
  const client = createClient({ ...options, logger: { debug() {}, info() {}, warn, error() {} } });
  const grant = await run(client.checkout('compare'));
  grant.on('ended', () => {});
  // @ts-expect-error
  grant.on('end', () => {});
  // @ts-expect-error
  client.on('connect', () => {});
  expect(warn.mock.calls.map(([, fields]) => fields)).toMatchObject([
    { event: 'end', known: expect.arrayContaining(['ended']) },
    { event: 'connect', known: expect.arrayContaining(['connected']) },
  ]);
});

describe('the stack of a rejection', () => {
  const stackOf = (call: Promise<unknown>) => call.then(String, (error: Error) => error.stack);

  test('shows the line that asked, even if nothing awaits it', async () => {
    const { client, run, killAll } = await servedProduct();
    const onClick = () => client.checkout('unknown');
    expect(await run(stackOf(onClick()))).toMatch(/^DenialError: .*at onClick .*wrong-use.test.ts/s);
    killAll();
    expect(await run(stackOf(onClick()))).toMatch(/^ClientError: .*at onClick .*wrong-use.test.ts/s);
  });

  test('shows the line that awaits, however many calls there are', { tags: 'slow' }, async () => {
    const { client, run } = await servedProduct();
    async function runJob(): Promise<void> {
      await client.withLicense('unknown', () => {});
    }
    const stacks = await run(Promise.all(Array.from({ length: 2 * stacksPerSecondMax }, () => stackOf(runJob()))));
    for (const stack of stacks) expect(stack).toContain('runJob');
  });

  test('is not captured by a busy client, until it has slowed down', { tags: 'slow' }, async () => {
    const { client, run, world } = await servedProduct();
    const onClick = () => client.checkout('unknown');
    await run(Promise.all(Array.from({ length: 2 * stacksPerSecondMax }, () => stackOf(onClick()))));
    await world.run({ forMs: 1_000 });
    expect(await run(stackOf(onClick()))).not.toContain('onClick');
    await world.run({ forMs: 1_000 });
    expect(await run(stackOf(onClick()))).toContain('onClick');
  });

  test('is not captured by many slow clients that keep their process busy together', { tags: 'slow' }, async () => {
    const { options, run } = await servedProduct();
    const clients = Array.from({ length: 2 * stacksPerSecondMax }, () => createClient(options));
    const onClick = (client: Client) => client.checkout('unknown');
    const stacks = await run(Promise.all(clients.map((client) => stackOf(onClick(client)))));
    expect(stacks.filter((stack) => stack?.includes('onClick'))).toHaveLength(stacksPerSecondMax);
  });
});

test('console works as a logger, also for a transport that adds fields', async () => {
  const { options, network } = await servedProduct();
  const info = vi.spyOn(console, 'info').mockImplementation(() => {});
  onTestFinished(() => info.mockRestore());
  const transport: TransportFactory = (context) => {
    context.logger.child({ transport: 'own' }).info('made');
    return network.transport('laptop')(context);
  };
  createClient({ ...options, transports: [transport], logger: console });
  expect(info).toHaveBeenCalledWith('made', { transport: 'own' });
});
