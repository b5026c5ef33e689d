import { notice, type StatusReport } from '@lic/protocol';
import { expect, it } from 'vitest';
import { isFromOlderRelease, olderReleaseError } from './server-release.ts';

type Server = StatusReport['servers'][number];

/** The report of the standby `ash`, whose leader is `birch`. It has no ledger version. */
function reportOf(
  changes: Partial<StatusReport>,
  ash: Partial<Server> = {},
  birch: Partial<Server> = {},
): StatusReport {
  return {
    quorum: true,
    stale: false,
    degraded: false,
    inControl: 2,
    term: 7,
    licenseHash: 'hash',
    licenseTime: null,
    open: true,
    stateHash: null,
    hashIndex: null,
    servers: [
      { rank: 1, name: 'ash', state: 'standby', addresses: [], ...ash },
      { rank: 2, name: 'birch', state: 'in-control', addresses: [], ...birch },
    ],
    pools: [],
    grants: [],
    grantsCut: false,
    sessions: 0,
    notices: [],
    noticeDetails: [],
    ...changes,
  };
}

const stale = { quorum: false, stale: true, inControl: null };
const lost = notice('SERVER_LOST', 'The server does not answer.');
const lostWithCause = { ...lost, cause: { code: 'NO_CONNECTION' } };
/** The version of a program that embeds a supported server. */
const embedded = { version: '0.3.0' };

it.each([
  ['a quorum without a ledger version', reportOf({})],
  ['a trouble without a cause', reportOf(stale, { trouble: 'Forming.' })],
  ['a lost server without a cause', reportOf({ ...stale, noticeDetails: [lost] })],
  ['an older version during an election', reportOf(stale, { version: '0.9.0' })],
])('recognizes an older release by %s', (_, report) => {
  expect(isFromOlderRelease(report, 'ash')).toBe(true);
});

it.each([
  ['a ledger version', reportOf({ ledgerVersion: 15 }, embedded)],
  ['a trouble with a cause', reportOf(stale, { ...embedded, trouble: 'Forming.', troubleCause: { code: 'FORMING' } })],
  ['a lost server with a cause', reportOf({ ...stale, noticeDetails: [lostWithCause] }, embedded)],
  ['a quorum that has no license yet', reportOf({ licenseHash: null }, { version: '1.1.0' })],
  ['no version during an election', reportOf(stale)],
  ['the trouble of another server', reportOf(stale, {}, { trouble: 'Forming.' })],
])('accepts a report with %s', (_, report) => {
  expect(isFromOlderRelease(report, 'ash')).toBe(false);
});

const route = { address: 'tls://ash:7411', isHosted: false };

it.each([
  ['1.0.0', '1.1.0', 'The server "ash" at tls://ash:7411 runs lic 1.0.0, but'],
  ['1.1.0', '0.9.0', 'The leader "birch" runs lic 0.9.0, but'],
  ['7.2', '7.2', 'The server "ash" at tls://ash:7411, or its leader "birch", runs an older release of lic, but'],
])('names the older server if a standby reports %s and its leader %s', (ash, birch, text) => {
  const { message } = olderReleaseError(reportOf({}, { version: ash }, { version: birch }), 'ash', route);
  expect(message).toContain(text);
  expect(message).toContain('stop all servers');
});

it('does not tell a hosted customer to upgrade the servers', () => {
  const { message } = olderReleaseError(reportOf({}), 'birch', { ...route, isHosted: true });
  expect(message).toContain('until your vendor has upgraded');
});
