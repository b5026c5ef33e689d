// @module-tag long
// The command and the clients on a platform that lacks an algorithm, as RHEL lacks Ed25519 in FIPS mode.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ed25519Scheme, rsaPssScheme, signLicense } from '@lic/core';
import { builtOnce } from '@lic/support/built-once';
import { cSources, missingForC } from '@lic/support/c-build';
import { buildJavaProgram, missingForJava } from '@lic/support/java-build';
import { products } from '@lic/support/products';
import { inRepository } from '@lic/support/repository';
import { runLic } from '@lic/support/run-lic';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { withoutAlgorithm } from './without-algorithm.ts';

/** The same as product.c. */
const nodeProduct = `
  import { hostname } from 'node:os';
  import { openBorrow } from '@lic/client';
  import { createClient, fileBorrowStore } from '@lic/client/node';
  import { tls } from '@lic/transport-tcp';
  const [action, vendorKey, file, trial] = process.argv.slice(1);
  const store = fileBorrowStore(file);
  const client = createClient({ vendor: 'acme', vendorKey, trial, transports: [tls()] });
  const actions = {
    checkout: () => client.checkout('cad'),
    borrow: () => client.borrow('cad', { for: 3_600_000, store }),
    open: async () => (await openBorrow({ vendorKey, store, host: hostname() })).close(),
    return: () => client.returnBorrow(store),
  };
  console.log(await actions[action]().then(() => 'ok', ({ code, message }) => code + ' ' + message));
  await client.close();`;

async function productWithSystemOpenssl(): Promise<readonly string[]> {
  const source = 'labs/e2e/src/fips/product.c';
  const directory = await builtOnce('c-system-openssl', ['clients/c', source], async (out) => {
    const options = ['-DLIC_BUNDLE_OPENSSL=OFF', '-DCMAKE_COMPILE_WARNING_AS_ERROR=ON'];
    await outputOf(['cmake', '-G', 'Ninja', '-S', cSources, '-B', out, ...options]);
    await outputOf(['nice', 'cmake', '--build', out, '--parallel', '2']);
    const link = [`-I${cSources}/include`, `-L${out}`, `-Wl,-rpath,${out}`, '-llic'];
    await outputOf(['cc', '-Wall', '-Wextra', '-Werror', inRepository(source), ...link, '-o', join(out, 'product')]);
  });
  return [join(directory, 'product')];
}

const clients = [
  {
    language: 'JavaScript',
    missing: '',
    command: async () => [process.execPath, '--input-type=module', '-e', nodeProduct],
    advice: 'nodejs.org',
  },
  { language: 'C', missing: '', command: productWithSystemOpenssl, advice: 'released C library' },
  {
    language: 'Java',
    missing: missingForJava(),
    command: () => buildJavaProgram('labs/e2e/src/fips/Product.java'),
    advice: 'SunEC',
  },
];

const cad = { name: 'cad', version: '1.0', count: 9 };

function trialBy(privateKeyPem: string): Promise<string> {
  const terms = { vendor: 'acme', licensee: 'Ann', servers: [], features: [cad] };
  return signLicense({ terms, id: 'TRIAL', issuedAt: '2020-01-01T00:00:00Z', privateKeyPem });
}

const missing = missingForC();

describe.skipIf(missing !== '')(`without an algorithm${missing && ` (${missing})`}`, { timeout: 300_000 }, () => {
  // The vendor's key is RSA, so that licenses are valid and the clients get as far as the servers' signatures.
  let triad: TriadUnderTest;
  let noEd25519: Record<string, string>;
  const inTriad = (...names: readonly string[]) => join(triad.triadPath, ...names);

  beforeAll(async () => {
    noEd25519 = { ...(await withoutAlgorithm('ED25519')), HIDDEN_SERVICES: 'Ed25519' };
    const features = [{ ...cad, borrow: { longestSeconds: 7200, countMax: 9 } }];
    triad = await TriadUnderTest.startServers({ features, scheme: 'tls', vendorScheme: rsaPssScheme });
    await triad.healthyLeader();
  }, 200_000);
  afterAll(() => triad?.[Symbol.asyncDispose]());

  /** Runs a program with its own home directory, and the triad as the site's servers. */
  function runIn(home: TemporaryDirectory, env: Record<string, string>, command: readonly string[]): Promise<string> {
    const site = { HOME: home.path, XDG_CONFIG_HOME: home.at('config'), XDG_STATE_HOME: home.at('state') };
    const variables = Object.entries({ ...site, LIC_SERVERS: triad.addresses('tls').join(','), ...env });
    return outputOf(['env', ...variables.map((pair) => pair.join('=')), ...command], inRepository('apps/server'));
  }

  describe.for(clients)('the $language client', ({ missing: lacking, command, advice }) => {
    const unsupported = new RegExp(`^CRYPTO_UNSUPPORTED .*Ed25519.*${advice}`);

    it('names the cause for servers and a trial, and starts no trial', async ({ skip }) => {
      skip(lacking !== '', lacking);
      await using home = await TemporaryDirectory.make();
      const checkout = [...(await command()), 'checkout'];
      const rsaTrial = await trialBy(readFileSync(inTriad('vendor/vendor.key'), 'utf8'));
      const withRsa = [...checkout, triad.vendorKey, 'unused', rsaTrial];
      const vendor = await ed25519Scheme.generate();
      const withEd25519 = [...checkout, vendor.publicKey, 'unused', await trialBy(vendor.privateKeyPem)];
      const alone = { ...noEd25519, LIC_SERVERS: '' };

      expect(await runIn(home, noEd25519, withRsa)).toMatch(unsupported);
      expect(await runIn(home, alone, withEd25519)).toMatch(unsupported);
      expect(readdirSync(home.path)).toEqual([]);

      const changed = withRsa.with(-1, rsaTrial.replace('Ann', 'Bob'));
      expect(await runIn(home, alone, changed)).toMatch(/^LICENSE_SIGNATURE/);
      expect(await runIn(home, alone, withRsa)).toBe('ok\n');
      // A trial that has begun doesn't replace the vendor's servers either.
      expect(await runIn(home, noEd25519, withRsa)).toMatch(unsupported);
    });

    it('keeps a borrow that it cannot verify', async ({ skip }) => {
      skip(lacking !== '', lacking);
      await using home = await TemporaryDirectory.make();
      const product = await command();
      const file = home.at('borrow');
      const run = (action: string, env = {}) => runIn(home, env, [...product, action, triad.vendorKey, file]);
      expect(await run('borrow')).toBe('ok\n');
      const stored = readFileSync(file, 'utf8');

      // In Java, this leaves Ed25519 keys readable.
      const env = { ...noEd25519, HIDDEN_SERVICES: 'Signature.Ed25519' };
      for (const action of ['open', 'borrow', 'return']) expect(await run(action, env), action).toMatch(unsupported);

      expect(readFileSync(file, 'utf8')).toBe(stored);
      expect(await run('return')).toBe('ok\n');
    });
  });

  it('Python gets a seat, because it implements Ed25519 itself', async ({ skip }) => {
    const python = products.find(({ language }) => language === 'Python')!;
    skip(python.missing() !== '', python.missing());
    await using home = await TemporaryDirectory.make();
    // Python loads OpenSSL privately, where the provider would not find it.
    const env = { ...noEd25519, LD_PRELOAD: 'libcrypto.so.3', LIC_VENDOR_KEY: triad.vendorKey };
    expect(await runIn(home, env, [...(await python.command()), 'cad'])).toMatch(/^granted/);
  });

  async function expectUnsupported(args: readonly string[], env: NodeJS.ProcessEnv, alg: string): Promise<void> {
    const { code, stdout, stderr } = await runLic(args, env);
    const output = stdout + stderr;
    expect(output, args.join(' ')).toMatch(new RegExp(`${alg}.*lic\\s+executable`, 's'));
    expect(output).not.toMatch(/Not valid|was changed|not trusted|not usable|starts with the license/);
    expect(code).not.toBe(0);
  }

  it('the command names the cause, and writes no key', async () => {
    await using home = await TemporaryDirectory.make();
    const vendor = await ed25519Scheme.generate();
    writeFileSync(home.at('trial.lic'), await trialBy(vendor.privateKeyPem));
    mkdirSync(home.at('keys'));
    const identity = readFileSync(inTriad('primary/identity.key'), 'utf8');
    // The running server has locked its own data directory.
    const config = inTriad('primary/second.yaml');
    const keys = JSON.parse(readFileSync(triad.servers[0]!.config, 'utf8')) as object;
    writeFileSync(config, JSON.stringify({ ...keys, data: home.at('data') }));

    for (const args of [
      ['inspect', home.at('trial.lic'), '--key', vendor.publicKey],
      ['keygen', '--out', home.at('keys')],
      ['identity', '--out', home.at('keys')],
      ['identity', '--out', inTriad('primary')],
      ['serve', '-c', config],
      ['serve', '--check', '-c', config],
      ['status', '--servers', triad.addresses('tls').join(','), '--vendor-key', triad.vendorKey],
    ])
      await expectUnsupported(args, noEd25519, 'Ed25519');
    await expectUnsupported(['serve', '--check', '-c', config], await withoutAlgorithm('RSA'), 'RSA-PSS');

    expect(readdirSync(home.at('keys'))).toEqual([]);
    expect(readFileSync(inTriad('primary/identity.key'), 'utf8')).toBe(identity);
  });

  it('the command does not blame a correct passphrase', async () => {
    await using home = await TemporaryDirectory.make();
    const passphrase = { LIC_KEY_PASSPHRASE: 'correct horse battery staple' };
    const noScrypt = { ...passphrase, ...(await withoutAlgorithm('SCRYPT')) };
    const keygen = ['keygen', '--passphrase', '--out', home.path];
    await expectUnsupported(keygen, noScrypt, 'scrypt');
    expect(existsSync(home.at('vendor.key'))).toBe(false);

    await runLic(keygen, passphrase);
    writeFileSync(
      home.at('terms.json'),
      JSON.stringify({ vendor: 'acme', licensee: 'Ann', servers: [], features: [cad] }),
    );
    const sign = ['sign', home.at('terms.json'), '--key', home.at('vendor.key'), '--out', home.at('a.lic')];
    await expectUnsupported(sign, { ...passphrase, ...noEd25519 }, 'Ed25519');
  });
});
