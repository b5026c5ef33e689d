import { LicError, type SharedConsensus } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { licenseText } from '../sessions/testing/licenses.ts';
import type { TestTriad } from '../sessions/testing/test-triad.ts';
import type { Server } from './public-interface.ts';
import { startBeside, startPrimary } from './shared-servers.test.fixture.ts';

const diskFull = new LicError('STORE_FULL', 'The disk is full.', { retryable: true });

/** How `secondary` describes itself in its status. */
async function ownEntry(triad: TestTriad, server: Server) {
  return (await triad.during(server.status())).servers.find(({ name }) => name === 'secondary');
}

/** Starts `secondary` with another way of joining the log. */
function startJoining(triad: TestTriad, join: SharedConsensus['join'], readLicense?: () => Promise<string>) {
  const consensus = { ...triad.service.engine('secondary'), join };
  return startBeside(triad, 'secondary', { consensus, ...(readLicense && { readLicense }) });
}

it('names the cause for which the shared log makes a server wait', async () => {
  const triad = await startPrimary();
  const server = await startJoining(triad, ({ onWaiting }) => {
    onWaiting('Not now.', { code: 'SHARED_LOG_REFUSED' });
    return new Promise(() => {});
  });
  expect(await ownEntry(triad, server)).toMatchObject({
    trouble: 'Not now.',
    troubleCause: { code: 'SHARED_LOG_REFUSED' },
  });
});

it.each([
  ['SHARED_LOG_REFUSED', new LicError('CONSENSUS_REFUSED', 'Not you.')],
  ['DISK_FULL', diskFull],
])('names %s as the cause of a failed join', async (code, error) => {
  const triad = await startPrimary();
  const server = await startJoining(triad, () => Promise.reject(error));
  expect(await ownEntry(triad, server)).toMatchObject({ trouble: error.message, troubleCause: { code } });
});

it('names the cause of a failed restart, and meanwhile tells clients to try another server', async () => {
  const triad = await startPrimary();
  const license = await licenseText({ servers: 3 });
  let isReadable = true;
  const server = await startJoining(
    triad,
    () => Promise.reject(new LicError('STORE_FAILED', 'The log has failed.')),
    () => (isReadable ? Promise.resolve(license) : Promise.reject(diskFull)),
  );
  isReadable = false;
  await triad.pass(5_100);
  expect(await ownEntry(triad, server)).toMatchObject({
    trouble: expect.stringContaining('The restart failed'),
    troubleCause: { code: 'DISK_FULL' },
  });
  const ann = await triad.client('ann', { to: 'secondary' });
  expect(await ann.checkout()).toMatchObject({ code: 'NOT_READY', message: expect.stringContaining('is stopping') });
});

it('names a duplicate identity', async () => {
  const triad = await startPrimary();
  const first = await startBeside(triad, 'secondary');
  await triad.until(() => first.inspect().state === 'standby');
  const clone = await startBeside(triad, 'secondary', { machine: 'clone' });
  await triad.until(() => clone.inspect().state === 'fenced');
  expect(await ownEntry(triad, clone)).toMatchObject({ troubleCause: { code: 'IDENTITY_IN_USE' } });
});

it('recovers a server that has seen the shared log restored', async () => {
  const triad = await startPrimary();
  const { server } = triad.leader;
  const restore = triad.service.backUp();
  await (await triad.client()).hold();
  restore();
  await triad.until(() => server.inspect().state === 'fenced');
  const [own] = (await triad.during(server.status())).servers;
  expect(own?.troubleCause?.code).not.toBe('IDENTITY_IN_USE');
  await triad.admin({ verb: 'recover' }, 'primary');
  await triad.until(() => server.inspect().ledger.summary().recoveredAtMs !== null);
  expect(await (await triad.client('bob')).checkout()).toMatchObject({ denial: { code: 'NOT_OPEN_YET' } });
});
