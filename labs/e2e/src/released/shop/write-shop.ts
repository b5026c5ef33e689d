import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { keyIdOf } from '@lic/core';
import { freeBasePort } from '@lic/support/free-ports';
import { askHttp } from '@lic/support/http-client';
import { LicProcess } from '@lic/support/lic-process';
import { PostgresCluster } from '@lic/support/postgres';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { activationOf, vendor } from '../sales.ts';
import { dumpDatabase, type StoreKind } from '../stores.ts';
import { erasedSale, keyForm, plainOrders, postForm, type ShopAnswers } from './shop-sample.ts';
import { type PaidInvoice, StripeExample } from './stripe-example.ts';

const desktops = { subscription: 'sub_desktops', price: 'price_studio_desktop' } as const;
const seats = { subscription: 'sub_seats', price: 'price_studio_floating' } as const;
const settled = { subscription: 'sub_settled', price: 'price_studio_desktop' } as const;

/** Each subscription began ten days ago. An update to a smaller quantity is a reduction, which waits for a clerk. */
const invoices: readonly PaidInvoice[] = [
  { ...desktops, id: 'in_desktops_1', reason: 'subscription_create', quantity: 1, days: [-10, 20] },
  { ...desktops, id: 'in_desktops_2', reason: 'subscription_update', quantity: 2, days: [-5, 20] },
  { ...desktops, id: 'in_desktops_3', reason: 'subscription_cycle', quantity: 3, days: [20, 50] },
  { ...seats, id: 'in_seats_1', reason: 'subscription_create', quantity: 10, days: [-10, 20] },
  { ...seats, id: 'in_seats_2', reason: 'subscription_update', quantity: 8, days: [-1, 20] },
  { ...settled, id: 'in_settled_1', reason: 'subscription_create', quantity: 5, days: [-10, 20] },
  { ...settled, id: 'in_settled_2', reason: 'subscription_update', quantity: 1, days: [-1, 20] },
  { ...settled, id: 'in_settled_3', reason: 'subscription_cycle', quantity: 1, days: [20, 50] },
];

/** Writes an office with a shop and a staff into `directory`, as `samples/README.md` lists it. */
export async function writeShop(kind: StoreKind, directory: string): Promise<void> {
  await using scratch = await TemporaryDirectory.make();
  await using cluster = kind === 'postgres' ? await PostgresCluster.start() : undefined;
  const office = (await cluster?.createDatabase('office')) ?? scratch.at('office');
  const answers = await runOffice(office, scratch);

  await mkdir(directory, { recursive: true });
  for (const name of ['vendor.key', 'vendor.pub', 'office.secret']) await cp(scratch.at(name), join(directory, name));
  await writeFile(join(directory, 'answers.json'), `${JSON.stringify(answers, null, 2)}\n`);
  if (cluster === undefined) await cp(office, join(directory, 'office'), { recursive: true });
  else await dumpDatabase(cluster, 'office', join(directory, 'office.sql'));
}

/** Creates the office at the path or URL `office`, and plays its history. Its keys stay in `scratch`. */
async function runOffice(office: string, scratch: TemporaryDirectory): Promise<ShopAnswers> {
  const env = { LIC_OFFICE: office, LIC_OFFICE_SECRET: scratch.at('office.secret') };
  const clerk = async (...args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await runLic(args, env);
    if (code !== 0) throw new Error(`lic ${args.join(' ')}: ${stdout}${stderr}`);
    return stdout.trim();
  };
  await clerk('office', 'init', '--vendor', vendor);
  await clerk('keygen', '-o', scratch.path);
  const vendorKey = (await readFile(scratch.at('vendor.pub'), 'utf8')).trim();
  const replacedShopToken = await clerk('office', 'shop-token');
  const shopToken = await clerk('office', 'shop-token');
  const addMember = (member: string, role: string) => clerk('office', 'staff', 'add', member, '--role', role);
  const staffTokens = {
    viewer: await addMember('viewer-clerk', 'viewer'),
    sales: await addMember('sales-clerk', 'sales'),
    admin: await addMember('admin-clerk', 'admin'),
    removed: await addMember('removed-clerk', 'admin'),
  };
  await clerk('office', 'staff', 'remove', 'removed-clerk');

  const files = ['--office', office, '--secret', env.LIC_OFFICE_SECRET, '-k', scratch.at('vendor.key')];
  const listeners = ['--listen', '127.0.0.1:0', '--staff-listen', '127.0.0.1:0'];
  await using service = new LicProcess('office', 'serve', ...files, ...listeners, '--json');
  const { url, staffUrl }: { url: string; staffUrl: string } = JSON.parse(await service.line('"ready"'));
  const post = async (path: string, body: object, token?: string) => {
    const answer = await askHttp(url + path, { body, headers: { connection: 'close' }, ...(token && { token }) });
    if (answer.status !== 200) throw new Error(`${path}: ${JSON.stringify(answer.body)}`);
    return answer.body;
  };

  const stripe = await StripeExample.ofToday({ url, token: shopToken });
  for (const invoice of invoices) await stripe.pay(invoice);
  await stripe.refund('in_desktops_3');
  await stripe.refund('in_settled_3');
  for (const order of Object.values(plainOrders)) await post('/v1/orders', order, shopToken);
  for (const reference of ['in_settled_2', 'in_settled_3-refund']) {
    const access = { LIC_OFFICE: staffUrl, LIC_OFFICE_TOKEN: staffTokens.sales };
    const { code, stderr } = await runLic(['office', 'orders', 'sub_settled', '--accept', reference], access);
    if (code !== 0) throw new Error(`${reference} was not accepted: ${stderr}`);
  }

  const keys = {
    sub_desktops: await clerk('office', 'key', 'sub_desktops'),
    sub_seats: await clerk('office', 'key', 'sub_seats'),
    sub_settled: await clerk('office', 'key', 'sub_settled'),
    web: await clerk('office', 'key', 'web'),
  };
  const machine = await post('/v1/activate', activationOf(keys.sub_desktops, 'desk', keyIdOf(vendorKey)));
  await askForAnotherServer(['setup', url, keys.sub_seats], scratch);
  const { key: erasedKey } = await post('/v1/orders', erasedSale, shopToken);
  await post('/v1/activate', activationOf(erasedKey, 'laptop', keyIdOf(vendorKey)));
  await clerk('issue', erasedSale.customer, '--cancel', '--yes', '-k', scratch.at('vendor.key'));
  await clerk('office', 'erase', erasedSale.customer, '--yes');
  const cookies = {
    valid: await signIn(staffUrl, staffTokens.admin),
    ended: await signIn(staffUrl, staffTokens.admin),
  };
  await postForm(`${staffUrl}/sign-out`, {}, cookies.ended);
  await clerk('sell', keyForm.customer, '--product', 'studio=1', '--for', '2098-12-31', '--machines', '1');
  await postForm(`${staffUrl}/replace-key`, keyForm, cookies.valid);
  await service.stop('SIGKILL');

  const customers: Record<string, object> = {};
  for (const customer of Object.keys(keys))
    customers[customer] = JSON.parse(await clerk('customers', customer, '--json'));
  return {
    atMs: Date.now(),
    keys,
    machineToken: machine.token,
    shopToken,
    staffTokens,
    periods: stripe.periods,
    customers,
    orders: JSON.parse(await clerk('office', 'orders', '--json')),
    erased: { key: erasedKey },
    replacedShopToken,
    cookies,
  };
}

/** Resolves to the cookie of a new session on the staff's page. */
async function signIn(staffUrl: string, token: string): Promise<string> {
  return (await postForm(`${staffUrl}/sign-in`, { token })).getSetCookie()[0]?.split(';')[0] ?? '';
}

/** Sets a server up with the command `setup`, and then lets a second machine ask to replace it. */
async function askForAnotherServer(setup: readonly string[], scratch: TemporaryDirectory): Promise<void> {
  const port = await freeBasePort();
  const first = `127.0.0.1:${port}`;
  {
    await using server = new LicProcess(...setup, '--dir', scratch.at('first'), '--as', first);
    await server.line('Ctrl-C stops it');
  }
  const replacing = ['--dir', scratch.at('second'), '--as', `127.0.0.1:${port + 10}`, '--replaces', first];
  await using successor = new LicProcess(...setup, ...replacing);
  await successor.line('You can interrupt');
}
