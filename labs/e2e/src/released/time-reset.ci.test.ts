// @module-tag long
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseLicense } from '@lic/core';
import { dayMs } from '@lic/runtime/internal/durations';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { describePreviousRelease } from './previous-release.ts';
import { today } from './releases.ts';
import { clientOf, features } from './seats.ts';

describePreviousRelease((released) => {
  it("as an office, files today's statement after a wrong year was reset, which has left the record whole", async () => {
    await using folder = await TemporaryDirectory.make();
    const setClocks = async (aheadMs: number): Promise<void> => {
      await writeFile(folder.at('shift.new'), String(aheadMs));
      await rename(folder.at('shift.new'), folder.at('shift'));
    };
    await setClocks(0);
    const node = [process.execPath, '--import', new URL('../shifted-clock.mjs', import.meta.url).href];
    await using triad = await TriadUnderTest.startServers({
      features,
      settings: { failback: 'sticky', usage: { keepDays: 30 } },
      commandOf: () => ['env', `CLOCK_SHIFT_FILE=${folder.at('shift')}`, ...node, today.lic],
    });
    const site = (...args: readonly string[]) => runLic([...args, '--dir', triad.triadPath]);
    const office = (...args: readonly string[]) =>
      runLic(args, { LIC_OFFICE: folder.at('office') }, '', released().lic);
    const isAhead = async () => Date.parse((await triad.status()).licenseTime ?? '') > Date.now() + dayMs;
    const { id, vendor, licensee } = parseLicense(await readFile(join(triad.triadPath, 'license.json'), 'utf8'));
    await office('office', 'init', '--vendor', vendor);
    await site('request', '-o', folder.at('request.json'));
    const customer = ['--request', folder.at('request.json'), '--licensee', licensee, '--supersedes', id];
    const order = ['--no-bind-hosts', '--product', 'studio=25', '--for', '1y', '--yes', '-o', folder.at('new.lic')];
    await office('issue', 'test', '-k', join(triad.triadPath, 'vendor/vendor.key'), ...customer, ...order);
    await using ann = clientOf(today, triad, 'tcp', 'ann');
    await ann.checkout('compare');

    await setClocks(800 * dayMs);
    await until('the wrong year', async () => (await site('time', 'accept')) && isAhead());
    await setClocks(0);
    await until('the reset', async () => (await site('time', 'reset', '--yes')) && !(await isAhead()));

    const report = JSON.parse((await site('report', '--json')).stdout);
    expect(report).toMatchObject({ record: { valid: true, first: { record: 1 } }, users: [{ user: 'ann' }] });
    expect(Date.parse(report.to)).toBeLessThan(Date.now() + dayMs);
    expect(report.pools[0].seatMs).toBeLessThan(dayMs);
    await site('statement', '--month', report.to.slice(0, 7), '-o', folder.at('statement.json'));
    const checked = await office('statement', 'check', folder.at('statement.json'));
    expect(checked.stdout + checked.stderr).toContain('The servers recorded TIME_RESET once.');
    expect(await site('backup', folder.at('triad.backup'))).toMatchObject({ code: 0 });
    expect(await runLic(['restore', folder.at('triad.backup'), '--check'])).toMatchObject({ code: 0 });
  });
});
