import type { LedgerEvent, LedgerReply } from '@lic/core';
import { createLedger } from '@lic/core/internal/ledger';
import { expect, it } from 'vitest';
import { RecentDenials, recentDenialsMax } from './recent-denials.ts';

const asked = { code: 'EXCLUDED', feature: 'compare' } as const;
const event = (user: string, times = 1): LedgerEvent => ({
  kind: 'denied',
  ...asked,
  count: 1,
  user,
  host: 'desk',
  times,
});
const reply = (message: string): LedgerReply => ({
  kind: 'denied',
  epoch: 0,
  denial: { ...asked, requested: 1, message },
});

function setUp() {
  const denials = new RecentDenials(createLedger({ verifyLicense: () => {} }));
  const page = () => {
    const work = denials.page({ verb: 'denials' }, { role: null, seesNames: true });
    for (let step = work.next(); ; step = work.next()) if (step.done === true) return step.value;
  };
  return { denials, page };
}

it("repeats reported with another client's denial keep their own message", () => {
  const { denials, page } = setUp();
  denials.applied({ events: [event('ann')], reply: reply('for ann'), lines: [] });
  denials.applied({ events: [event('ann', 4), event('bob')], reply: reply('for bob'), lines: [] });
  denials.applied({ events: [event('ann', 2)], reply: reply('for bob'), lines: [] });
  expect(page().rows).toMatchObject([
    { user: 'ann', times: 7, message: 'for ann' },
    { user: 'bob', times: 1, message: 'for bob' },
  ]);
});

it('forgets the oldest', () => {
  const { denials, page } = setUp();
  for (let n = 0; n <= recentDenialsMax; n++)
    denials.applied({ events: [event(`u${n}`)], reply: reply(''), lines: [] });
  expect([page().total, page().rows[0]?.user]).toEqual([recentDenialsMax, `u${recentDenialsMax}`]);
});
