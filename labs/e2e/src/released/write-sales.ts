import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { keyIdOf } from '@lic/core';
import { freeBasePort } from '@lic/support/free-ports';
import { askHttp } from '@lic/support/http-client';
import { licCommand, RunningProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { packLogs } from './packed-logs.ts';
import { today } from './releases.ts';
import { activationOf, openDesktop, type SalesAnswers, shopOrders, vendor } from './sales.ts';

/** Writes a served office and its customers' machines into `directory`, as `samples/README.md` lists them. */
export async function writeSales(directory: string): Promise<void> {
  await using scratch = await TemporaryDirectory.make();
  const clerk = async (...args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await runLic(args, { LIC_OFFICE: scratch.at('office') });
    if (code !== 0) throw new Error(`lic ${args.join(' ')}: ${stdout}${stderr}`);
    return stdout.trim();
  };
  const start = (...args: readonly string[]) => new RunningProcess('env', 'USER=olga', ...licCommand, ...args);
  const sell = async (customer: string, ...terms: readonly string[]): Promise<string> =>
    JSON.parse(await clerk('sell', customer, '--for', '2098-12-31', '--json', ...terms)).key;

  await clerk('office', 'init', '--vendor', vendor);
  await clerk('keygen', '-o', scratch.path);
  const vendorKey = (await readFile(scratch.at('vendor.pub'), 'utf8')).trim();
  const serve = ['office', 'serve', '--office', scratch.at('office'), '-k', scratch.at('vendor.key')];
  await using service = start(...serve, '--listen', '127.0.0.1:0', '--json');
  const { url } = JSON.parse(await service.line('"ready"')) as { readonly url: string };
  const post = async (path: string, body: object, token?: string) => {
    const answer = await askHttp(url + path, { body, headers: { connection: 'close' }, ...(token && { token }) });
    if (answer.status !== 200) throw new Error(`${path}: ${JSON.stringify(answer.body)}`);
    return answer.body;
  };

  const replacedKey = await sell('solo', '--product', 'studio=1', '--machines', '2');
  const { token: releasedToken } = await post('/v1/activate', activationOf(replacedKey, 'old', keyIdOf(vendorKey)));
  await clerk('office', 'release', 'solo', 'old');
  const solo = await clerk('office', 'key', 'solo', '--replace');
  {
    await using product = await openDesktop(today.library, { directory: scratch.path, url, vendorKey });
    await product.activate(solo);
    await product.checkout('compare');
  }

  const shopToken = await clerk('office', 'shop-token');
  const { key: web } = await post('/v1/orders', shopOrders.sale, shopToken);
  for (const order of [shopOrders.addOn, shopOrders.waiting, shopOrders.dismissed])
    await post('/v1/orders', order, shopToken);
  await clerk('office', 'orders', 'web', '--dismiss', shopOrders.dismissed.reference);

  // The servers must run on any machine.
  const site = await sell('site', '--product', 'studio=25', '--no-bind-hosts');
  const pending = await sell('pending', '--product', 'studio=5', '--no-bind-hosts');
  const port = await freeBasePort();
  const [first = '', ...others] = [0, 10, 20].map((offset) => `127.0.0.1:${port + offset}`);
  {
    const triad = ['--servers', [first, ...others].join(), '--as', first];
    await using waiting = start('setup', url, pending, '--dir', scratch.at('pending'), ...triad);
    await waiting.line('Waiting for');
  }
  {
    await using server = start('setup', url, site, '--dir', scratch.at('server'), '--as', first);
    await server.line('Ctrl-C stops it');
  }
  await service.stop('SIGKILL');

  const keys = { solo, web, site, pending };
  const customers: Record<string, object> = {};
  for (const name of Object.keys(keys)) customers[name] = JSON.parse(await clerk('customers', name, '--json'));
  const answers: SalesAnswers = { atMs: Date.now(), keys, replacedKey, releasedToken, shopToken, customers };
  // Servers never read their own logs, and a spare log segment has only zeros.
  const filter = (path: string): boolean => !/\.(?:log|tmp)$/.test(path);
  for (const name of ['office', 'desktop', 'desktop.store', 'server', 'vendor.key', 'vendor.pub'])
    await cp(scratch.at(name), join(directory, name), { recursive: true, filter });
  await writeFile(join(directory, 'answers.json'), `${JSON.stringify(answers, null, 2)}\n`);
  await packLogs(directory);
}
