import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorCode, silentLogger } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { createVirtualWorld } from '@lic/testkit';
import { expect, test, vi } from 'vitest';
import { silentHoldersMax } from '../../standalone/ledger-transaction.ts';
import { type Holder, parseStore, updateLicense } from '../../standalone/license-store.ts';
import { shownHostId } from '../../standalone/shown-host-id.ts';
import { testDirectory } from '../../testing/test-directory.ts';
import { unsigned } from '../../testing/vectors/decisions.ts';
import { fileLicenseStore } from '../file-stores.ts';
import { thisMachine } from '../this-machine.ts';
import { localSource } from './local-source.ts';
import { storeDirectories } from './store-path.ts';

const feature = { name: 'compare', version: '12.0', count: 1, days: 30 };

/** A trial on a machine whose clock stands at 2026-01-01. */
function machine() {
  const [licenseStore, runtime] = [join(testDirectory(), 'store'), createVirtualWorld({ seed: 1 }).runtime('desk')];
  const parts = { identity: { user: 'ann', host: 'desk' }, runtime, logger: silentLogger, licenseStore };
  return {
    runtime,
    trial: localSource(unsigned([feature]), { kind: 'trial' }, parts),
    holders: () => parseStore(readFileSync(licenseStore, 'utf8'), 'acme T-1').shared?.holders ?? {},
    /** As a client of another language would. */
    setHolders: (holders: Record<string, Holder>) =>
      updateLicense(fileLicenseStore(licenseStore), 'acme T-1', async ({ ledger, shared }) => ({
        ledger,
        shared: shared && { ...shared, holders },
      })),
  };
}

test("a trial starts with its first seat, and its end names this machine's host id", async () => {
  const { trial, runtime } = machine();
  expect([await trial.checkout('merge').catch(errorCode), await trial.hasBegun()]).toEqual(['UNKNOWN_FEATURE', false]);
  runtime.stepWall(10 * dayMs);
  const { expiresAt } = await trial.checkout('compare');
  expect([expiresAt, await trial.hasBegun()]).toEqual([new Date('2026-02-10'), true]);
  await expect(trial.checkout('compare')).rejects.toThrow(
    /^1 of 1 seats of "compare" are in use. Close another program that is using the feature on this machine, or ask the vendor for more seats.$/,
  );
  runtime.stepWall(30 * dayMs);
  await expect(trial.checkout('compare')).rejects.toThrow(shownHostId(await thisMachine.hostFacts()));
});

test('a seat whose holder was removed ends only if another client has taken it', async () => {
  const { trial, runtime, setHolders } = machine();
  const grant = await trial.checkout('compare');
  await setHolders({});
  expect([await trial.checkout('compare').catch(errorCode), grant.holds]).toEqual(['NO_SEATS', true]);
  const seats = [{ feature: 'compare', version: '11.0', count: 1 }];
  await setHolders({ other: { user: 'bob', host: 'desk', seenMs: runtime.now(), seats } });
  runtime.stepWall(72_999);
  expect(await trial.checkout('compare').catch(errorCode)).toBe('NO_SEATS');
  expect(grant.ended).toEqual({ code: 'reclaimed' });
  runtime.stepWall(1);
  expect((await trial.checkout('compare')).holds).toBe(true);
});

test('the store keeps the silent holders that were seen last', async () => {
  const { trial, holders, setHolders } = machine();
  const grant = await trial.checkout('compare');
  const ids = Array.from({ length: silentHoldersMax + 1 }, (_, at) => `${at}`);
  const silent = ids.map((id, seenMs) => [id, { user: 'bob', host: 'box', seenMs, seats: [] }]);
  await setHolders({ ...holders(), ...Object.fromEntries(silent) });
  await grant.checkin();
  expect(Object.keys(holders())).toEqual(ids.slice(1));
});

test('a held seat continues under a new edition', async () => {
  const { trial } = machine();
  const grant = await trial.checkout('compare');
  trial.replace(unsigned([{ ...feature, version: '13.0', days: 40 }]), { kind: 'file', path: '/new.lic' });
  expect(await trial.checkout('compare').catch(errorCode)).toBe('NO_SEATS');
  expect(grant).toMatchObject({ holds: true, expiresAt: new Date('2026-02-10') });
});

test('a local seat keeps the process alive, as a seat of servers does', async () => {
  const { trial, runtime } = machine();
  const cancel = vi.fn();
  const setTimer = vi.spyOn(runtime, 'setTimer').mockReturnValue({ cancel });
  await (await trial.checkout('compare')).checkin();
  expect(setTimer.mock.calls).toEqual([[15_000, expect.any(Function), { keepAlive: true }]]);
  expect(cancel).toHaveBeenCalled();
});

test.for([
  ['linux', '/var/lib', '/home/ann/.local/state'],
  ['darwin', '/Library/Application Support', '/home/ann/Library/Application Support'],
  ['win32', 'C:/ProgramData', 'D:/Local'],
] as const)("the machine's and the user's store on %s", ([platform, ...bases]) => {
  const env = { HOME: '/home/ann', LOCALAPPDATA: 'D:\\Local' };
  expect(storeDirectories('acme', { platform, env }).map((path) => path.replaceAll('\\', '/'))).toEqual(
    bases.map((base) => `${base}/acme/license-store`),
  );
});
