import { LicError } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import { expect, it } from 'vitest';
import { bestReport, type StatusAnswer, unwrapped } from './requests.ts';

function answer(isFull: boolean, changes: Partial<StatusReport>): StatusAnswer {
  const report: StatusReport = {
    quorum: true,
    stale: false,
    degraded: false,
    inControl: 1,
    term: 7,
    licenseHash: null,
    licenseTime: null,
    open: true,
    stateHash: null,
    hashIndex: 100,
    servers: [],
    pools: [],
    grants: [],
    grantsCut: false,
    sessions: 0,
    notices: [],
    noticeDetails: [],
    ...changes,
  };
  return { server: { name: '', address: 'tcp://127.0.0.1:7411', rank: undefined, token: undefined }, report, isFull };
}

it('prefers a report with names to a masked one that is a few entries newer', () => {
  const [full, masked] = [answer(true, { hashIndex: 100 }), answer(false, { hashIndex: 103 })];
  expect(bestReport([masked, full])).toMatchObject({ hashIndex: 100 });
});

it("prefers the leader's own report, since a standby of an older release drops the flags of cut lists", () => {
  const relayed = { ...answer(true, { hashIndex: 103 }), from: { name: 'birch', rank: 2 } };
  const own = { ...answer(true, { poolsCut: true }), from: { name: 'ash', rank: 1 } };
  expect(bestReport([relayed, own])).toMatchObject({ poolsCut: true });
});

it('takes the newest report where no server has a quorum', () => {
  const without = { quorum: false, inControl: null };
  const [full, newer] = [answer(true, without), answer(false, { ...without, hashIndex: 103 })];
  expect(bestReport([full, newer])).toMatchObject({ hashIndex: 103 });
  expect(bestReport([newer, answer(false, {})])).toMatchObject({ quorum: true });
});

it('does not tell a hosted customer to update servers that are too old for a command', () => {
  const refusal = new LicError('REFUSED', 'Reworded.', { details: { code: 'BAD_MESSAGE', path: 'request.verb' } });
  expect(String(unwrapped(refusal))).toContain('Update all servers');
  expect(String(unwrapped(refusal, { access: { id: 'id', secret: 'secret' } }))).toContain('your vendor');
});
