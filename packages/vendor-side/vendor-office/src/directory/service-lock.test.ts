import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { sha256Hex } from '@lic/core';
import { runtime } from '@lic/runtime';
import { unreapedProcess } from '@lic/support/zombie';
import { describe, expect, it } from 'vitest';
import { lockWaitMs } from '../store/office-store.ts';
import { SampleOffice } from '../testing/sample-office.ts';
import { acquireLock } from './lock.ts';
import { OfficeDirectory } from './office-directory.ts';

/** The stamp of a process, as releases write it into their locks. */
function releasedBirthOf(pid: number): string {
  const startTicks = readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ')[21];
  return `${readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').slice(0, 8)}-${startTicks}`;
}

describe.skipIf(process.platform !== 'linux')('a process that was killed but not reaped (needs Linux)', () => {
  it('lets the service start again', async () => {
    await using sample = await SampleOffice.make();
    await using service = await unreapedProcess();
    const { directory } = sample.office;
    const path = sample.directory.at('.lic/service.pid');
    const textOf = (pid: number): string =>
      `${pid}\n${releasedBirthOf(pid)}\n${statSync(directory.path, { bigint: true }).ino}\n`;
    await directory.exclusively(async () => writeFileSync(path, textOf(service.pid)));
    await expect(directory.serve()).rejects.toThrow(`Process ${service.pid} is already serving this office`);
    await service.kill();
    await directory.serve();
    expect(readFileSync(path, 'utf8')).toBe(`${textOf(process.pid)}kernel\n`);
  });

  it.for([
    ['on this host loses its lock', hostname(), 'acquired'],
    ['with the id of a process on another host leaves that lock alone', 'elsewhere', 'OFFICE_BUSY'],
  ] as const)('%s', async ([, host, expected]) => {
    await using sample = await SampleOffice.make();
    await using clerk = await unreapedProcess();
    const locks = sample.directory.at('.lic/locks');
    mkdirSync(locks, { recursive: true });
    writeFileSync(`${locks}/${sha256Hex(host).slice(0, 12)}.${clerk.pid}.00.${releasedBirthOf(clerk.pid)}`, '');
    let monotonicMs = 0;
    const attempt = (): Promise<string> =>
      acquireLock({
        path: sample.directory.path,
        runtime: { ...runtime, monotonic: () => (monotonicMs += lockWaitMs) },
      }).then(
        () => 'acquired',
        ({ code }) => code,
      );
    expect(await attempt()).toBe('OFFICE_BUSY');
    await clerk.kill();
    expect(await attempt()).toBe(expected);
  });
});

it("tells the service's copy from a clone without opening the service's lock", async () => {
  await using sample = await SampleOffice.make();
  mkdirSync(sample.directory.at('.git'));
  const clerk = new OfficeDirectory(sample.directory.path);
  const stop = await sample.office.directory.serve();
  expect(clerk.mayBeClone()).toBe(false);
  await stop();
  // Locking a directory would fail.
  rmSync(sample.directory.at('.lic/service.lock'));
  mkdirSync(sample.directory.at('.lic/service.lock'));
  expect(clerk.mayBeClone()).toBe(true);
});
