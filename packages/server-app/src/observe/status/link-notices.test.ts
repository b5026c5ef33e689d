import { LicError } from '@lic/interfaces';
import { noticeLine } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { type DialProgress, linkFailureOf, mostTelling } from '../../cluster/peers/link-failure.ts';
import { linkDownNotice, lostNotice } from './link-notices.ts';

const address = 'tls://lic3:7411';
const unaccepted: DialProgress = { isAccepted: false, isConnected: false };
const accepted: DialProgress = { isAccepted: true, isConnected: false };
const connected: DialProgress = { isAccepted: true, isConnected: true };
const failed = (cause: Error) => new LicError('DIAL_FAILED', "can't connect", { cause });
const system = (code: string, message: string) => failed(Object.assign(new Error(message), { code }));
const unknownName = failed(new LicError('DIAL_FAILED', 'no such host', { details: { lookup: 'name-unknown' } }));

it.each<[string, Error, DialProgress, RegExp]>([
  [
    'refused',
    new LicError('DIAL_REFUSED', ''),
    unaccepted,
    /Connections to tls:\/\/lic3:7411 fail: connection refused\. Start the server/,
  ],
  ['timeout', new LicError('DIAL_TIMEOUT', ''), unaccepted, /time out\. .* firewall/],
  ['timeout', new Error('aborted'), { ...unaccepted, isLate: true }, /time out/],
  ['silent', new Error('aborted'), { ...accepted, isLate: true }, /accepted, but get no response\. .* paused/],
  ['silent', new LicError('HANDSHAKE_TIMEOUT', ''), connected, /get no response/],
  ['name', unknownName, unaccepted, /no such host\. Correct the hostname in DNS/],
  [
    'certificate',
    system('CERT_HAS_EXPIRED', 'expired'),
    accepted,
    /rejected \(expired\)\. Correct `tls\.cert` on lic3/,
  ],
  ['certificate', system('UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'unknown CA'), accepted, /unknown CA/],
  ['certificate', system('ERR_TLS_CERT_ALTNAME_INVALID', 'another name'), accepted, /another name/],
  [
    'handshake',
    new LicError('PEER_SAYS_OTHER_INSTANCE', 'Another triad.'),
    connected,
    /connection was rejected: Another/,
  ],
  [
    'wrong-server',
    new LicError('WRONG_KEY', '', { details: { isKnown: true } }),
    connected,
    /wrong server: .* lic3 in DNS/,
  ],
  ['handshake', new LicError('WRONG_KEY', '', { details: { isKnown: false } }), connected, /DNS .* same license/],
  ['other', system('EHOSTUNREACH', 'no route'), unaccepted, /fail \(no route\)/],
])('explains the failure %s', (reason, error, progress, expected) => {
  const failure = linkFailureOf(error, address, progress);
  expect(failure.reason).toBe(reason);
  const line = noticeLine(lostNotice('lic3', { error: undefined, waitedMs: 0, failure }));
  expect(line).toMatch(expected);
  expect(line.includes('Start the server')).toBe(reason === 'refused');
  expect(linkDownNotice('lic3', failure).advice).not.toContain('Start the server');
});

it('prefers the failure that shows that the server runs, and among equal ones the first address', () => {
  const at = (address: string, reason: 'timeout' | 'certificate') => ({ address, reason, detail: '' });
  expect(mostTelling([at('a', 'timeout'), at('b', 'certificate'), at('c', 'certificate')])?.address).toBe('b');
});

it('shows a reason of a newer server by its detail', () => {
  expect(linkDownNotice('lic3', { reason: 'toString', address, detail: 'eclipse' }).text).toContain('fail (eclipse)');
});

it.each([
  ['PEER_UNREACHABLE', undefined, 'NO_CONNECTION'],
  ['PEER_UNREACHABLE', 'refused', 'NO_CONNECTION'],
  ['PEER_UNREACHABLE', 'certificate', 'OTHER'],
  ['PEER_TIMEOUT', undefined, 'OTHER'],
] as const)('a server that is lost with %s after the failure %s has the cause %s', (code, reason, cause) => {
  const failure = reason && { reason, address, detail: '' };
  expect(lostNotice('lic3', { error: new LicError(code, ''), waitedMs: 0, failure }).cause).toEqual({ code: cause });
});

it('gives the remedy of a rejected certificate also if both servers answer', () => {
  expect(linkDownNotice('lic3', { reason: 'certificate', address, detail: '' }).advice).toContain('`tls.cert` on lic3');
});
