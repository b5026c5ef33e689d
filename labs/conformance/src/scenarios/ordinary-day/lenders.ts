import { existsSync } from 'node:fs';
import { dayMs } from '@lic/runtime/internal/durations';
import type { FakeServerOptions } from '@lic/support/fake-server';
import { expectEqual, expectError, expectThat } from '../../runner/expectations.ts';
import type { Player } from '../../runner/player.ts';
import type { FakeScenario } from '../../runner/scenario.ts';
import { Workstation } from '../../runner/workstation.ts';
import { FakeHosting } from '../../servers/fake-hosting.ts';
import { features, merge } from '../terms.ts';

/** A machine that has hosted seats, and also knows other servers. */
async function twoSources(player: Player, others: FakeServerOptions = { features }) {
  const hosting = player.own(await FakeHosting.listen(player.trace));
  const lender = await player.fake({ features });
  hosting.serveAt(lender);
  const other = await player.fake({ ...others, id: 'OTHER' });
  const variables = { ACME_LICENSE_KEY: hosting.key, ACME_LICENSE_SERVERS: other.address };
  const laptop = await Workstation.start(player, variables);
  const borrow = { file: await player.file('compare.borrow'), feature: 'compare', forMs: dayMs };
  return { hosting, lender, other, laptop, borrow };
}

/** Borrows a hosted seat on a machine that also knows other servers. Then the lender goes down, and a return fails. */
async function failedReturn(player: Player) {
  const { hosting, lender, other, laptop, borrow } = await twoSources(player);
  const patient = await laptop.open(hosting);
  await patient.borrow(borrow);
  const lent = await lender.untilHeard('borrow');
  lender.goDown();
  const impatient = await laptop.open(hosting, { controlWaitMs: 1_500 });
  await expectError(impatient.returnBorrow(borrow.file), 'NO_SERVER');
  expectThat(existsSync(borrow.file), 'The file of the borrow is gone, although its lender has not answered.');
  const expectReturned = (): void =>
    expectEqual('the borrow that the lender got back', lender.all('return')[0]?.borrow, lent.borrow);
  return { lender, other, borrow, patient, impatient, expectReturned };
}

/** Every server confirms the return of a borrow that it does not know, so only the lender's answer counts. */
export const lenderScenarios: readonly FakeScenario[] = [
  {
    name: 'ordinary day: a return fails while the lender is down, and can be repeated',
    isSlow: true,
    async play(player) {
      const { lender, borrow, patient, expectReturned } = await failedReturn(player);
      lender.comeUp();
      await patient.returnBorrow(borrow.file);
      expectReturned();
      expectThat(!existsSync(borrow.file), 'The file of the borrow remains.');
    },
  },
  {
    name: 'ordinary day: a borrow clears an old one only once its lender has answered',
    isSlow: true,
    async play(player) {
      const { lender, other, borrow, patient, impatient, expectReturned } = await failedReturn(player);
      await expectError(impatient.borrow(borrow), 'NO_SERVER');
      expectEqual('the borrows at the other servers', other.all('borrow'), []);
      lender.comeUp();
      await patient.borrow(borrow);
      expectReturned();
    },
  },
  {
    name: 'ordinary day: servers without the feature neither hide an outage from a borrow nor keep it from its lender',
    isSlow: true,
    async play(player) {
      const { hosting, lender, other, laptop, borrow } = await twoSources(player, {
        features: [merge],
        borrowDenial: { code: 'UNKNOWN_FEATURE', feature: 'compare', message: 'It is not licensed.', requested: 1 },
      });
      const product = await laptop.open(hosting, { controlWaitMs: 5_000 });
      lender.goDown();
      await expectError(product.borrow(borrow), 'NO_SERVER');
      await other.untilHeard('borrow');
      lender.comeUp();
      // After their outage the hosted seats are tried last.
      await product.borrow(borrow);
      await lender.untilHeard('borrow');
    },
  },
];
