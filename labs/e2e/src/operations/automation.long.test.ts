// The script of docs/run/automation.md, run twice against three real servers.
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { freeBasePort } from '@lic/support/free-ports';
import { LicProcess, licCommand } from '@lic/support/lic-process';
import { sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { block } from './page.ts';

const names = ['lic1', 'lic2', 'lic3'];

/** A shell in a directory, in which `lic` is the command under test. */
class Shell {
  readonly #directory: string;
  readonly #profile: string;

  constructor(directory: string, variables = '') {
    this.#directory = directory;
    this.#profile = `lic() { '${licCommand.join("' '")}' "$@"; }\n${variables}\n`;
  }

  type(script: string): Promise<string> {
    return sh(this.#profile + script, this.#directory);
  }

  run(name: string): Promise<string> {
    return this.type(block(name));
  }
}

const changesIn = (output: string): unknown[] =>
  output.match(/(?<="changed":)\w+/g)?.map((one) => one === 'true') ?? [];

/** Signs `acme.lic` and an add-on for servers on loopback, and returns their addresses. */
async function license(directory: TemporaryDirectory): Promise<string[]> {
  const vendor = new Shell(directory.path);
  const port = await freeBasePort();
  const servers = [];
  for (const [at, name] of names.entries()) {
    const { key } = JSON.parse(await vendor.type(`lic identity -o ${name} --json`)) as { key: string };
    servers.push({ rank: at + 1, name, key, address: `tls://127.0.0.1:${port + 10 * at}` });
  }
  await mkdir(directory.at('licenses'));
  await vendor.type('lic keygen -o .');
  for (const name of ['compare', 'merge']) {
    const terms = { vendor: 'acme', licensee: 'Example Ltd', servers, features: [{ name, version: '1', count: 5 }] };
    await writeFile(directory.at('terms.json'), JSON.stringify(terms));
    await vendor.type(`lic sign terms.json -k vendor.key -o licenses/${name}.lic`);
  }
  for (const name of names) {
    await cp(directory.at('licenses', 'compare.lic'), directory.at(name, 'acme.lic'));
    await cp(directory.at('vendor.pub'), directory.at(name, 'vendor.pub'));
  }
  return servers.map(({ address }) => address);
}

it('the second run of a deployment script changes no file, and leaves no entry in the audit log', async () => {
  await using directory = await TemporaryDirectory.make();
  const addresses = await license(directory);
  const servers = names.map((name) => new Shell(directory.at(name)));
  const admin = new Shell(
    directory.path,
    `export LIC_SERVERS=${addresses.join()} LIC_VENDOR_KEY=vendor.pub LIC_ADMIN_TOKEN=$(cat lic1/data/admin.token)`,
  );
  for (const server of servers) expect(changesIn(await server.run('script-server'))).toEqual([false, true]);
  const serve = (name: string) => new LicProcess('serve', '-c', directory.at(name, 'lic.yaml'), '--new', '--json');
  await using first = serve('lic1');
  await using second = serve('lic2');
  await using third = serve('lic3');
  for (const server of [first, second, third]) await server.line('"ready"');
  await until('a triad in sync', async () => (await admin.type('lic status || true')).includes('In sync'));

  await writeFile(
    directory.at('policy.yaml'),
    'policy: 1\nfeatures: { compare: { max: [{ user: "*", count: 2 }] } }\n',
  );
  await admin.run('script-secret');
  await expect(admin.run('script-drift')).rejects.toThrow('differs from the active policy');
  expect(changesIn(await admin.run('script-site'))).toEqual([true, true, true, true]);
  for (const name of names)
    await until('the add-on in the license file', async () =>
      (await readFile(directory.at(name, 'license.lic'), 'utf8')).includes('merge'),
    );

  const state = 'cat *.secret lic?/{lic.yaml,license.lic,identity.key}; lic report export | grep \'"kind":"act"\'';
  const before = await admin.type(state);
  for (const server of servers) expect(changesIn(await server.run('script-server'))).toEqual([false, false]);
  expect(changesIn(await admin.run('script-site'))).toEqual([false, false, false, false]);
  await admin.run('script-drift');
  expect(await admin.type(state)).toBe(before);
  expect(await admin.type('lic admin list --token-file deploy.secret')).toContain('monitoring');
});
