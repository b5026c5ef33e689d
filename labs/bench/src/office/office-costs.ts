import { cpSync, writeFileSync } from 'node:fs';
import { execFileAsync } from '@lic/support/children';
import { lic } from '@lic/support/lic-process';
import { spread } from '@lic/support/quantiles';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { type Report, shownNumber } from '../report/report.ts';
import { copyCustomer } from './generated-office.ts';

/** The sizes of the part `office`. */
export interface OfficePlan {
  readonly customers: number;
  readonly rounds: number;
}

const smallCustomers = 50;
const ordersPerCustomer = 10;
const customer = 'original';

/** Prints a process's costs as it exits. `maxRSS` would include the memory of its parent. */
const probe = `process.on('exit', () => {
  const { readFileSync, writeSync } = require('node:fs');
  const { user, system } = process.cpuUsage();
  const kibibytes = /VmHWM:\\s*(\\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))[1];
  writeSync(2, '\\n' + JSON.stringify({ ms: (user + system) / 1e3, MB: (kibibytes * 1024) / 1e6 }));
});`;

const quantities = [
  ['CPU time', 'ms'],
  ['memory', 'MB'],
] as const;

type Cost = Readonly<Record<'ms' | 'MB', number>>;
/** Runs `lic` with arguments that are separated by spaces. */
type Run = (command: string, office?: 'small' | 'large') => Promise<Cost & { readonly stdout: string }>;

/** Measures the CPU time and peak memory of `lic` in a large office, beside those in a small one. */
export async function measureOffice({ customers, rounds }: OfficePlan, report: Report): Promise<void> {
  await using directory = await TemporaryDirectory.make();
  writeFileSync(directory.at('probe.cjs'), probe);
  const run: Run = async (command, office = 'small') => {
    const options = {
      cwd: directory.path,
      env: { ...process.env, LIC_OFFICE: office },
      maxBuffer: Infinity,
      timeout: 900_000,
    };
    const args = ['--require', './probe.cjs', lic, ...command.split(' ')];
    const { stdout, stderr } = await execFileAsync(process.execPath, args, options);
    return { stdout, ...(JSON.parse(stderr.slice(stderr.lastIndexOf('\n'))) as Cost) };
  };
  const add = (what: string, costs: readonly Cost[]): void => {
    for (const [quantity, unit] of quantities)
      report.add({ of: 'office', what: `${what}: ${quantity}`, unit, ...spread(costs.map((cost) => cost[unit])) });
  };
  const firstOrder = await createOffice(run);
  cpSync(directory.at('small'), directory.at('large'), { recursive: true });
  copyCustomer(directory.at('small'), customer, smallCustomers - 1);
  copyCustomer(directory.at('large'), customer, customers - 1);
  const size = `${shownNumber(customers)} customers`;

  for (const command of ['customers', 'customers --json']) {
    const listing = await run(command, 'large');
    if (listing.stdout.match(/\bactive\b/g)?.length !== customers) throw new Error(`lic ${command} lacks customers`);
    const what = `lic ${command}, ${size}`;
    report.add({ of: 'office', what: `${what}: CPU time`, unit: 'ms', ...spread([listing.ms]) });
    report.compare({ what: `${what}: memory`, unit: 'MB' }, spread([listing.MB]), { atMost: 300 });
  }
  await run(`issue new ${firstOrder} --dry-run`);
  add(`building the index, ${size}`, [await run(`issue new ${firstOrder} --dry-run`, 'large')]);

  const commands: Readonly<Record<string, (round: number) => string>> = {
    'a look-up': () => `customers ${customer}`,
    'an add-on': (round) => addOn(ordersPerCustomer + round),
    'a first order': (round) => `issue new-${round} ${firstOrder} --yes`,
  };
  for (const [what, command] of Object.entries(commands)) {
    const pairs: { small: Cost; large: Cost }[] = [];
    for (let round = 0; round < rounds; round++)
      pairs.push({ small: await run(command(round)), large: await run(command(round), 'large') });
    add(
      `${what}, ${size}`,
      pairs.map(({ large }) => large),
    );
    for (const [quantity, unit] of quantities) {
      const ratios = spread(pairs.map(({ small, large }) => large[unit] / small[unit]));
      report.compare({ what: `${what}, ${size} ÷ ${smallCustomers}: ${quantity}` }, ratios, { atMost: 1.5 });
    }
  }
}

function addOn(number: number): string {
  return `issue ${customer} --add studio=1 --reference PO-${number} -k vendor.key`;
}

/** Creates the small office with one customer of a triad, and returns the options of that customer's first order. */
async function createOffice(run: Run): Promise<string> {
  await run('keygen -o .');
  await run('office init --vendor acme');
  for (const name of ['a', 'b', 'c'])
    await run(`request --identity ${name} --address tls://${name}.example.com:7411 -o ${name}.json`);
  const firstOrder = '--request a.json b.json c.json --no-bind-hosts --product studio=25 --for 1y -k vendor.key';
  await run(`issue ${customer} ${firstOrder}`);
  for (let number = 1; number < ordersPerCustomer; number++) await run(addOn(number));
  return firstOrder;
}
