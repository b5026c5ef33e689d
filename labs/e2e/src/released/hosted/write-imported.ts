import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { today } from '../releases.ts';
import { openDesktop } from '../sales.ts';
import { type ImportedAnswers, oldKeys, periodOf } from './hosted-sample.ts';
import { accessOf, personalKeyIn, post, roundsUntilSnapshot, type Site } from './writer-site.ts';

const customerFile = `Customer;Email;Key;Product;Seats;Until;Kind;Subscription
firm;;${oldKeys.firm};studio;1;2098-12-31;hosted;
Müller AG;it@mueller.example;${oldKeys.sub_old};studio;2;2090-12-31;desktops;sub_old
plant;;${oldKeys.plant};studio;5;permanent;servers;
`;

/** Imports a customer of each kind, and plays their history. A product of `firm` holds a seat until the disposal. */
export async function importCustomers(site: Site): Promise<AsyncDisposable & { readonly answers: ImportedAnswers }> {
  const { run, scratch, url, vendorKey } = site;
  await writeFile(scratch.at('customers.csv'), customerFile);
  await run(['office', 'import', scratch.at('customers.csv'), '--yes']);
  const shopToken = await run(['office', 'shop-token']);
  await resubscribe(site, shopToken);

  const { adminSecret } = JSON.parse(await run(['office', 'admin-secret', 'firm', '--json']));
  const variables = { LIC_ACTIVATION: url, SAMPLE_VENDOR_LICENSE_KEY: oldKeys.firm, LIC_ADMIN_TOKEN: adminSecret };
  const ask = (...args: readonly string[]): Promise<string> => run(args, variables);
  const add = async (...args: readonly string[]): Promise<string> => personalKeyIn(await ask('user', 'add', ...args));
  const early = {
    ann: await add('ann'),
    replaced: await add('ben'),
    ben: await add('ben', '--replace'),
    removed: await add('cleo'),
  };
  const portal = await add('portal', '--service', '--expires', '90d');
  await ask('user', 'require', 'on');

  const directory = scratch.at('personal');
  await mkdir(directory);
  const product = await openDesktop(today.library, { directory, url, vendorKey, user: 'mallory' });
  await product.activate(early.ann);
  await product.checkout('compare');
  // The snapshot has the changes above, and only the log has those below.
  for (let round = 0; round < roundsUntilSnapshot; round++) await (await product.checkout('view')).checkin();
  const keys = { ...early, nightly: await add('nightly', '--job', '--expires', '90d') };
  await ask('user', 'remove', 'cleo');
  const serviceKeys = [portal, await add('render-farm', '--service')];

  await run(['office', 'export', '--with-keys', '-o', scratch.at('export.csv')]);
  const answers: ImportedAnswers = {
    exported: await readFile(scratch.at('export.csv'), 'utf8'),
    shopToken,
    orders: JSON.parse(await run(['office', 'orders', '--json'])),
    firm: { adminSecret, access: await accessOf(site, oldKeys.firm) },
    keys,
    serviceKeys,
    users: JSON.parse(await ask('user', 'list', '--json')),
    usage: (await ask('report', 'export')).split('\n'),
    status: JSON.parse(await ask('status', '--json')),
  };
  return { answers, [Symbol.asyncDispose]: () => product.close() };
}

/** The subscriber activates a desktop, renews, and returns with a new subscription, whose next invoice is unusable. */
async function resubscribe(site: Site, shopToken: string): Promise<void> {
  const order = (body: object) => post(site, '/v1/orders', { ...body, at: new Date().toISOString() }, shopToken);
  await accessOf(site, oldKeys.sub_old);
  await order(periodOf('sub_old', 2091));
  await order({ type: 'deletion', customer: 'sub_old', reference: 'sub_old-deleted', buyer: 'cus_1' });
  await order(periodOf('sub_new', 2092));
  const report = { customer: 'sub_new', reference: 'in_2093', reason: 'The table of prices lacks its price.' };
  await post(site, '/v1/invoices/report', report, shopToken);
}
