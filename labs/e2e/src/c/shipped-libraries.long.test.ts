// The shipped libraries for the platforms that CI leaves out, and the slow tests of their OpenSSL.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cSources } from '@lic/support/c-build';
import { slowProfileSetting } from '@lic/support/patient-profile';
import { inRepository } from '@lic/support/repository';
import { outputOf, sh } from '@lic/support/shell';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { missingForWine, Wine } from '../windows/wine.ts';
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
  zig,
} from './shipped-libraries.ts';

const missing =
  missingForReleased('clang', 'openssl', 'pkg-config', 'qemu-aarch64-static', 'x86_64-w64-mingw32-gcc') ||
  missingForWine();
const timeout = 1_200_000;
const hold = join(cSources, 'examples/hold.c');

/** Without a C runtime, since Microsoft's is only on Windows. The exit code is the number of seats. */
const msvcCaller = `#include <lic.h>
__declspec(dllimport) void ExitProcess(unsigned code);
static lic_options options = {.size = sizeof options, .vendor = "acme", .vendor_keys = KEY, .timeout_ms = 60000};
static lic_request request = {.size = sizeof request, .feature = "solve", .count = 42};
void start(void) {
  lic_client *client; lic_seat *seat;
  if (lic_open(&options, &client, 0) || lic_checkout(client, &request, &seat, 0) || !lic_holds(seat)) ExitProcess(1);
  int count = lic_seat_count(seat);
  lic_checkin(seat);
  lic_close(client);
  ExitProcess(count);
}`;

let triad: TriadUnderTest;

const at = (name: string): string => join(triad.directory, name);
const run = (...lines: readonly string[]): Promise<string> =>
  sh(
    [`export LIC_SERVERS=127.0.0.1:${triad.basePort} LIC_VENDOR_KEY=${triad.vendorKey}`, ...lines].join('\n'),
    triad.directory,
  );

describe.skipIf(missing !== '')(titled('the released C libraries', missing), { timeout }, () => {
  beforeAll(async () => {
    triad = await TriadUnderTest.start([{ name: 'solve', version: '1.0', count: 100 }], [slowProfileSetting], 'tls');
    await triad.healthyLeader();
  });
  afterAll(() => triad?.[Symbol.asyncDispose]());

  it('take a seat on ARM64 with glibc 2.17, shared and static', async () => {
    const prefix = await unpackedRelease('linux-arm64', triad.directory);
    for (const [name, scope] of Object.entries({ 'liblic.so': '--dynamic', 'liblic.a': '--extern-only' })) {
      expect(await symbolsOf('--defined-only', scope, `${prefix}/lib/${name}`)).toEqual(publicFunctions());
      const output = await run(
        `'${zig}' cc -target aarch64-linux-gnu.2.17 -O2 -g0 '${hold}' -I'${prefix}/include' '${prefix}/lib/${name}' -o arm`,
        `qemu-aarch64-static -L '${oldestGlibc.arm64}' -E LD_LIBRARY_PATH='${prefix}/lib' arm solve`,
      );
      expect(output).toMatch(/^granted/);
    }
  });

  it.for([
    ['macos-arm64', /ARM64.*LC_CODE_SIGNATURE/s],
    ['macos-x64', /X86_64/],
  ] as const)('need only macOS 11, and can be anywhere in a bundle: %s', async ([platform, marks]) => {
    const library = join(await unpackedRelease(platform, triad.directory), 'lib/liblic.dylib');
    const dump = (option: string) => outputOf(['llvm-objdump', '--macho', option, library]);
    const exported = (await dump('--exports-trie')).match(/(?<=^0x\w+ +_)[a-z]\w+/gim);
    expect(exported?.toSorted()).toEqual(publicFunctions());
    expect(await librariesOf(library)).toEqual(['/usr/lib/libSystem.B.dylib', '@rpath/liblic.0.dylib']);
    const headers = await dump('--private-headers');
    expect(headers).toMatch(marks);
    expect(headers).toMatch(/LC_ID_DYLIB\n.*\n +name @rpath\/liblic\.0\.dylib/);
    expect(headers).toContain('minos 11.0\n');
    expect(headers).not.toContain('LC_RPATH');
  });

  describe('for Windows', () => {
    let prefix: string;
    let wine: Wine;
    beforeAll(async () => {
      prefix = await unpackedRelease('windows-x64', triad.directory);
      mkdirSync(at('wine'));
      wine = new Wine(at('wine'));
      Object.assign(wine.env, { LIC_SERVERS: `localhost:${triad.basePort}`, LIC_VENDOR_KEY: triad.vendorKey });
      await wine.boot();
    }, timeout);
    afterAll(() => wine?.shutDown());

    it.for(['lic.dll', 'liblic.dll'])('export only their functions, and need only Windows: %s', async (name) => {
      const library = join(prefix, 'bin', name);
      const exported = (await outputOf(['llvm-readobj', '--coff-exports', library])).match(/(?<=Name: )\S+/g);
      expect(exported?.toSorted()).toEqual(publicFunctions());
      const ofWindows = /^(kernel32|advapi32|ws2_32|iphlpapi|api-ms-win-crt-.*)\.dll$/i;
      expect((await librariesOf(library)).filter((each) => !ofWindows.test(each))).toEqual([]);
    });

    it('show only their functions in the static library', async () => {
      const symbols = await outputOf(['llvm-nm', '--defined-only', '--extern-only', join(prefix, 'lib/liblic.a')]);
      expect(symbols.match(/(?<=^\w+ \w )\S+/gm)?.toSorted()).toEqual(publicFunctions());
    });

    it("take a seat for a caller with MSVC's ABI", async () => {
      writeFileSync(at('msvc.c'), `#define KEY "${triad.vendorKey}"\n${msvcCaller}`);
      writeFileSync(at('kernel32.def'), 'LIBRARY kernel32.dll\nEXPORTS\nExitProcess\n');
      await run(
        `mkdir msvc; cp '${prefix}/bin/lic.dll' msvc`,
        `clang --target=x86_64-pc-windows-msvc -ffreestanding -I'${prefix}/include' -c msvc.c -o msvc.obj`,
        'llvm-dlltool -m i386:x86-64 -d kernel32.def -l kernel32.lib',
        `'${zig}' lld-link -entry:start -subsystem:console -out:msvc/a.exe msvc.obj kernel32.lib '${prefix}/lib/lic.lib'`,
      );
      expect(await wine.run(at('msvc/a.exe'))).toEqual({ code: 42, output: '' });
    });

    it.for([
      ['shared', '$(pkg-config --libs lic); cp windows-x64/bin/liblic.dll shared'],
      ['static', '-static $(pkg-config --static --libs lic)'],
    ] as const)("take a seat for MinGW's gcc, with the file names of 0.3.0: %s", async ([kind, rest]) => {
      await run(
        `mkdir ${kind}; export PKG_CONFIG_PATH='${prefix}/lib/pkgconfig'`,
        `x86_64-w64-mingw32-gcc '${hold}' -o ${kind}/a.exe $(pkg-config --cflags lic) ${rest}`,
      );
      expect(await wine.run(at(`${kind}/a.exe`), 'solve')).toEqual({
        code: 0,
        output: expect.stringMatching(/^granted/),
      });
    });

    it.for([
      ['OFF', 'lic.dll lic.lib'],
      ['ON', 'liblic.dll liblic.dll.a'],
    ])('have a CMake package that, with MINGW=%s, names %s', async ([isMingw, files]) => {
      const project = `cmake_minimum_required(VERSION 3.20)
        project(product NONE)
        find_package(lic 0.3 REQUIRED)
        file(GENERATE OUTPUT files CONTENT "$<TARGET_FILE_NAME:lic::lic> $<TARGET_LINKER_FILE_NAME:lic::lic>")`;
      writeFileSync(at('CMakeLists.txt'), project);
      await run(
        `cmake -B product -G Ninja -DCMAKE_SYSTEM_NAME=Windows -DMINGW=${isMingw} -DCMAKE_PREFIX_PATH='${prefix}'`,
      );
      expect(readFileSync(at('product/files'), 'utf8')).toBe(files);
    });
  });

  it('do not crash, whichever allocation of OpenSSL fails', { timeout: 1_800_000 }, () =>
    expectSurvivalOfFailedAllocations(1),
  );

  // If a new OpenSSL fails this test, read its new assertion, and update the README.
  it('contain only the assertions of OpenSSL that the README explains', async () => {
    const library = join(await releasedBuild('linux-x64', []), 'liblic.a');
    const explained = `EVP_BytesToKey EVP_CIPHER_set_asn1_iv EVP_DecryptFinal_ex EVP_DecryptUpdate EVP_DigestFinal_ex
      EVP_EncodeUpdate EVP_EncryptFinal_ex PKCS5_v2_PBKDF2_keyivgen_ex evp_EncryptDecryptUpdate evp_cipher_init_internal
      ossl_asn1_item_embed_free ossl_rcu_read_lock ossl_rcu_read_unlock`.split(/\s+/);
    expect((await callersOf('OPENSSL_die', library)).filter((name) => !explained.includes(name))).toEqual([]);
    expect(await callersOf('ossl_rcu_read_lock', library)).toEqual(['CONF_modules_load']);
  });

  it("pass the conformance suite's scenarios on certificates, signatures and the wire", async () => {
    const driver = join(await releasedBuild('linux-x64', ['driver']), 'tests/driver');
    writeFileSync(at('conformance.json'), JSON.stringify({ name: 'C', driver: [driver] }));
    const only = ['certificate', 'TLS', 'RSA', 'edited', 'trusted', 'frame', '1000 features', 'proxy'].flatMap(
      (text) => ['--only', text],
    );
    // A cross-compiled driver has no libcurl, which it would need to reach the vendor's service.
    const except = ['--except', 'hosted seats'];
    const command = ['npm', 'run', '--silent', 'conformance', '--', at('conformance.json'), ...only, ...except];
    expect(await outputOf(command, inRepository('.'))).toMatch(/C: [1-9]\d* passed, 0 failed/);
  });
});
