// The C client with software that Debian 12 does not have.
import { existsSync } from 'node:fs';
import { cSources, installedC, missingForC } from '@lic/support/c-build';
import { inTool } from '@lic/support/cache';
import { slowProfileSetting } from '@lic/support/patient-profile';
import { sh } from '@lic/support/shell';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { afterAll, beforeAll, expect, it } from 'vitest';

const openssl = inTool('static-openssl');
const mpich = inTool('mpich');

const timeout = 600_000;
let triad: TriadUnderTest;

beforeAll(async () => {
  triad = await TriadUnderTest.start([{ name: 'solve', version: '1.0', count: 3 }], [slowProfileSetting], 'tls');
  await triad.healthyLeader();
}, timeout);
afterAll(() => triad?.[Symbol.asyncDispose]());

const run = (...lines: readonly string[]): Promise<string> =>
  sh(
    [`export LIC_SERVERS=127.0.0.1:${triad.basePort} LIC_VENDOR_KEY=${triad.vendorKey}`, ...lines].join('\n'),
    triad.directory,
  );

it('builds both libraries with a static OpenSSL 3.6, and takes a seat', { timeout }, async ({ skip }) => {
  const missing = missingForC() || (existsSync(openssl) ? '' : "needs conda-forge's libopenssl-static");
  skip(missing !== '', missing);
  const output = await run(
    `cmake -S '${cSources}' --preset release -B build -DOPENSSL_ROOT_DIR='${openssl}'`,
    'ninja -C build lic_static hold',
    'build/tests/hold solve </dev/null',
  );
  expect(output).toMatch(/libcrypto\.a \(found suitable version "3\.6\..*^granted/ms);
});

it('holds a seat in each rank of an MPI program, and gives all back', { timeout }, async ({ skip }) => {
  const missing =
    missingForC('socat', 'ip', 'unshare') ||
    (existsSync(mpich) ? '' : "needs conda-forge's mpich") ||
    (process.getuid?.() === 0 ? '' : 'needs root');
  skip(missing !== '', missing);
  const prefix = await installedC();
  const mpi = `-I'${mpich}/include' -L'${mpich}/lib' -Wl,-rpath,'${mpich}/lib' -lmpi`;
  // MPI listens on every address. So it gets a network namespace, from which a Unix socket leads to a server.
  const inside = [
    'ip link set lo up',
    `socat TCP-LISTEN:${triad.basePort},bind=127.0.0.1,fork UNIX:server & trap "kill $!" EXIT`,
    `"${mpich}/bin/mpiexec" -launcher fork -hosts 127.0.0.1 -n 3 ./ranks`,
  ];
  const output = await run(
    `cc '${cSources}/tests/host/mpi.c' -I'${prefix}/include' '${prefix}/lib/liblic.a' ${mpi} -o ranks`,
    'socat UNIX-LISTEN:server,fork TCP:$LIC_SERVERS & trap "kill $!" EXIT',
    `unshare --net bash -ec '${inside.join('\n')}'`,
  );
  expect(output).toContain('3 ranks hold a seat\n');
  await triad.until('all seats are free', ({ grants }) => grants.length === 0);
});
