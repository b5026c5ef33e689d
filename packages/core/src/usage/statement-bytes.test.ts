import { expect, it } from 'vitest';
import { canonicalize } from '../json/canonicalize.ts';
import { type Statement, signedBytesInSteps, statementSignedBytes } from './statement.ts';

const at = '2026-11-01T00:00:00.000Z';
const position = { record: 1, hash: '0'.repeat(64) };
const row = { version: '1.0', peak: 2, seatHours: 0.5, overdraftPeak: 0, overdraftHours: 0 };
const unsigned: Omit<Statement, 'signature'> = {
  licStatement: 1,
  month: '2026-11',
  from: at,
  to: at,
  incomplete: ['MONTH_NOT_OVER'],
  seats: Array.from({ length: 20 }, (_, index) => ({ ...row, feature: `f${index}` })),
  units: [],
  recoveries: 0,
  recoveryLog: [{ at, lastUseAt: null }],
  incidents: [],
  licenses: [{ hash: position.hash, ids: ['größe'] }],
  after: position,
  head: position,
  instance: 'one',
  signedAt: at,
  key: 'ed25519:gTl3Dqh9F19Wo1Rmw0x-zMuNipG07jeiXfYPW4_Js5Q',
};

it('signs the canonical form of a statement without its signature, and builds it row by row', () => {
  const signed: Statement = { ...unsigned, signature: 'A' };
  expect(new TextDecoder().decode(statementSignedBytes(signed))).toBe(`lic statement\n${canonicalize(unsigned)}`);
  expect([...signedBytesInSteps(unsigned)].length).toBeGreaterThanOrEqual(unsigned.seats.length);
});
