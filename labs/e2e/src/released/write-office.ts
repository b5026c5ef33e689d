import { appendFile, cp, readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { parseLicense } from '@lic/core';
import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';

/** Writes a vendor's office with each kind of journal entry into `directory`, as `samples/README.md` lists it. */
export async function writeOffice(directory: string): Promise<void> {
  await using triad = await TriadUnderTest.start([{ name: 'compare', version: '12.0', count: 1 }], [], 'tls');
  const at = (name: string): string => join(triad.directory, name);
  const run = async (args: readonly string[], expectedCode = 0): Promise<string> => {
    const { code, stdout, stderr } = await runLic(args, { LIC_OFFICE: at('office') });
    if (code !== expectedCode) throw new Error(`lic ${args.join(' ')}: ${stdout}${stderr}`);
    return stdout;
  };
  const site = ['--dir', triad.triadPath];
  const key = at('triad/vendor/vendor.key');
  const issue = (...args: readonly string[]) =>
    run(['issue', 'test', '-k', key, '-o', at('new.lic'), '--yes', ...args]);
  const { id, vendor, licensee } = parseLicense(await readFile(at('triad/license.json'), 'utf8'));

  await run(['office', 'init', '--vendor', vendor]);
  await run(['request', '-o', at('request.json'), ...site]);
  const customer = ['--request', at('request.json'), '--licensee', licensee, '--supersedes', id, '--no-bind-hosts'];
  await issue(...customer, '--product', 'studio=25', '--for', '2098-12-31', '--reference', 'order-1');
  await issue('--add', 'render=1');
  await issue('--renew', '1y');
  await run(['reload', at('new.lic'), ...site]);
  const month = (await triad.status()).licenseTime?.slice(0, 7) ?? '';
  // Both commands report that the month is not over.
  await run(['statement', '--month', month, '-o', at('statement.json'), ...site], 1);
  await run(['statement', 'check', at('statement.json')], 1);
  await run(['request', '--identity', at('spare'), '--address', 'tls://spare.example:7411', '-o', at('spare.json')]);
  await issue('--rehost', at('spare.json'), '--replaces', 'secondary-2');
  await run(['office', 'revoke', 'test', '--license', 'test-0001', '--reason', 'leaked', '--yes']);

  const sell = (name: string, ...args: readonly string[]) =>
    run(['issue', name, '-k', key, '-o', at(`${name}.lic`), '--yes', ...args]);
  await run(['request', '--identity', at('own'), '--address', 'tls://own.example:7411', '-o', at('own.json')]);
  const permanent = ['--product', 'studio=10', '--for', 'permanent', '--maintenance', '2098-12-31'];
  await sell('maintained', '--request', at('own.json'), '--no-bind-hosts', ...permanent);
  await sell('maintained', '--add', 'studio=50', '--reference', 'wrong-order');
  await sell('maintained', '--undo', 'wrong-order');
  await sell('maintained', '--reduce', 'studio=3');
  // A second clone issues to the same customer, and git joins both journals.
  await cp(at('office'), at('clone'), { recursive: true });
  const files = await readdir(at('office'), { recursive: true });
  const journal = files.find((file) => basename(file) === 'maintained.jsonl') ?? 'journal.jsonl';
  const common = await readFile(at(`office/${journal}`), 'utf8');
  await sell('maintained', '--add', 'studio=1', '--reference', 'first-clerk');
  await sell('maintained', '--add', 'studio=2', '--reference', 'second-clerk', '--office', at('clone'));
  const ofClone = await readFile(at(`clone/${journal}`), 'utf8');
  await appendFile(at(`office/${journal}`), ofClone.slice(common.length));
  await cp(at('clone/licenses'), at('office/licenses'), { recursive: true, force: false });
  await sell('maintained', '--merge');
  const { hostId } = JSON.parse(await run(['identity', '-o', at('own'), '--json'])) as { readonly hostId: string };
  await sell('single', '--product', 'studio=1', '--for', '2098-12-31', '--host-id', hostId);
  await sell('trial', '--product', 'studio=1', '--trial', '30d');

  await cp(at('office'), directory, { recursive: true });
  await cp(key, join(directory, 'vendor.key'));
  await writeFile(join(directory, 'vendor.pub'), triad.vendorKey);
  await writeFile(join(directory, 'customers.json'), await run(['customers', '--json']));
}
