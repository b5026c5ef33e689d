// @module-tag long
// Programs that use the C client, against one real triad.

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hostIdOf } from '@lic/core';
import { cSources, installedC } from '@lic/support/c-build';
import { spawnSync } from '@lic/support/children';
import { vendor } from '@lic/support/fake-server';
import { freeBasePort } from '@lic/support/free-ports';
import { slowProfileSetting } from '@lic/support/patient-profile';
import { runLic } from '@lic/support/run-lic';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Wine, windowsPath } from '../windows/wine.ts';
import {
  germanLocale,
  missingForWindows,
  missingLocales,
  sanitizedBuild,
  threadsBuild,
  titled,
  windowsBuild,
  windowsOpenssl,
} from './builds.ts';
import { singleSeat, trial } from './licenses.ts';
import { missingForReleased, releasedBuild, unpackedRelease } from './shipped-libraries.ts';

const isLong = process.env.LIC_LONG === '1';

const features = [
  { name: 'solve', count: 5 },
  { name: 'one', count: 1, leaseSeconds: 86_400 },
  { name: 'many', count: 100, borrow: { longestSeconds: 86_400, countMax: 100 } },
  { name: 'kept', count: 100, borrow: { longestSeconds: 86_400, countMax: 100, returnsMax: 1, returnsPer: 'year' } },
  { name: 'plenty', count: 1_000 },
  { name: 'tied', count: 1, leaseSeconds: 86_400, reclaim: 'disconnect' },
  { name: 'render', count: 1_000, metered: 'once' },
  { name: 'brief', count: 1, leaseSeconds: 10 },
].map((feature) => ({ version: '1.0', ...feature }));

/** The shortest use of the client. Its `fail` is also a name inside the library. */
const shortestProgram = `#include <lic.h>
#include <stdio.h>
#include <stdlib.h>
void fail(const char *message) { puts(message); exit(1); }
int more(void) { static int steps; return steps++ == 0; }
void step(int cores) { printf("%d\\n", cores); }
int main(void) {
lic_client *client; lic_seat *seat; lic_error error;
lic_options options = { .size = sizeof options, .vendor = "acme", .vendor_keys = KEY };
lic_request request = { .size = sizeof request, .feature = "solve", .count = 8, .count_min = 2, .wait_ms = 60000 };
if (lic_open(&options, &client, &error) || lic_checkout(client, &request, &seat, &error)) fail(error.message);
while (more() && lic_holds(seat)) step(lic_seat_count(seat));
lic_checkin(seat);
}`;

const staticFlags = '$(pkg-config --cflags lic) -Wl,-Bstatic $(pkg-config --static --libs lic) -Wl,-Bdynamic';
const asTrial = { LIC_SERVERS: '', LIC_TRIAL: trial.path, LIC_VENDOR_KEY: trial.vendorKey };
const readmeOutput = 'step 1 on 5 cores\nstep 2 on 5 cores\n';
const missing = missingForReleased('clang', 'c++', 'pkg-config') || missingLocales();
const missingMounts = spawnSync('unshare', ['--mount', 'true']).status === 0 ? '' : 'needs a mount namespace';

let directory: TemporaryDirectory;
let triad: TriadUnderTest;
let variables: Readonly<Record<string, string>>;

/** Runs a script, whose standard error counts as output. */
function run(script: string, more: Readonly<Record<string, string>> = {}): Promise<string> {
  const assignments = Object.entries({ ...variables, ...more }).map(([name, value]) => `${name}=${value}`);
  return outputOf(['env', ...assignments, 'bash', '-ec', `exec 2>&1; ${script}`], directory.path);
}

/** Runs a test of the host program in a directory of its own, with these files. */
async function runHost(
  test: string,
  more: Readonly<Record<string, string>>,
  files: Readonly<Record<string, string>> = {},
): Promise<string> {
  await using own = await TemporaryDirectory.make();
  for (const [name, text] of Object.entries(files)) writeFileSync(own.at(name), `\ufeff${text}`, 'utf16le');
  return await run(`cd '${own.path}'; '${directory.at('host/host-shared')}' ${test}`, more);
}

const fromFile = { LIC_SERVERS: 'one.lic', LIC_VENDOR_KEY: vendor.publicKey };
const shipping = (text: string) => ({ LIC_SERVERS: '', LIC_TRIAL: text, LIC_VENDOR_KEY: vendor.publicKey });

describe.skipIf(missing !== '')(titled('the C client', missing), () => {
  beforeAll(async () => {
    directory = await TemporaryDirectory.make();
    // With long timeouts, leadership does not move on a busy machine.
    triad = await TriadUnderTest.start(features, [slowProfileSetting], 'tls');
    writeFileSync(directory.at('policy'), JSON.stringify({ policy: 1, features: { brief: { idle: '1s' } } }));
    await triad.healthyLeader();
    const applied = await runLic(['policy', 'apply', directory.at('policy'), '--dir', triad.triadPath]);
    expect(applied).toMatchObject({ code: 0 });
    const [, program = ''] = /```c\n(.*?)```/s.exec(readFileSync(join(cSources, 'README.md'), 'utf8')) ?? [];
    writeFileSync(directory.at('solver.c'), program.replace('ed25519:…', triad.vendorKey));
    variables = {
      LIC_SERVERS: triad.addresses('tls').join(','),
      LIC_VENDOR_KEY: triad.vendorKey,
      LIC_DEAD_SERVER: `127.0.0.1:${await freeBasePort()}`,
    };
  });
  afterAll(async () => {
    await triad[Symbol.asyncDispose]();
    await directory[Symbol.asyncDispose]();
  });

  const installed = ['once it is installed', installedC] as const;
  const released = ['as it is released', () => unpackedRelease('linux-x64', directory.path)] as const;

  describe.for(isLong ? [installed, released] : [released])('%s', ([, install]) => {
    let paths: Readonly<Record<string, string>>;
    beforeAll(async () => {
      const prefix = await install();
      await run('rm -rf acme host *.borrow* *.store');
      paths = { PKG_CONFIG_PATH: join(prefix, 'lib/pkgconfig'), LD_LIBRARY_PATH: join(prefix, 'lib') };
      await run('cc -std=c11 -Wall -Wextra -Werror solver.c $(pkg-config --cflags --libs lic) -o solver', paths);
      await run(`cmake -S '${cSources}/tests/host' -B host -G Ninja -DCMAKE_PREFIX_PATH='${prefix}'; ninja -C host`);
    }, 900_000);

    it('runs the program of its README', async () => {
      expect(await run('./solver', paths)).toBe(readmeOutput);
    });

    it('needs no lic_close before a program exits', async () => {
      writeFileSync(directory.at('shortest.c'), `#define KEY "${triad.vendorKey}"\n${shortestProgram}`);
      const script = `cc -std=c11 -Wall -Wextra -Wpedantic -Werror shortest.c ${staticFlags} -o shortest; ./shortest; ./shortest`;
      expect(await run(script, paths)).toBe('5\n5\n');
    });

    it('tells a user who names a server without TLS what to write', async () => {
      const output = await run('./solver || echo exit $?', { ...paths, LIC_SERVERS: 'tcp://127.0.0.1' });
      expect(output).toMatch(/only with TLS.* LIC_SERVERS\. \(ADDRESS_INVALID\)\nexit 4\n$/);
    });

    it('reads a list of servers that PowerShell has written, and no configuration of OpenSSL', async () => {
      mkdirSync(directory.at('acme'));
      writeFileSync(directory.at('acme/license-servers.conf'), `\ufeff${triad.basePort}@127.0.0.1\r\n`, 'utf16le');
      // With this file, OpenSSL would find no algorithm.
      writeFileSync(directory.at('ssl.cnf'), 'openssl_conf=a\n[a]\nalg_section=b\n[b]\ndefault_properties=fips=yes\n');
      const settings = { LIC_SERVERS: '', XDG_CONFIG_HOME: directory.path, OPENSSL_CONF: 'ssl.cnf' };
      expect(await run('./solver', { ...paths, ...settings })).toBe(readmeOutput);
    });

    it.for([
      ['shares nothing with the OpenSSL of a program that links it dynamically', 'host-shared openssl'],
      ['shares nothing with the OpenSSL of a program that links it statically', 'host-static openssl'],
      ['has threads that take no signals, and descriptors that are closed on exec', 'host-shared process'],
      ["leaves the parent's seats alone in a forked child", 'host-shared fork'],
      ['holds nothing after a suspend or a jump of the clock, and asks the servers at once', 'host-shared suspend'],
      ['frees the seat of a killed process whose child lives on', 'host-shared orphan'],
      [
        'sends heartbeats while a callback blocks, and checks in without waiting for it',
        'host-shared blocked-callback',
      ],
      ['gives its seats back when a callback exits', 'host-shared exit-in-callback'],
      ['is closed once if a callback and another thread both close it', 'host-shared close-in-callback'],
      ['survives the cancellation of a thread', 'host-shared cancellation'],
      ['waits only once for silent servers when a program with ten seats quits', 'host-shared silence'],
      ['serves 400 OpenMP threads', 'host-shared workers'],
      ['reports or refuses a wrong clock when it borrows, and loses no borrow to one', 'host-shared wrong-clock'],
      ['opens and returns a borrow on a full disk', 'host-shared full-disk'],
      ['keeps a borrow usable whose return is refused on a full disk', 'host-shared refused-return'],
      ['talks to the servers while the mark of a borrow waits for the disk', 'host-shared stalled-disk'],
      ['does not borrow over a damaged file', 'host-shared damaged-file'],
      ['records the expiry of a borrow that a checkout might have used', 'host-shared expired-fallback'],
      ['works in a plug-in that CMake has linked, and that is unloaded', 'loader host/libplug-in.so'],
    ])('%s', async ([, command]) => {
      expect(await run(`host/${command}`)).toBe('');
    });

    it.for([
      ["leaves the parent's seat alone in a forked child", 'fork'],
      ['renews, ends or retakes its seat after a sleep, with floating-point traps', 'local-sleep'],
      ['renews its seat, and keeps it while a damaged store refuses new ones', 'local-renewal'],
      ['starts no trial on a full disk, and says why', 'trial-store'],
      ['keeps the days that have passed when the clock is corrected, and ends with the host id', 'trial-clock'],
      ['waits for a writer that syncs, and longer on a slow disk', 'slow-writer'],
      ['holds its seat until the grace period ends, and not again with an earlier clock', 'local-expiry'],
      ['waits once for the drafts of twenty stalled writers', 'stalled-drafts'],
      ['gives up on a store that other writers keep locked', 'store-in-use'],
      ['starts over if another writer has taken it for stalled, and taken the seat', 'overtaken-writer'],
    ])('with a single seat, %s', async ([, test = '']) => {
      expect(await runHost(test, fromFile, { 'one.lic': await singleSeat({ days: 30, graceDays: 1 }) })).toBe('');
    });

    it.for([
      ['keeps its seat when the disk fills', 'paid-full-disk'],
      ['counts within the process without a store, and logs why', 'paid-without-store'],
      ["works again after a start under next year's date", 'wrong-year'],
      ['holds its seat under a renewed edition', 'new-edition'],
    ])('with a paid license, %s', async ([, test = '']) => {
      const files = {
        'one.lic': await singleSeat({ expiresAt: new Date(Date.now() + 350 * 86_400_000).toISOString().slice(0, 10) }),
        'renewed.txt': await singleSeat({}, {}, '2021-01-01T00:00:00Z'),
      };
      expect(await runHost(test, fromFile, files)).toBe('');
    });

    it.skipIf(missingMounts !== '').for([
      ["locks nobody out by a umask, or by the mode of the machine's directory", 'machine-store'],
      ['locks nobody out when root starts first, in their home', 'root-first'],
      ['needs a writable home only for a trial, and gives the true reason', 'closed-home'],
      ['takes the name from the user database, and else from the variables', 'user-name'],
    ])(titled('with several users, %s', missingMounts), async ([, test = '']) => {
      const both = [{ name: 'one' }, { name: 'days', days: 30 }].map((one) => ({ ...one, version: '1.0', count: 1 }));
      expect(await runHost(test, shipping(await singleSeat({}, { features: both })))).toBe('');
    });

    it.for([
      [
        'holds its seat while the log stalls, and closes on a hung disk',
        'stalled-writes',
        ['server', 'file', 'trial', 'borrow'],
      ],
      ['leaves its seat to the next program when it exits', 'exit', ['file', 'trial', 'borrow']],
    ] as const)('with each source, %s', async ([, test, kinds]) => {
      const settings = { server: {}, borrow: {}, file: fromFile, trial: shipping(await singleSeat({ days: 30 })) };
      const files = { 'one.lic': await singleSeat({}) };
      const outputs = await Promise.all(
        kinds.map((kind) => runHost(test, { ...settings[kind], LIC_SOURCE: kind }, files)),
      );
      expect(outputs.join('')).toBe('');
    });

    it('waits only once for a hung disk when a program with several local seats quits', async () => {
      expect(await runHost('hung-checkins', fromFile, { 'one.lic': await singleSeat({ count: 3 }) })).toBe('');
    });

    it('works in a plug-in that is linked with pkg-config', async () => {
      const link = `c++ -shared host/CMakeFiles/plug-in.dir/plug_in.cpp.o ${staticFlags} -o plug-in.so`;
      expect(await run(`${link}; host/loader ./plug-in.so`, paths)).toBe('');
    });

    it.for([
      ['recovers from a shortage of threads, descriptors and memory', 'host-shared shortage'],
      ['works in a child that was forked during its first call', 'host-static fork-at-start'],
    ])('%s, with a host name to look up', async ([, command]) => {
      expect(await run(`host/${command}`, { LIC_SERVERS: `localhost:${triad.basePort}` })).toBe('');
    });

    it.for(['shared', 'static'])('borrows with floating-point traps and a decimal comma: %s', async (kind) => {
      expect(await run(`env '${(await germanLocale()).join("' '")}' host/host-${kind} numbers`)).toBe('');
    });
  });

  const memory = ['AddressSanitizer and UndefinedBehaviorSanitizer', sanitizedBuild] as const;
  const threads = ['ThreadSanitizer', threadsBuild] as const;

  describe.for(isLong ? [memory, threads] : [memory])('under %s', ([, build]) => {
    let program: string;
    beforeAll(async () => {
      program = join(await build(), 'tests/api');
    });

    it.for(['threads', 'borrows'])('passes its tests of %s, with a host name to look up', async (group) => {
      // The sanitizers of these compilers can crash where the kernel places mappings very randomly.
      const command = `setarch --addr-no-randomize '${program}' ${group}`;
      expect(await run(command, { LIC_SERVERS: `localhost:${triad.basePort}` })).toBe('');
    });

    it.for(['system', 'boot', 'trial', 'sources', 'activation', 'hosted'])(
      'passes its tests without servers: %s',
      async (group) => {
        await using home = await TemporaryDirectory.make();
        const command = `cd '${home.path}'; setarch --addr-no-randomize '${program}' ${group}`;
        expect(await run(command, { ...asTrial, XDG_CONFIG_HOME: home.path })).toBe('');
      },
    );
  });

  it('passes its tests of threads with the OpenSSL of a release', { tags: 'long', timeout: 600_000 }, async () => {
    expect(await run(`'${await releasedBuild('linux-x64', ['api'])}/tests/api' threads`)).toBe('');
  });

  const missingWine = missingForWindows();

  describe.skipIf(missingWine !== '')(titled('on Windows, under Wine', missingWine), { tags: 'long' }, () => {
    let build: string;
    let wine: Wine;
    beforeAll(async () => {
      build = await windowsBuild();
      mkdirSync(directory.at('wine'));
      wine = new Wine(directory.at('wine'));
      const path = [join(build, 'prefix/bin'), join(windowsOpenssl, 'bin')].map(windowsPath).join(';');
      Object.assign(wine.env, variables, { WINEPATH: path, LIC_SERVERS: `localhost:${triad.basePort}` });
      await wine.boot();
    }, 900_000);
    afterAll(() => wine.shutDown());

    it.for([
      ['the DLL', '$(pkg-config --libs lic)'],
      ['the static library', '$(pkg-config --variable=libdir lic)/liblic.a $(pkg-config --static --libs lic)'],
    ])('runs the program of its README with %s', async ([, libraries]) => {
      const compile = `x86_64-w64-mingw32-gcc solver.c $(pkg-config --cflags lic) -L'${windowsOpenssl}/lib' ${libraries}`;
      await run(`${compile} -o wine/solver.exe`, { PKG_CONFIG_PATH: join(build, 'prefix/lib/pkgconfig') });
      expect(await wine.run('solver.exe')).toEqual({ code: 0, output: readmeOutput.replaceAll('\n', '\r\n') });
    });

    it('exports only its own functions', async () => {
      const table = await run(`x86_64-w64-mingw32-objdump -p '${build}/prefix/bin/liblic.dll'`);
      const names = table.match(/(?<=^\t\[ *\d+\] )[A-Za-z_]\w*$/gm);
      expect(names).toContain('lic_open');
      expect(names?.filter((name) => !name.startsWith('lic_'))).toEqual([]);
    });

    it.for(['threads', 'borrows'])('passes its tests of %s', async (group) => {
      expect(await wine.run(join(build, 'tests/api.exe'), group)).toEqual({ code: 0, output: '' });
    });

    function runWith(group: string, more: Readonly<Record<string, string>>): ReturnType<Wine['run']> {
      const before = { ...wine.env };
      Object.assign(wine.env, more);
      return wine.run(join(build, 'tests/api.exe'), group).finally(() => Object.assign(wine.env, before));
    }

    it.for(['system', 'boot', 'trial', 'activation', 'hosted', 'sources'])(
      'passes its tests without servers: %s',
      async (group) => {
        expect(await runWith(group, { ...asTrial, LIC_TRIAL: windowsPath(trial.path) })).toEqual({
          code: 0,
          output: '',
        });
      },
    );

    it("takes the single seat for its host id from a directory, and counts it in the machine's store", async () => {
      const { output } = await wine.run('reg', 'query', 'HKLM\\SOFTWARE\\Microsoft\\Cryptography', '/v', 'MachineGuid');
      const [, machineId = ''] = /REG_SZ\s+(\S+)/.exec(output) ?? [];
      const licenses = directory.at('wine/drive_c/für mich');
      const store = directory.at('wine/drive_c/ProgramData/acme/license-store');
      for (const path of [licenses, store]) mkdirSync(path, { recursive: true });
      writeFileSync(join(licenses, 'a.lic'), await singleSeat({}, { hostId: hostIdOf({ machineId: 'another' }) }));
      writeFileSync(join(licenses, 'b.LIC'), await singleSeat({}, { hostId: hostIdOf({ machineId }) }));
      const outcome = await runWith('single-seat', { LIC_SERVERS: '"C:/für mich/"', LIC_VENDOR_KEY: vendor.publicKey });
      expect(outcome).toEqual({ code: 0, output: 'C:\\für mich\\b.LIC' });
      expect(readdirSync(store)).toContain('licenses.store');
    });
  });
});
