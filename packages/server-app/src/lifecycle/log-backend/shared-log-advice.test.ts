import { notice } from '@lic/protocol';
import { expect, it } from 'vitest';
import { sharedLogAdvice } from './shared-log-advice.ts';

it('advises only a recovery for a rollback, since stopping all servers would erase the proof', () => {
  const advice = sharedLogAdvice(notice('ROLLED_BACK', ''), { quorum: true, servers: [] });
  expect(advice).toMatch(/^Run `lic recover --rolled-back`/);
});

it.each([notice('OTHER_INSTANCE', ''), { ...notice('LINK_REFUSED', ''), id: 'LINK_REFUSED/OTHER_INSTANCE/birch' }])(
  'advises a choice of the log, and no rejoin, for $id',
  (about) => {
    expect(sharedLogAdvice(about, { quorum: true, servers: [] })).toMatch(/^Decide which of the two shared logs/);
  },
);
