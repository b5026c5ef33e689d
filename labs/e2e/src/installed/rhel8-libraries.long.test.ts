// The released executable on the versions of glibc and of GCC's libraries that RHEL 8 has.
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inTool } from '@lic/support/cache';
import { RunningProcess } from '@lic/support/lic-process';
import { outputOf } from '@lic/support/shell';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { expect, it } from 'vitest';
import { buildMsMax, releaseDirectory } from './artifacts.ts';

const prefix = inTool('rhel8-libraries');
const glibc = join(prefix, 'x86_64-conda-linux-gnu/sysroot/lib64');
const loader = join(glibc, 'ld-linux-x86-64.so.2');

it("keeps a seat through a failover on glibc 2.28 with GCC 8's libraries", { timeout: buildMsMax }, async ({
  skip,
}) => {
  skip(!existsSync(loader), 'needs glibc 2.28: node tooling/ci/tools.mjs rhel8-libraries');
  const lic = ['--library-path', `${glibc}:${prefix}/lib`, join(await releaseDirectory(), 'lic')];
  await using triad = await TriadUnderTest.startServers({
    features: [{ name: 'compare', version: '1.0', count: 2 }],
    scheme: 'tls',
    commandOf: () => [loader, ...lic],
  });
  const leader = await triad.healthyLeader();
  await using holder = new RunningProcess(loader, ...lic, 'checkout', 'compare', '--json', '--dir', triad.triadPath);
  await holder.line('"granted":true');
  const held = (await triad.status()).grants.map(({ id }) => id);

  // The loader would fall back to this machine's libraries.
  for (const pid of [triad.pidOf(leader), holder.pid]) {
    const libraries = (await readFile(`/proc/${pid}/maps`, 'utf8')).match(/\/\S+\.so[.\d]*$/gm) ?? [];
    expect(libraries).toContain(join(glibc, 'libc-2.28.so'));
    expect(libraries.filter((path) => !path.startsWith(prefix))).toEqual([]);
  }

  await triad.stopServer(leader, 'SIGKILL');
  await holder.line('"event":"resumed"');
  expect((await triad.status()).grants.map(({ id }) => id)).toEqual(held);
  const run = ['run', '--dir', triad.triadPath, '--feature', 'compare', '--', 'echo', 'seated'];
  expect(await outputOf([loader, ...lic, ...run])).toBe('seated\n');
  triad.startServer(leader);
  await triad.healthyLeader();
  await triad.agreed();
});
