import type { GrantView } from '@lic/core';
import { ledgerLimits } from '@lic/core/internal';
import { encodeServerMessage, protocolLimits } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { EndingGrants, notesMax } from '../holds/ending-grants.ts';
import { markClosedGrants } from './closed-seats.ts';
import { replyMessage } from './session-replies.ts';

const id = `g${10 ** 11}`;
const reason = 'sessionEnded';
/** A grant with every field at its longest, and the longest names that leave a session its full limit. */
const largest: GrantView = {
  id,
  session: 'session',
  feature: 'f'.repeat(64),
  version: '1000.1000.1000',
  count: ledgerLimits.countMax,
  user: 'ann',
  host: 'host',
  sinceMs: 10 ** 12,
  leaseMs: 86_400_000,
  holdMs: 86_400_000,
  reclaim: 'disconnect',
  state: 'ending',
  checkoutSeq: 10 ** 11,
  expiresAtMs: 10 ** 14,
  inGrace: true,
  overdraft: true,
  share: id,
  ending: { reason, note: '\u0001'.repeat(ledgerLimits.noteCharsMax) },
};

it('the answer to a resume fits a frame at the limit of one client', { tags: 'slow' }, () => {
  const grants = Array.from({ length: ledgerLimits.grantsPerSessionMax }, () => largest);
  const ended = Array.from({ length: ledgerLimits.resultsPerSessionMax }, () => ({ grant: id, reason }) as const);
  const answer = replyMessage({ id: 1, seq: 1 }, { kind: 'resumed', epoch: 2, grants, queue: [], ended });
  const text = encodeServerMessage(markClosedGrants({ isWaitingToOpen: () => true }, answer));
  expect(Buffer.byteLength(text)).toBeLessThan(protocolLimits.answerBytesMax);
});

it('the answer to a heartbeat lists all ending grants, but a limited number of notes', () => {
  const grants = Array.from({ length: notesMax + 1 }, (_, at) => ({ ...largest, id: `g${at}` }));
  const listed = new EndingGrants(grants).of(largest.session);
  expect(listed.slice(-2)).toEqual([
    { grant: `g${notesMax - 1}`, ...largest.ending },
    { grant: `g${notesMax}`, reason },
  ]);
});
