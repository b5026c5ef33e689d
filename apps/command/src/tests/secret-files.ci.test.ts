import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import type { CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import { bareSchema, keysOf } from '@lic/common/src/config/config-issues.ts';
import { configSchema } from '@lic/common/src/config/config-keys.ts';
import { makeCertificate } from '@lic/common/src/keys/certificate.ts';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import * as z from 'zod';
import { buildProgram } from '../program.ts';
import { lic, type Printed } from '../testing/lic.ts';

const hex = '0123456789abcdef'.repeat(4);
const pem = String(generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }));
const generated = [hex, `lic-hosting-1-${hex}`, `"lic-admin-${hex}"\n`, pem];
const secrets = [...generated, `${'Ab3_xyzXYZ012-'.repeat(3)}Q`, 'OpenSesame/Please12!', btoa(pem).repeat(4)];

/** Every command gets this address, so that none reaches for a default one. */
const nobody = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
await once(nobody, 'listening');
const address = `127.0.0.1:${(nobody.address() as AddressInfo).port}`;
afterAll(() => void nobody.close());
afterEach(() => void vi.unstubAllEnvs());

let licenseKey = '';

beforeAll(async () => {
  const directory = await TemporaryDirectory.make();
  const before = process.cwd();
  process.chdir(directory.path);
  await lic('office', 'init', '--vendor', 'vendor');
  await lic('keygen', '-o', '.');
  const { key } = JSON.parse((await lic('identity', '--json')).stdout);
  const servers = [{ rank: 1, name: 'only', address: `tls://${address}`, key }];
  const features = [{ name: 'cad', version: '1', count: 1 }];
  writeFileSync('terms', JSON.stringify({ vendor: 'vendor', licensee: 'Acme', servers, features }));
  licenseKey = JSON.parse((await lic('sell', 'acme', '--product', 'studio=1', '--for', '6m', '--json')).stdout).key;
  await lic('issue', 'trial', '--trial', '30d', '--product', 'studio=1', '-k', 'vendor.key', '-o', 'sample');
  await lic('request', '--identity', '.', '--address', `tls://${address}`);
  await lic(...'issue site --request request.json --product studio=1 --for 1y -k vendor.key --yes'.split(' '));
  // A new edition gives `lic office update` something to sign.
  writeFileSync('catalog.yaml', readFileSync('catalog.yaml', 'utf8').replaceAll(/(?<=version: ["'])/g, '9'));
  writeFileSync('customers.csv', 'customer,key,product,seats,until,kind\nold,,studio,1,permanent,servers');
  writeFileSync('cert.pem', (await makeCertificate(['localhost'], Date.now())).cert);
  return async () => {
    process.chdir(before);
    await directory[Symbol.asyncDispose]();
  };
});

function expectRefusal({ code, stdout, stderr }: Printed, secret: string): void {
  for (const part of secret.match(/[\w+]{8,}/g) ?? []) expect(stdout + stderr).not.toContain(part);
  expect(stdout + stderr).toMatch(/not shown|not the secret's value|not the key itself|may be secret/);
  expect(code).not.toBe(0);
}

function takesSecretsFile({ flags, description }: Option): boolean {
  const isRead = flags.endsWith('<file>') && !flags.includes('--out');
  return isRead && /secret|token|password|private key|--identity/.test(`${flags} ${description}`);
}

function commandsBelow(parent: CommandUnknownOpts, prefix = ''): { name: string; command: CommandUnknownOpts }[] {
  return parent.commands.flatMap((command) => {
    const name = `${prefix}${command.name()}`;
    return [{ name, command }, ...commandsBelow(command, `${name} `)];
  });
}

const options = commandsBelow(buildProgram(() => {})).flatMap(({ name, command }) =>
  command.options.filter(takesSecretsFile).map((option) => ({ name, command, option, flag: option.long })),
);

/** What a command needs to get as far as reading its secret, if the word "sample" for each argument does not do. */
const needs = (): Record<string, string> => ({
  'hosting serve': `--office-url http://${address} --secret sample --data seats`,
  'office serve': '-k vendor.key',
  'office serve --sign-in-client-secret-file': `-k vendor.key --staff-listen ${address} --staff-url https://${address} --sign-in-issuer https://${address} --sign-in-client-id lic --sign-in-role admin=a`,
  'office update': 'studio --yes --despite-warnings',
  'office file': 'acme desktop -o new.lic',
  'office import': 'customers.csv',
  'office export': '-o export.csv',
  sign: 'terms -o new.lic',
  sell: 'new --product studio=1 --for 1y',
  issue: 'new --trial 30d --product studio=1 --yes',
  statement: '--month 2020-01',
  return: 'b1',
  remove: '--user ann',
  'user add': 'ann',
  'user remove': 'ann',
  login: `--activation http://${address}`,
  setup: `http://${address} ${licenseKey} --dir server --call-off`,
  lmstat: `-c ${address}`,
});

function argumentsOf({ name, command, flag }: (typeof options)[number]): string[] {
  const samples = [
    ...command.registeredArguments
      .filter(({ required }) => required)
      .map(({ argChoices }) => argChoices?.[0] ?? 'sample'),
    ...command.options
      .filter(({ mandatory }) => mandatory)
      .map(({ long, argChoices }) => `${long}=${argChoices?.[0] ?? 'sample'}`),
  ];
  const own = needs()[`${name} ${flag}`] ?? needs()[name];
  return [...name.split(' '), ...(own?.split(' ') ?? samples)];
}

it.each(options)('lic $name refuses a secret as $flag, without showing it', async (entry) => {
  const { flag, option } = entry;
  vi.stubEnv('LIC_SERVERS', address);
  // The office creates its secret's file under any name that may be one.
  for (const secret of option.envVar === 'LIC_OFFICE_SECRET' ? generated : secrets) {
    expectRefusal(await lic(...argumentsOf(entry), `${flag}=${secret}`), secret);
    if (option.envVar === undefined) continue;
    vi.stubEnv(option.envVar, secret);
    expectRefusal(await lic(...argumentsOf(entry)), secret);
  }
});

const etcd = { kind: 'etcd', endpoints: [`https://${address}`] };
const webhook = { url: `https://${address}` };
const email = { server: `smtps://${address}`, from: 'a@example.com', to: ['b@example.com'], username: 'lic' };
const signIn = { issuer: `https://${address}`, clientId: 'lic', roles: { admin: ['owners'] } };

const sections: Record<string, (value: unknown) => object> = {
  identity: (identity) => ({ identity }),
  'tls.key': (key) => ({ tls: { cert: 'cert.pem', key } }),
  'consensus.tls.key': (key) => ({ consensus: { ...etcd, tls: { cert: 'cert.pem', key } } }),
  'consensus.passwordFile': (passwordFile) => ({ consensus: { ...etcd, username: 'lic', passwordFile } }),
  'alerts.webhooks.urlFile': (urlFile) => ({ alerts: { webhooks: [{ urlFile }] } }),
  'alerts.webhooks.tokenFile': (tokenFile) => ({ alerts: { webhooks: [{ ...webhook, tokenFile }] } }),
  'alerts.webhooks.routingKeyFile': (routingKeyFile) => ({
    alerts: { webhooks: [{ ...webhook, format: 'pagerduty', routingKeyFile }] },
  }),
  'alerts.email.passwordFile': (passwordFile) => ({ alerts: { email: { ...email, passwordFile } } }),
  'directory.passwordFile': (passwordFile) => ({
    directory: { url: `ldaps://${address}`, base: 'dc=a', bindDn: 'cn=lic', passwordFile },
  }),
  'signIn.clientSecretFile': (clientSecretFile) => ({ signIn: { ...signIn, clientSecretFile } }),
};

function keysBelow(schema: z.ZodType, prefix = ''): string[] {
  const bare = bareSchema(schema);
  if (bare instanceof z.ZodArray) return keysBelow(bare.element as z.ZodType, prefix);
  return Object.entries(keysOf(bare)).flatMap(([key, inner]) => [
    prefix + key,
    ...keysBelow(inner, `${prefix}${key}.`),
  ]);
}

it.each(keysBelow(configSchema()).filter((key) => /File$|\.key$|^identity$/.test(key)))(
  'a server refuses a secret as %s, without showing it',
  async (key) => {
    expect(sections).toHaveProperty([key]);
    const config = {
      license: 'none',
      vendorKey: 'vendor.pub',
      identity: 'identity.key',
      data: 'data',
      listen: ['tcp://127.0.0.1:0'],
    };
    for (const secret of [...secrets, 8_675_309_123]) {
      writeFileSync('server.yaml', JSON.stringify({ ...config, ...sections[key]?.(secret) }));
      expectRefusal(await lic('serve', '-c', 'server.yaml'), String(secret));
      if (secret === pem) expectRefusal(await lic('serve', '-c', 'server.yaml', '--check'), secret);
    }
  },
);

it('a server does not quote a secret that has broken the syntax of its configuration', async () => {
  writeFileSync('server.yaml', 'directory:\n  passwordFile: @sesame\n');
  expect(await lic('serve', '-c', 'server.yaml')).toMatchObject({
    code: 2,
    stderr: expect.not.stringContaining('sesame'),
  });
});

it("Slurm's loop refuses a secret as tokenFile, without showing it", async () => {
  const acme = { servers: [`tls://${address}`], vendorKey: 'vendor.pub', tokenFile: 'OpenSesame' };
  writeFileSync('slurm.yaml', JSON.stringify({ directory: 'jobs', vendors: { acme } }));
  // The loop takes over the output of its process.
  expectRefusal(await runLic(['slurm', 'loop', '-c', 'slurm.yaml']), acme.tokenFile);
});

it('a database refuses a secret as sslkey or PGSSLKEY, without showing it', async () => {
  const url = `postgres://${address}/lic?sslcert=cert.pem`;
  for (const secret of secrets) {
    expectRefusal(await lic('customers', '--office', `${url}&sslkey=${encodeURIComponent(secret)}`), secret);
    vi.stubEnv('PGSSLKEY', secret);
    expectRefusal(await lic('hosting', 'time', '--data', url), secret);
  }
});
