import { readFileSync } from 'node:fs';
import { type Client, connectTo, createClient, type ServerConnection } from '@lic/client';
import type { StatusReport } from '@lic/protocol';
import { hourMs } from '@lic/runtime/internal/durations';
import { adminTokenPath } from '@lic/support/triad-status';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { tcp } from '@lic/transport-tcp';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { writtenBytes } from '../nemesis/disk-faults.ts';
import { isHealthy, statusOf } from '../servers/health.ts';
import { LabDisks } from '../servers/lab-disks.ts';
import { limitProcess } from '../servers/process-limits.ts';
import { missingForSmallDisk } from '../servers/small-disk.ts';
import { missingForWrongClock, withClockOff } from '../servers/wrong-clock.ts';

const missing = missingForSmallDisk() || missingForWrongClock();
const boundMs = 180_000;
/** A policy of the largest size without rules. It only fills the log. */
const largePolicy = `policy: 1\n#${'x'.repeat(399_900)}\n`;
/** Several times the capacity of the preallocated segments. */
const policiesMax = 400;

describe.skipIf(missing !== '')(`a server on a failing machine${missing === '' ? '' : ` (${missing})`}`, () => {
  let disks: LabDisks;
  let triad: TriadUnderTest;
  let client: Client;
  /** Sent to a server without faults. */
  let witness: ServerConnection;

  beforeAll(async () => {
    disks = new LabDisks();
    triad = await TriadUnderTest.startServers({
      features: [{ name: 'compare', version: '12.0', count: 5 }],
      settings: { profile: 'lan' },
      dataOf: (name) => disks.dataOf(name),
    });
    const trust = { vendorKey: triad.vendorKey, transports: [tcp()] };
    client = createClient({ ...trust, servers: triad.addresses('tcp'), identity: { user: 'ann', host: 'desk' } });
    witness = await connectTo(triad.addresses('tcp')[2] as string, { ...trust, answerTimeoutMs: 30_000 });
  }, 2 * boundMs);

  afterAll(async () => {
    witness?.close();
    await client?.close();
    await triad?.[Symbol.asyncDispose]();
    disks?.[Symbol.dispose]();
  });

  const status = (what: string, holds: (report: StatusReport) => boolean | Promise<boolean>): Promise<StatusReport> =>
    until(
      what,
      async () => {
        const report = await witness.status();
        return (await holds(report)) ? report : undefined;
      },
      { boundMs },
    );
  const allInSync = () => status('all servers are in sync', isHealthy);
  const troubleOf = (report: StatusReport, server: string) => statusOf(report, server).trouble;
  const work = () => client.withLicense('compare', () => {});

  /** Writes to the log, beyond the preallocated files, until a server reports a problem. Returns the report. */
  async function fillLog(server: string): Promise<string | undefined> {
    const token = readFileSync(adminTokenPath(triad.dataOf('secondary-2')), 'utf8').trim();
    for (let written = 0; written < policiesMax; written++) {
      const trouble = troubleOf(await witness.status(), server);
      if (trouble !== undefined) return trouble;
      // The outcome of the write that meets the fault is unknown.
      await witness.admin({ verb: 'policyApply', text: largePolicy }, token).catch(() => {});
    }
    return troubleOf(await status(`${server} can't write`, (one) => troubleOf(one, server) !== undefined), server);
  }

  it(
    'reports a full disk, hands leadership over, and continues when there is space',
    async () => {
      await status('the primary is the leader', (report) => isHealthy(report) && report.inControl === 1);
      disks.of('primary').fill();
      expect(await fillLog('primary')).toMatch(/^No space left for the log in .*ENOSPC/);
      await status('another server is the leader', ({ inControl }) => inControl !== null && inControl !== 1);
      await work();
      disks.of('primary').empty();
      await allInSync();
      expect(triad.logOf('primary').join('\n')).toContain('the disk no longer accepts writes');
    },
    3 * boundMs,
  );

  it(
    'reports a write that a file-size limit has cut short, and repeats the write afterwards',
    async () => {
      await allInSync();
      const limit = writtenBytes(disks.logOf('secondary-1')) + 100;
      const heal = limitProcess(triad.pidOf('secondary-1'), 'fsize', limit);
      await work();
      const report = await status('secondary-1 is in trouble', (one) => troubleOf(one, 'secondary-1') !== undefined);
      expect(troubleOf(report, 'secondary-1')).toMatch(/^No space left for the log in .*EFBIG/);
      heal();
      await allInSync();
    },
    3 * boundMs,
  );

  it(
    'reports a lack of file descriptors, and continues once the limit is raised',
    async () => {
      await allInSync();
      const heal = limitProcess(triad.pidOf('secondary-1'), 'nofile', 3);
      expect(await fillLog('secondary-1')).toMatch(
        /is temporarily unwritable .*EMFILE.* raise the limit on open files/,
      );
      heal();
      await allInSync();
    },
    3 * boundMs,
  );

  it(
    'waits for a disk that is read-only when it starts',
    async () => {
      await allInSync();
      await triad.stopServer('secondary-1', 'SIGKILL');
      disks.of('secondary-1').setReadOnly(true);
      triad.startServer('secondary-1');
      await until(
        'secondary-1 says what it waits for',
        async () => triad.logOf('secondary-1').find((line) => line.includes('EROFS')),
        { boundMs },
      );
      disks.of('secondary-1').setReadOnly(false);
      await allInSync();
      expect(triad.isUp('secondary-1')).toBe(true);
    },
    3 * boundMs,
  );

  it(
    'raises an alarm if its clock is an hour off, and does not affect the other servers',
    async () => {
      await allInSync();
      await triad.stopServer('secondary-1', 'SIGKILL');
      triad.startServer('secondary-1', withClockOff('+1h'));
      const report = await status('a clock alarm', (one) => statusOf(one, 'secondary-1').clockAlarm === true);
      expect(Math.abs((statusOf(report, 'secondary-1').clockOffsetMs ?? 0) - hourMs)).toBeLessThan(hourMs / 60);
      await work();
      const { licenseTime } = await witness.status();
      expect(Math.abs(Date.parse(licenseTime ?? '') - Date.now())).toBeLessThan(hourMs / 2);
    },
    3 * boundMs,
  );
});
