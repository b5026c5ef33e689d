import { expect, it } from 'vitest';
import type { LinkFailureReason } from '../../cluster/peers/link-failure.ts';
import { PathHistory, type Visit } from './path-history.ts';

const address = 'tls://lic2:7411';
const failed = (reason: LinkFailureReason): Visit => ({ address, failure: { reason, address, detail: '' } });
const answered = (roundTripMs = 1): Visit => ({ address, reading: { roundTripMs, largeMessage: 'arrived' } });
const lossy: Visit = { address, reading: { roundTripMs: 1, largeMessage: 'lost' } };
const thrice = (visit: Visit): Visit[] => [visit, visit, visit];
const timeout = failed('timeout');

function findingsOf(visits: readonly Visit[], peer: 'heard' | 'silent' = 'heard') {
  const history = new PathHistory();
  for (const visit of visits) history.add([visit], peer);
  return history.findings;
}

it.each(['timeout', 'silent', 'wrong-server', 'other'] as const)('reports three failures in a row: %s', (reason) => {
  expect(findingsOf([answered(), ...thrice(failed(reason))]).failures).toMatchObject([{ reason, address }]);
});

it.each([
  ['has never answered, as behind NAT', thrice(timeout)],
  ['answers now and then', [answered(), timeout, timeout, answered(), timeout]],
  ['answers again', [answered(), ...thrice(timeout), answered()]],
  ['refuses the probe', [answered(), ...thrice(failed('handshake'))]],
])('reports no address that %s', (_, visits) => {
  expect(findingsOf(visits).failures).toEqual([]);
});

it('reports a name that has always led to the wrong server, unless another address leads to the right one', () => {
  expect(findingsOf(thrice(failed('wrong-server'))).failures).toHaveLength(1);
  const history = new PathHistory();
  for (const visit of thrice(failed('wrong-server')))
    history.add([visit, { ...answered(), address: 'tls://direct:7411' }], 'heard');
  expect(history.findings.failures).toEqual([]);
});

it('forgets readings that three checks could not repeat', () => {
  const findings = findingsOf([...thrice(lossy), ...thrice(failed('handshake'))]);
  expect(findings).toEqual({ failures: [], losesLargeMessages: false, roundTripMs: 0 });
});

it('reports no address of a peer that is silent on its link too', () => {
  expect(findingsOf([answered(), ...thrice(timeout)], 'silent').failures).toEqual([]);
});

it('reports large messages from the third loss until one arrives', () => {
  expect(findingsOf([lossy, lossy]).losesLargeMessages).toBe(false);
  expect(findingsOf(thrice(lossy)).losesLargeMessages).toBe(true);
  expect(findingsOf([...thrice(lossy), answered()]).losesLargeMessages).toBe(false);
});

it('reports the shortest of the last three round trips', () => {
  expect(findingsOf([answered(900), answered(900)]).roundTripMs).toBe(0);
  expect(findingsOf([answered(1), answered(900), answered(700), answered(800)]).roundTripMs).toBe(700);
});
