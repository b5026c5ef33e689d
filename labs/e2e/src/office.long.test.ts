import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { lic } from '@lic/command/src/testing/lic.ts';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { Office } from '@lic/vendor';
import { expect, it, onTestFinished, vi } from 'vitest';

/** An office whose customer `acme` has 25 seats on three servers. */
async function officeIn(directory: TemporaryDirectory) {
  const office = ['--office', directory.path];
  await lic('office', 'init', '--vendor', 'vendor', ...office);
  await lic('keygen', '-o', directory.path);
  const requests = ['a', 'b', 'c'].map((name) => directory.at(`${name}.json`));
  for (const [at, file] of requests.entries())
    await lic('request', '--identity', `${file}.d`, '--address', `tls://lic${at}:7411`, '-o', file);
  const issue = ['issue', 'acme', ...office, '-k', directory.at('vendor.key')];
  const first = await lic(...issue, '--request', ...requests, '--product', 'studio=25', 'render=1', '--for', '1y');
  expect(first.code, first.stderr).toBe(0);
  return { office, issue };
}

it('processes that issue simultaneously lose no order, also after one was killed while it held the lock', async () => {
  await using directory = await TemporaryDirectory.make();
  const { issue } = await officeIn(directory);
  const withSigner = (command: string) => [...issue, '-k', directory.at('vendor.pub'), '--signer', command];
  // The shell's parent is the `lic` that this test has started.
  expect((await runLic([...withSigner('kill -KILL $PPID'), '--add', 'studio=100'])).code).not.toBe(0);

  const script = directory.at('signer.cjs');
  const key = JSON.stringify(directory.at('vendor.key'));
  writeFileSync(
    script,
    `const { readFileSync } = require('fs');
     process.stdout.write(require('crypto').sign(null, readFileSync(0), readFileSync(${key})));`,
  );
  const commands = [issue, issue, issue, withSigner(`"${process.execPath}" "${script}"`)];
  const outcomes = await Promise.all(commands.map((command, at) => runLic([...command, '--add', `studio=${2 ** at}`])));
  expect(outcomes.map(({ code, stderr }) => [code, stderr])).toEqual(commands.map(() => [0, '']));
  expect(await new Office(directory.path).customers()).toMatchObject([
    { file: 'licenses/acme/acme-0005.lic', products: [{ quantity: 40 }, { quantity: 1 }] },
  ]);
}, 120_000);

it('issues with a key that has a passphrase, and records nothing with a wrong one', async () => {
  await using directory = await TemporaryDirectory.make();
  const { issue } = await officeIn(directory);
  onTestFinished(() => void vi.unstubAllEnvs());
  const withPassphrase = (passphrase: string, ...args: string[]) => {
    vi.stubEnv('LIC_KEY_PASSPHRASE', passphrase);
    return lic(...args);
  };
  await withPassphrase('correct horse', 'keygen', '-o', directory.at('new'), '--passphrase');
  const rekey = [...issue, '--rekey', '-k', directory.at('new/vendor.key')];
  expect((await withPassphrase('wrong', ...rekey)).stderr).toContain('KEY_PASSPHRASE');
  expect((await withPassphrase('correct horse', ...rekey)).stdout).toContain('acme-0002.lic');
}, 120_000);

it('lic migrates and lists 10 000 customers with three files each', async () => {
  await using directory = await TemporaryDirectory.make();
  const { office, issue } = await officeIn(directory);
  await lic(...issue, '--add', 'compare=5');
  await lic(...issue, '--renew', '1y', '--product', 'studio=20');
  const own = readFileSync(directory.at('journals/82/acme.jsonl'), 'utf8');
  const others = Array.from({ length: 9999 }, (_, at) => own.replaceAll('acme', `customer-${at}`));
  appendFileSync(directory.at('journal.jsonl'), others.join(''));
  expect(await lic('office', 'migrate', ...office)).toMatchObject({ code: 0 });
  for (const format of [[], ['--csv'], ['--json']]) {
    const startMs = performance.now();
    const { stdout } = await lic('customers', ...office, ...format);
    process.stdout.write(`lic customers ${format.join('')}: ${Math.round(performance.now() - startMs)} ms\n`);
    expect(stdout.match(/active/g)).toHaveLength(10_000);
  }
}, 600_000);
