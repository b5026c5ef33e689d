import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { lic } from '@lic/command/src/testing/lic.ts';
import { checkUsage, type UsageLine } from '@lic/core';
import { decodeCommand } from '@lic/core/internal/ledger';
import type { LogEntry } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { ledgerChunksIn } from '@lic/server/src/backup/backup-file.ts';
import { readBackup } from '@lic/server/src/backup/read-backup.ts';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { linesOfPaths } from '@lic/usage/node';
import { describe, expect, it } from 'vitest';
import {
  applyAll,
  commandsIn,
  type HalfPolicy,
  largePolicy,
  ledgerOf,
  type Moment,
  moments,
  type WholeLedger,
} from './incidents.ts';
import { unpackLogs } from './packed-logs.ts';

/** Defines the tests of a sample's `incidents/`. `directory` returns its path within a test. */
export function testIncidents(directory: () => string, tags: 'guarantee' | 'slow'): void {
  const at = (name: string): string => join(directory(), name);
  const ledgerAt = (moment: Moment): Promise<WholeLedger> => ledgerOf(ledgerChunksIn(at(`${moment}.backup`)));
  const readVendorKey = (): Promise<string> => readFile(at('vendor.pub'), 'utf8');
  const readCommands = async (): Promise<readonly LogEntry[]> => {
    await using log = await TemporaryDirectory.make();
    await cp(at('data/log'), log.path, { recursive: true });
    await unpackLogs(log.path);
    return await commandsIn(log.path);
  };

  describe('after incidents', { tags }, () => {
    it('replays its log through the state of each backup, and from each snapshot to the same end', async () => {
      const commands = await readCommands();
      const added = ['configure', 'retireSettings', 'clock', 'resetTime', 'policyPart', 'yield', 'prolongWait'];
      expect(commands.map(({ data }) => decodeCommand(data).kind)).toEqual(expect.arrayContaining(added));
      const whole = await ledgerOf();
      const indexByHash = new Map<string, number>();
      for (const command of commands) {
        await applyAll(whole, [command]);
        indexByHash.set(whole.hash(), command.index);
      }

      const half: HalfPolicy = JSON.parse(await readFile(at('half-policy.json'), 'utf8'));
      const halfway = await ledgerOf(ReadableStream.from(half.chunks.map((chunk) => Buffer.from(chunk, 'base64'))));
      expect([halfway.policy(), indexByHash.get(halfway.hash())]).toEqual([null, half.index]);
      for (const restored of [halfway, ...(await Promise.all(moments.map(ledgerAt)))]) {
        const from = indexByHash.get(restored.hash());
        expect(from).toBeDefined();
        await applyAll(
          restored,
          commands.filter(({ index }) => index > from!),
        );
        expect(restored.hash()).toBe(whole.hash());
      }
      expect(whole.policy()?.text === largePolicy).toBe(true);
    });

    it('has a changed lease, and the earlier one while a seat is held under it', async () => {
      const ledger = await ledgerAt('changed-lease');
      expect(ledger.summary().settings).toMatchObject({ leaseMs: 20_000 });
      expect(ledger.earlierSettings()).toMatchObject({ leaseMs: 30_000 });
      expect([...ledger.grants()]).toMatchObject([{ user: 'ann', leaseMs: 30_000 }]);
    });

    it('has a step of license time, whose reset brings a borrow back and moves used units', async () => {
      const [wrong, reset] = [await ledgerAt('wrong-time'), await ledgerAt('time-reset')];
      const { licenseTimeMs, timeSteps } = wrong.summary();
      expect((licenseTimeMs - timeSteps.withoutStepsMs!) / dayMs).toBeCloseTo(800, 1);
      expect([...wrong.grants()]).toEqual([]);
      expect(wrong.pools()).toMatchObject([{ inUse: 0 }, { feature: 'render', inUse: 7 }]);

      expect(reset.summary().timeSteps.resets).toBe(1);
      expect([...reset.grants()]).toMatchObject([{ user: 'ann', state: 'borrowed' }]);
      expect(reset.pools()).toMatchObject([{ inUse: 1 }, { feature: 'render', inUse: 12 }]);
    });

    it('has a complete backup of stopped servers', async () => {
      const { head, damage } = await readBackup(at('stopped.backup'));
      expect({ damage, compared: head.stopped?.compared.length }).toEqual({ damage: null, compared: 3 });
    });

    it('yields to another instance, and then waits for the lease that this one may have had', async () => {
      const yielding = await ledgerAt('yielding');
      const server = yielding.license()?.servers[2]?.key;
      expect(yielding.summary()).toMatchObject({ isYielding: true, rivals: [{ server, hasRejoined: false }] });
      const reopening = await ledgerAt('other-gone');
      expect(reopening.summary()).toMatchObject({ isYielding: false, isOpen: false, rivals: [] });
      expect(reopening.openingTimes(0).othersInMs).toBeGreaterThan(600_000);
    });

    it('has a whole usage record, whose report counts the real time and credits a refund', async () => {
      const vendorKey = await readVendorKey();
      const lines: (UsageLine | undefined)[] = [];
      const verdict = await checkUsage(linesOfPaths([at('data')]), { vendorKey, visit: (line) => lines.push(line) });
      expect(verdict).toMatchObject({ broken: null, first: { record: 1 }, signed: expect.anything() });
      expect(lines).toEqual(
        expect.arrayContaining([
          expect.objectContaining({ kind: 'unconsumed', user: 'ann', project: 'bridge', request: expect.any(String) }),
          expect.objectContaining({ kind: 'clock', step: 'accepted' }),
          expect.objectContaining({ kind: 'timeReset' }),
        ]),
      );

      const { stdout, stderr } = await lic('report', at('data'), '--vendor-key', vendorKey, '--json');
      const report = JSON.parse(stdout);
      expect(Date.parse(report.to) - Date.parse(report.from), stderr).toBeLessThan(2 * dayMs);
      expect(report.units).toMatchObject([{ feature: 'render', used: 12, users: [{ user: 'ann', used: 12 }] }]);
    });
  });
}
