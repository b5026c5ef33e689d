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
  const issuer = await player.fake({ features });
  hosting.serveAt(issuer);
  const other = await player.fake({ ...others, id: 'OTHER' });
  const variables = { ACME_LICENSE_KEY: hosting.key, ACME_LICENSE_SERVERS: other.address };
  const laptop = await Workstation.start(player, variables);
  const borrow = { file: await player.file('compare.borrow'), feature: 'compare', forMs: dayMs };
  return { hosting, issuer, other, laptop, borrow };
}

/** Borrows a hosted seat on a machine that also knows other servers. Then the issuer goes down, and a return fails. */
async function failedReturn(player: Player) {
  const { hosting, issuer, other, laptop, borrow } = await twoSources(player);
  const patient = await laptop.open(hosting);
  await patient.borrow(borrow);
  const lent = await issuer.untilHeard('borrow');
  issuer.goDown();
  const impatient = await laptop.open(hosting, { controlWaitMs: 1_500 });
  await expectError(impatient.returnBorrow(borrow.file), 'NO_SERVER');
  expectThat(existsSync(borrow.file), 'The file of the borrow is gone, although its issuer has not answered.');
  const expectReturned = (): void =>
    expectEqual('the borrow that the issuer got back', issuer.all('return')[0]?.borrow, lent.borrow);
  return { issuer, other, borrow, patient, impatient, expectReturned };
}

/** Every server confirms the return of a borrow that it does not know, so only the issuer's answer counts. */
export const borrowIssuerScenarios: readonly FakeScenario[] = [
  {
    name: 'ordinary day: a return fails while the issuer is down, and can be repeated',
    isSlow: true,
    async play(player) {
      const { issuer, borrow, patient, expectReturned } = await failedReturn(player);
      issuer.comeUp();
      await patient.returnBorrow(borrow.file);
      expectReturned();
      expectThat(!existsSync(borrow.file), 'The file of the borrow remains.');
    },
  },
  {
    name: 'ordinary day: a borrow clears an old one only once its issuer has answered',
    isSlow: true,
    async play(player) {
      const { issuer, other, borrow, patient, impatient, expectReturned } = await failedReturn(player);
      await expectError(impatient.borrow(borrow), 'NO_SERVER');
      expectEqual('the borrows at the other servers', other.all('borrow'), []);
      issuer.comeUp();
      await patient.borrow(borrow);
      expectReturned();
    },
  },
  {
    name: 'ordinary day: servers without the feature neither hide an outage from a borrow nor keep it from its issuer',
    isSlow: true,
    async play(player) {
      const { hosting, issuer, other, laptop, borrow } = await twoSources(player, {
        features: [merge],
        borrowDenial: { code: 'UNKNOWN_FEATURE', feature: 'compare', message: 'It is not licensed.', requested: 1 },
      });
      const product = await laptop.open(hosting, { controlWaitMs: 5_000 });
      issuer.goDown();
      await expectError(product.borrow(borrow), 'NO_SERVER');
      await other.untilHeard('borrow');
      issuer.comeUp();
      // After their outage the hosted seats are tried last.
      await product.borrow(borrow);
      await issuer.untilHeard('borrow');
    },
  },
];
