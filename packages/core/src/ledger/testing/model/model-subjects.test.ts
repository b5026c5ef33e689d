import { expect, it } from 'vitest';
import { ledgerVersions } from '../../contract/ledger-versions.ts';
import { seatName, seatNamesUnder } from '../../state/seat-names.ts';
import { personOf } from './model-subjects.ts';

it.each(['ann', 'Ann', 'CORP\\Ann', 'Ann@corp', 'OTHER\\Ann'])(
  'the model and the ledger agree on who %s is',
  (user) => {
    const names = seatNamesUnder(ledgerVersions.current, undefined);
    for (const domains of [[], ['corp']])
      expect(personOf({ domains }, user)).toBe(seatName({ ...names, domains }, user));
  },
);
