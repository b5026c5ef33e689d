// Installs by npm into empty directories, which share nothing with the checkout.
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { productVersion } from '@lic/common/src/system/product-version.ts';
import { inTool } from '@lic/support/cache';
import { freeBasePort } from '@lic/support/free-ports';
import { RunningProcess } from '@lic/support/lic-process';
import { sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  buildMsMax,
  builtClone,
  installCommands,
  madeOnce,
  releaseDirectory,
  repository,
  snapshot,
} from './artifacts.ts';

const install = 'npm init -y && npm install --prefer-offline --no-audit --no-fund';

/**
 * Test runners and the compiler of a vendor. They are kept apart, so that their dependencies can't stand in for a
 * missing one of ours.
 */
const vendorTools = () =>
  madeOnce('vendor-tools', (directory) =>
    sh(`${install} jest@29.7.0 vitest@4.1.12 typescript@5.9.3 @types/node@20.19.43`, directory),
  );

/**
 * A product that takes a seat over each transport. Its arguments are the vendor's key and the first port of the triad.
 */
const product = `
import { createClient } from '@lic/client';
import { fileBorrowStore } from '@lic/client/node';
import { startTestServer } from '@lic/server/testing';
import { tcp, tls } from '@lic/transport-tcp';
import { ws, wss } from '@lic/transport-ws';

async function main([vendorKey, port]: string[]) {
  for (const [scheme, offset, transport] of [['tcp', 0, tcp], ['ws', 1, ws], ['tls', 0, tls], ['wss', 1, wss]] as const) {
    const servers = [0, 10, 20].map((step) => scheme + '://127.0.0.1:' + (Number(port) + step + offset));
    const client = createClient({ servers, transports: [transport()], vendorKey, identity: { user: 'ann', host: 'pc' } });
    console.log(scheme, await client.withLicense('compare', async (grant) => grant.version));
    await client.close();
  }
}
// @ts-expect-error
() => createClient({ servers: 1 });
// @ts-expect-error
() => fileBorrowStore(1);
// @ts-expect-error
() => startTestServer({ features: [{ name: 1 }] });
void main(process.argv.slice(2));
`;

/** A web shop that issues a license. */
const shop = `
import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync } from 'node:fs';
import { Office, parseRequest } from '@lic/vendor';

async function main() {
  const office = await Office.create(mkdtempSync('office-'), { vendor: 'acme' });
  const signer = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  const server = { address: 'tls://lic1:7411', key: 'ed25519:gTl3Dqh9F19Wo1Rmw0x-zMuNipG07jeiXfYPW4_Js5Q' };
  const requests = [parseRequest(JSON.stringify({ licRequest: 1, servers: [server] }))];
  const order = { customer: 'example', requests, products: { studio: 25 }, for: '1y', bindHosts: false };
  console.log((await office.issue(order, { signer })).entry.ids[0]);
  // @ts-expect-error
  () => office.plan({ customer: 1 });
}
void main();
`;

const allInOne = {
  adapt: (code: string) => code.replaceAll('@lic/vendor', 'lic/vendor').replaceAll(/@lic\/[\w-]+/g, 'lic'),
  server: 'lic/apps/server',
};

const ways = [
  {
    way: 'from the all-in-one tarball, offline and with an empty cache',
    installation: async () => `cp ${await releaseDirectory()}/*.tgz . && npm init -y
      export npm_config_offline=true npm_config_cache=$PWD/.cache
      ${installCommands('all-in-one')}`,
    ...allInOne,
  },
  ...['oldest-npm', 'newest-npm'].map((tool) => ({
    way: `from git, with the ${tool}`,
    installation: async () => `npm() { node '${inTool(tool, 'node_modules/npm/bin/npm-cli.js')}' "$@"; }
      npm init -y
      export npm_config_prefer_offline=true npm_config_audit=false
      ${installCommands('from-git').replace('/path/to/lic', await snapshot())}`,
    ...allInOne,
  })),
  {
    way: 'from separate tarballs',
    installation: async () => `${install} ${await releaseDirectory()}/lic-[a-z]*.tgz`,
    adapt: (code: string) => code,
    server: '@lic/server',
  },
];

describe.each(ways)('installed $way', { timeout: buildMsMax }, ({ installation, adapt, server }) => {
  let directory: TemporaryDirectory;
  let tools: string;
  const run = (script: string) => sh(`PATH=${tools}/.bin:$PATH\n${script}`, directory.path);
  const compile = (name: string, code: string) => {
    for (const extension of ['mts', 'cts']) writeFileSync(directory.at(`${name}.${extension}`), adapt(code));
    return run(
      `tsc --strict --skipDefaultLibCheck --target es2022 --module node16 --typeRoots ${tools}/@types --types node ${name}.?ts`,
    );
  };

  beforeAll(async () => {
    directory = await TemporaryDirectory.make();
    tools = join(await vendorTools(), 'node_modules');
    await sh(await installation(), directory.path);
  }, buildMsMax);
  afterAll(() => directory[Symbol.asyncDispose]());

  it('lic triad serves a typed product, as an ES module and as CommonJS', async () => {
    expect(await run('npx --no -- lic --version')).toBe(`${productVersion}\n`);
    expect(await run('ln -s node_modules/.bin/lic lmutil && ./lmutil lmstat -v')).toContain('\nlmstat v');
    await compile('product', product);

    const port = String(await freeBasePort());
    await using triad = new RunningProcess(
      directory.at('node_modules/.bin/lic'),
      'triad',
      '--dir',
      directory.at('lic-triad'),
      '--base-port',
      port,
    );
    await triad.line('The triad is running.');
    for (const program of ['product.mjs', 'product.cjs', '--no-experimental-require-module product.cjs'])
      expect(await run(`node ${program} $(cat lic-triad/vendor/vendor.pub) ${port}`)).toBe(
        'tcp 12.0\nws 12.0\ntls 12.0\nwss 12.0\n',
      );
    expect(await triad.stop('SIGINT')).toBe(0);
  });

  it('a typed web shop issues a license, as an ES module and as CommonJS', async () => {
    await compile('shop', shop);
    for (const program of ['shop.mjs', 'shop.cjs', '--no-experimental-require-module shop.cjs'])
      expect(await run(`node ${program}`)).toBe('example-0001\n');
  });

  it('has the hooks for Slurm where the reference says', async () => {
    await run(`for hook in prolog task-prolog epilog; do test -x node_modules/${server}/slurm/lic-$hook; done`);
  });

  it("the client's Node entry throws the errors of its main entry, by import and by require", async () => {
    const code = `const [{ DenialError }, { createClient }] = [await load('@lic/client'), await load('@lic/client/node')];
      const { tls } = await load('@lic/transport-tcp');
      const read = (path) => fs.readFileSync(path, 'utf8');
      const client = createClient({ vendor: 'acme', transports: [tls()], vendorKey: read('keys/vendor.pub'), localLicenses: true,
        trial: read('trial.lic'), licenseStore: 'trial.store' });
      console.log((await client.checkout('compare')).source.kind, await client.checkout('other').catch((error) => error instanceof DenialError));
      await client.close();`;
    await run(`PATH=node_modules/.bin:$PATH; lic keygen -o keys; lic office init --office trials --vendor acme
      lic issue trial --office trials --product studio=1 --trial 30d -k keys/vendor.key -o trial.lic`);
    for (const load of ['import', 'require'])
      expect(
        await run(
          `node --no-experimental-require-module -e "(async () => { ${adapt(code).replaceAll('load', load)} })()"`,
        ),
      ).toBe('trial true\n');
  });

  it('import and require give the same classes', async () => {
    const same =
      "import('@lic/client').then((module) => console.log(module.DenialError === require('@lic/client').DenialError))";
    expect(await run(`node -e "${adapt(same)}"`)).toBe('true\n');
  });

  it('a page compiles and bundles without Node', async () => {
    writeFileSync(
      directory.at('page.ts'),
      adapt("export { createClient } from '@lic/client';\nexport { ws, wss } from '@lic/transport-ws';"),
    );
    await run(
      'tsc --strict --skipDefaultLibCheck --noEmit --target es2022 --module preserve --customConditions browser page.ts',
    );
    await run(`${repository}/node_modules/.bin/esbuild --bundle --platform=browser --outfile=page.js page.ts`);
  });

  it.each([
    'jest --no-cache --testRegex vendor-tests/jest.cjs',
    'node --test vendor-tests/node-test.mjs',
    'vitest run --no-cache',
  ])("a vendor's tests pass with the test server: %s", async (command) => {
    const tests = directory.at('vendor-tests');
    cpSync(join(import.meta.dirname, '../vendor-tests'), tests, { recursive: true });
    for (const path of readdirSync(tests).map((name) => join(tests, name)))
      writeFileSync(path, adapt(readFileSync(path, 'utf8')));
    await run(command);
  });
});

it('a clone still works after a plain npm install, which removes what pnpm has installed', {
  timeout: buildMsMax,
}, async () => {
  const script =
    'npm install --ignore-scripts --no-audit && npm run sbom && node_modules/.bin/vitest --version && npx --no -- lic --version';
  expect((await sh(script, await builtClone())).trim().split('\n').at(-1)).toBe(productVersion);
});

describe('a release', { timeout: buildMsMax }, () => {
  it('has packages with a license text, the changelog, a README that says how to install them, and no dead links', async () => {
    await using directory = await TemporaryDirectory.make();
    await sh(
      `for file in ${await releaseDirectory()}/*.tgz; do tar -xf $file && mv package $(basename $file); done`,
      directory.path,
    );
    for (const name of readdirSync(directory.path)) {
      expect(readFileSync(directory.at(name, 'LICENSE'), 'utf8')).toContain('Apache License');
      expect(readFileSync(directory.at(name, 'CHANGELOG.md'), 'utf8')).toContain(`\n## ${productVersion}\n`);
      // The all-in-one package has the project's README.
      if (name === `lic-${productVersion}.tgz`) continue;
      expect(readFileSync(directory.at(name, 'README.md'), 'utf8').slice(0, 500), name).toContain('npm install');
    }
    const pages = readdirSync(directory.path, { recursive: true, encoding: 'utf8' }).filter(
      (path) => path.endsWith('.md') && !/node_modules\/(?!@lic)/.test(path),
    );
    const targets = pages.flatMap((page) =>
      (readFileSync(directory.at(page), 'utf8').match(/(?<=\]\()(?!https?:|mailto:)[^)#\s]+/g) ?? []).map((link) =>
        join(dirname(page), link),
      ),
    );
    expect(targets.filter((target) => !existsSync(directory.at(target)))).toEqual([]);
  });

  it('has a client and a transport that install as install.md says', async () => {
    await using directory = await TemporaryDirectory.make();
    const script = `cp ${await releaseDirectory()}/*.tgz . && npm init -y
      export npm_config_prefer_offline=true npm_config_audit=false
      ${installCommands('client-alone')}
      node -p "typeof require('@lic/client').createClient + ' ' + typeof require('@lic/transport-tcp').tls"`;
    expect(await sh(script, directory.path)).toMatch(/function function\n$/);
  });

  it('has a client that installs with the tarballs that are listed for it', async () => {
    await using directory = await TemporaryDirectory.make();
    const list = await sh(
      `node -e "import('./tooling/release/pack.mjs').then((pack) => console.log(...pack.tarballsNeeded()))"`,
      repository,
    );
    await sh(`${install} ${await releaseDirectory()}/${/@lic\/client +(\S+)/.exec(list)?.[1]}`, directory.path);
    expect(readdirSync(directory.at('node_modules/@lic'))).not.toContain('server');
    expect(await sh(`node -p "typeof require('@lic/client').createClient"`, directory.path)).toBe('function\n');
  });
});
