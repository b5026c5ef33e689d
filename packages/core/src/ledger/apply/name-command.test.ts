import { expect, it } from 'vitest';
import { decodeCommand } from '../commands/command-codec.ts';
import { ledgerVersions } from '../contract/ledger-versions.ts';
import { LedgerState } from '../state/ledger-state.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { applyCommand } from './apply-command.ts';

it("leaves other features' queues out of the sweep that follows a change of named seats", () => {
  const fixture = new LedgerFixture([
    { name: 'cad', count: 1, named: { changesMax: 1, per: 'month' } },
    { name: 'cam', count: 1 },
  ]);
  fixture.client('ann').take('cam');
  fixture.client('bob').checkout('cam', { waitMs: 60_000 });
  const state = new LedgerState(ledgerVersions, undefined);
  for (const bytes of fixture.log) applyCommand(state, decodeCommand(bytes));
  expect([...state.queued].map(({ name, mayHaveStranded }) => [name, mayHaveStranded])).toEqual([['cam', false]]);
});
