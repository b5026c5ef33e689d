// The shipped libraries for Linux on x64. products.ci.test.ts runs them inside host programs.
import { createPrivateKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, createServer, type TlsOptions } from 'node:tls';
import { cSources } from '@lic/support/c-build';
import { freeBasePort } from '@lic/support/free-ports';
import { RunningProcess } from '@lic/support/lic-process';
import { slowProfileSetting } from '@lic/support/patient-profile';
import { inRepository } from '@lic/support/repository';
import { sh } from '@lic/support/shell';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { titled } from './builds.ts';
import { expectSurvivalOfFailedAllocations } from './failed-allocations.ts';
import {
  callersOf,
  librariesOf,
  missingForReleased,
  oldestGlibc,
  publicFunctions,
  releasedBuild,
  symbolsOf,
  unpackedRelease,
} from './shipped-libraries.ts';
import { signatureCases } from './signatures.ts';

const missing = missingForReleased('openssl', 'pkg-config', 'strace');
const hold = join(cSources, 'examples/hold.c');
const p256 = 'ec -pkeyopt ec_paramgen_curve:P-256';

let triad: TriadUnderTest;
let prefix: string;
let build: string;

const variables = (port = triad.basePort) => [`LIC_SERVERS=127.0.0.1:${port}`, `LIC_VENDOR_KEY=${triad.vendorKey}`];
const run = (script: string): Promise<string> =>
  sh(`export ${variables().join(' ')} PKG_CONFIG_PATH='${prefix}/lib/pkgconfig'\n${script}`, triad.directory);

/** A key and its certificate in PEM. `options` start with the kind of key. */
const certify = (options: string): Promise<string> =>
  run(`openssl req -x509 -noenc -subj /CN=lic -keyout - -newkey ${options}`);

async function shownFingerprint(port: number): Promise<string> {
  const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  const { fingerprint256 } = socket.getPeerCertificate();
  socket.destroy();
  return fingerprint256;
}

/** Whether the client completes a handshake with such a server, and sends its first message. */
async function greets(options: TlsOptions): Promise<boolean> {
  const port = await freeBasePort();
  const server = createServer(options).listen(port, '127.0.0.1');
  await once(server, 'listening');
  const client = new RunningProcess('env', ...variables(port), join(build, 'tests/hold'), 'solve');
  try {
    return await new Promise((resolve) => {
      server.on('secureConnection', (socket) => socket.on('data', () => resolve(true)).on('error', () => {}));
      server.on('tlsClientError', () => resolve(false));
    });
  } finally {
    await client[Symbol.asyncDispose]();
    server.close();
  }
}

describe.skipIf(missing !== '')(titled('the released C libraries for linux-x64', missing), () => {
  beforeAll(async () => {
    build = await releasedBuild('linux-x64', ['hold', 'unit', 'allocations']);
    triad = await TriadUnderTest.start([{ name: 'solve', version: '1.0', count: 100 }], [slowProfileSetting], 'tls');
    prefix = await unpackedRelease('linux-x64', triad.directory);
    await triad.healthyLeader();
    writeFileSync(join(triad.directory, 'ca.pem'), await certify('ed25519'));
  }, 900_000);
  afterAll(() => triad?.[Symbol.asyncDispose]());

  it('pass the unit tests, and agree with the vectors', async () => {
    writeFileSync(join(triad.directory, 'signatures'), signatureCases());
    const conversations = inRepository('packages/protocol/conversations');
    const script = `ctest --test-dir '${build}' --output-on-failure --exclude-regex '^(system|boot|trial)$'
      '${build}/tests/unit' welcomes '${conversations}/welcomes.json'
      '${build}/tests/unit' tokens '${conversations}/borrow-tokens.json'
      '${build}/tests/unit' signatures signatures`;
    expect(await run(script)).toContain('100% tests passed');
  });

  it.for([
    ['liblic.so', '--dynamic'],
    ['liblic.a', '--extern-only'],
  ] as const)('show only the functions of the header, and neither exit nor print: %s', async ([name, scope]) => {
    const library = join(prefix, 'lib', name);
    expect(await symbolsOf('--defined-only', scope, library)).toEqual(publicFunctions());
    const called = await symbolsOf('--undefined-only', scope, library);
    const forbidden = /SSL|CRYPTO|exit|assert|raise|^v?f?printf|puts|^signal$/;
    expect(called?.filter((each) => forbidden.test(each))).toEqual([]);
  });

  it("abort only in OpenSSL's assertions, which the README explains", async () => {
    expect(await callersOf('abort', join(prefix, 'lib/liblic.a'))).toEqual(['OPENSSL_die']);
  });

  it('do not crash if an allocation of OpenSSL fails', { tags: 'long' }, () => expectSurvivalOfFailedAllocations(97));

  it('keep the name liblic.so.0, and the pattern liblic.so.0* includes the file behind that link', () => {
    const names = readdirSync(join(prefix, 'lib')).filter((name) => name.startsWith('liblic.so.'));
    expect(names.toSorted()).toEqual(['liblic.so.0', expect.stringMatching(/^liblic\.so\.0\.\d+\.\d+$/)]);
  });

  it('need only glibc, and come with the license texts', async () => {
    expect(await librariesOf(join(prefix, 'lib/liblic.so'))).toEqual(['libc.so.6', 'libdl.so.2', 'libpthread.so.0']);
    const texts = readFileSync(join(prefix, 'THIRD-PARTY-LICENSES'), 'utf8');
    expect(texts).toMatch(/== openssl 3\.5\.\d+ .*Apache License.*The OpenSSL Project Authors/s);
  });

  it.for([
    ['shared', '$(pkg-config --libs lic)'],
    ['static', '$(pkg-config --static --libs lic | sed s/-llic/-l:liblic.a/)'],
  ])('link and take a seat with glibc 2.17: %s', async ([, libraries]) => {
    const root = oldestGlibc.x64;
    // That loader crashes with any position-independent program of this gcc that uses stderr.
    const script = `cc -no-pie --sysroot='${root}' -B'${root}/usr/lib64' '${hold}' $(pkg-config --cflags lic) ${libraries} -o old
      '${root}/lib64/ld-linux-x86-64.so.2' --library-path '${root}/lib64:${prefix}/lib' ./old solve`;
    expect(await run(script)).toMatch(/^granted/);
  });

  it("call none of a program's own OpenSSL", async () => {
    const names = ['OPENSSL_init_ssl', 'SSL_read', 'EVP_DigestVerify', 'CRYPTO_malloc'];
    writeFileSync(join(triad.directory, 'own.c'), names.map((name) => `void ${name}() { __builtin_trap(); }`).join(''));
    const script = `for library in '${prefix}'/lib/liblic.{a,so}; do
      cc -rdynamic '${hold}' own.c -I'${prefix}/include' "$library" -Wl,-rpath,'${prefix}/lib' -o own; ./own solve; done`;
    expect(await run(script)).toMatch(/^granted.*\ngranted/);
  });

  it('take a seat on a kernel without getrandom, and do not keep the random device open', async () => {
    const script = `strace -fy -o trace -e inject=getrandom:error=ENOSYS '${build}/tests/hold' solve; grep urandom trace | tail -1`;
    expect(await run(script)).toMatch(/^granted.*close\(\d+<\/dev\/urandom/s);
  });

  it.for([
    ['a P-384 key', 'ec -pkeyopt ec_paramgen_curve:P-384'],
    ['a P-521 key', 'ec -pkeyopt ec_paramgen_curve:P-521'],
    ['an RSA key', 'rsa:2048'],
    ['an RSA-PSS key', 'rsa-pss -pkeyopt rsa_pss_keygen_md:sha384 -pkeyopt rsa_pss_keygen_mgf1_md:sha384'],
    ['an Ed25519 key', 'ed25519'],
    ['a chain to an Ed25519 CA', `${p256} -CA ca.pem; openssl x509 -in ca.pem`],
    ['an unknown critical extension of 20 kB', `${p256} -addext 1.2.3.4=critical,DER:${'00'.repeat(20_000)}`],
  ] as const)('take a seat from servers whose certificate has %s', async ([, options]) => {
    const pem = await certify(options);
    const { fingerprint256 } = new X509Certificate(pem);
    for (const { name, pid, addresses } of triad.servers) {
      writeFileSync(join(triad.dataOf(name), 'tls.pem'), pem);
      process.kill(pid, 'SIGHUP');
      const port = Number(new URL(String(addresses[0])).port);
      await until(`${name} has the certificate`, async () => (await shownFingerprint(port)) === fingerprint256);
    }
    expect(await run(`'${build}/tests/hold' solve`)).toMatch(/^granted/);
  });

  it.for<[TlsOptions, boolean]>([
    [{ ciphers: 'TLS_AES_128_GCM_SHA256', ecdhCurve: 'P-256' }, true],
    [{ ciphers: 'TLS_CHACHA20_POLY1305_SHA256', ecdhCurve: 'P-384' }, true],
    [{ ecdhCurve: 'P-521', requestCert: true, rejectUnauthorized: false }, true],
    [{ maxVersion: 'TLSv1.2' }, false],
  ])('complete a handshake with the options %j: %s', async ([options, isCompleted]) => {
    const pem = await certify(p256);
    expect(await greets({ key: pem, cert: pem, ...options })).toBe(isCompleted);
  });

  it('can still be configured with the options for Mbed TLS, which give OpenSSL and a warning', async () => {
    const script = `cmake -S '${cSources}' -B mapped -G Ninja -DLIC_MBEDTLS_SOURCE=a -DLIC_LIBSODIUM_SOURCE=b 2>&1
      grep LIC_BUNDLE_OPENSSL mapped/CMakeCache.txt`;
    expect(await run(script)).toMatch(/LIC_MBEDTLS_SOURCE.*deprecated.*Found OpenSSL.*LIC_BUNDLE_OPENSSL:BOOL=ON/s);
  });

  it("refuse a server that shows another's certificate", async () => {
    const cert = await certify(p256);
    const format = { type: 'sec1', format: 'der' } as const;
    // Node compares only the public point, with which such a key ends.
    const own = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export(format);
    const mixed = Buffer.concat([own.subarray(0, -64), createPrivateKey(cert).export(format).subarray(-64)]);
    const key = createPrivateKey({ key: mixed, ...format }).export({ ...format, format: 'pem' });
    expect(await greets({ key, cert })).toBe(false);
  });
});
