// The sentences are copied from the commits of the releases. Never reword them.
import { describe, expect, test } from 'vitest';
import { isDefaultReason, saysNoConnection } from './legacy-wording.ts';
import { isDiskFull, troubleCodeOf, troubleText } from './trouble.ts';

const damage = '/data/log/1.seg is damaged at byte 40: A record has a wrong checksum.';
const olderCopy =
  'This data directory is older than what the server has acknowledged (known to k1): an older copy was restored. It does not vote';

describe('the trouble of an older server', () => {
  test.each([
    ['0.0.0 to 0.1.0', `${damage} It is refilled from the other servers by lic repair.`, 'LOG_DAMAGED', damage],
    ['0.2.0 to 1.0.0', `${damage} It is resynced from the other servers by lic repair.`, 'LOG_DAMAGED', damage],
    [
      '0.0.0 to 0.1.0',
      `${olderCopy}; it is refilled from the other servers by lic repair.`,
      'LOG_OUTDATED',
      `${olderCopy}.`,
    ],
    [
      '0.2.0 to 1.0.0',
      `${olderCopy}; it is resynced from the other servers by lic repair.`,
      'LOG_OUTDATED',
      `${olderCopy}.`,
    ],
  ])('%s: %s', (_releases, trouble, code, text) => {
    expect([troubleCodeOf({ trouble }), troubleText({ trouble })]).toEqual([code, text]);
  });

  test.each([
    [
      '0.0.0',
      'DISK_FAILED',
      'The disk under the log in /data failed (EIO). What was not acknowledged does not count. Mend the disk, then restart the server.',
    ],
    [
      '0.1.0 to 0.9.0',
      'DISK_FAILED',
      'The disk under the log in /data failed (EIO). Unacknowledged writes may be lost. Repair the disk, then restart the server.',
    ],
    [
      '1.0.0',
      'DISK_FAILED',
      'The disk that holds the log in /data failed (EIO). Unacknowledged writes may be lost. Repair the disk, then restart the server.',
    ],
    [
      '0.0.0',
      'DISK_FULL',
      'No space left for the log in /data (EDQUOT). Nothing of this write counts. Free space; the next write tries again.',
    ],
    [
      '0.1.0 to 0.9.0',
      'DISK_FULL',
      'No space left for the log in /data (EDQUOT). This write was discarded. Free space; the next write tries again.',
    ],
    [
      '1.0.0',
      'DISK_FULL',
      'No space left for the log in /data (EDQUOT). This write was discarded. Free up disk space; the next write will try again.',
    ],
    ['0.0.0 to 0.9.0', 'IDENTITY_IN_USE', 'another process answers under this identity key (IDENTITY_IN_USE)'],
    ['0.0.0 to 0.9.0', 'IDENTITY_IN_USE', 'IDENTITY_IN_USE: two processes answer under the identity of ash (k1)'],
    ['1.0.0', 'IDENTITY_IN_USE', 'IDENTITY_IN_USE: two processes are using the identity of ash (k1)'],
    ['1.0.0', 'IDENTITY_IN_USE', 'another process is using this identity key (IDENTITY_IN_USE)'],
    [
      '0.0.0 to 1.0.0',
      'FORMING',
      "cedar can't be reached. All servers must be up to form. To form without it, run lic form.",
    ],
    ['0.0.0 to 1.0.0', 'FORMING', 'all servers are there.'],
    ['0.0.0', 'FORMING', 'ash is about to offer.'],
    ['0.1.0 to 1.0.0', 'FORMING', 'ash is about to start forming the triad.'],
    ['0.0.0 to 0.9.0', 'FORMING', 'ash is about to form with this server.'],
    ['1.0.0', 'FORMING', 'ash is about to form a triad with this server.'],
    ['0.0.0 to 1.0.0', 'OTHER', "cedar (IDENTITY_IN_USE: refused) can't be reached. All servers must be up to form."],
    ['1.0.0', 'OTHER', "This server's log has diverged from the logs of the other servers."],
  ])('%s, %s: %s', (_releases, code, trouble) => {
    expect([troubleCodeOf({ trouble }), troubleText({ trouble })]).toEqual([code, trouble]);
    expect(isDiskFull({ trouble })).toBe(code === 'DISK_FULL');
  });

  test('a disk that failed because it was full counts as both', () => {
    const trouble =
      'The disk that holds the log in /data failed (ENOSPC: no space left on device, fdatasync). Unacknowledged writes may be lost. Repair the disk, then restart the server.';
    expect([troubleCodeOf({ trouble }), isDiskFull({ trouble })]).toEqual(['DISK_FAILED', true]);
  });
});

test.each([
  ['0.1.0 to 1.0.0', '', true],
  ['0.5.0 to 0.9.0', ' Nothing listens at tcp://ash:1.', true],
  ['1.0.0', ' Connections to tcp://ash:1 fail: connection refused.', true],
  ['0.5.0 to 1.0.0', ' Connections to tcp://ash:1 time out.', true],
  ['0.5.0 to 1.0.0', ' Connections to tcp://ash:1 fail (EHOSTUNREACH).', true],
  ['0.5.0 to 0.9.0', ' Connections to tcp://ash:1 are accepted, but get no answer.', false],
  ['1.0.0', ' Connections to tcp://ash:1 are accepted, but get no response.', false],
])('a lost server as %s reports it:%s', (_releases, why, isUnconnected) => {
  expect(saysNoConnection(`The server does not answer.${why}`)).toBe(isUnconnected);
});

test('the default reasons of 0.0.0 to 1.0.0 are recognized', () => {
  const reasons = ['revoked by an administrator', 'removed by an administrator', 'left the company'];
  expect(reasons.map(isDefaultReason)).toEqual([true, true, false]);
});
