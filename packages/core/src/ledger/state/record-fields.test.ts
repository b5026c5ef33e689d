import { expect, it } from 'vitest';
import { termsVersion } from '../contract/ledger-versions.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { readRecord } from './record-fields.ts';
import { kinds } from './record-kinds.ts';

it('refuses to read a queue entry with a mark that does not exist', () => {
  const [serial, session, count] = [2, 1, 2 ** 25];
  const numbers = [serial, session, count];
  const source = { uint: () => numbers.shift() ?? 0, text: () => '', name: () => '' };
  expect(() => readRecord(source, kinds.queued)).toThrow('marks that do not exist');
});

it('restores lingering seats for their user from a ledger version that stores no requester with them', async () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1, lingerSeconds: 60 }], { ledgerVersion: termsVersion });
  const ann = fixture.client('ann');
  ann.checkin(ann.take('cad'));
  await fixture.ledger.restore(fixture.ledger.snapshot());
  expect([fixture.client('bob'), ann].map((client) => client.checkout('cad').kind)).toEqual(['denied', 'granted']);
});
