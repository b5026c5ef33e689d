import { expectEqual, expectError, expectFailure, expectFields } from '../../runner/expectations.ts';
import type { HostedScenario } from '../../runner/scenario.ts';
import { Workstation } from '../../runner/workstation.ts';
import { tlsTerminator } from '../../servers/listener.ts';
import { impatient, inspectionAdvice } from './advice.ts';

/** What customers of a real office do with their keys. */
export const saleScenarios: readonly HostedScenario[] = [
  {
    name: 'a machine that has activated the key and one that has it in a variable share a seat, and queue for it',
    triad: 'hosted',
    features: { solve: { count: 1 } },
    async play(player, { triad, feature }) {
      const laptop = await Workstation.start(player);
      const ann = await laptop.open(triad);
      const activation = await ann.activate(triad.key);
      expectFields('the activation', activation, { licensee: 'Test', isHosted: true, isRunningOut: false });
      const seat = await ann.checkout(feature('solve'));
      expectFields('the seat', seat.facts, { licensee: 'Test', source: 'server' });
      const bob = await player.open(triad, { user: 'bob', host: 'lab' });
      await expectError(bob.checkout(feature('solve')), 'NO_SEATS');
      const waiter = bob.queue(feature('solve'));
      await waiter.untilPosition(1);
      await seat.checkin();
      await waiter.seat();
      await expectError(ann.checkout(feature('solve')), 'NO_SEATS');
      await laptop.expectKeptSecret([triad.key]);
    },
  },
  {
    name: 'a replaced key and an ended sale each have their own error, and the record stays',
    triad: 'hosted',
    features: { solve: { count: 1 } },
    async play(player, { triad, feature, together }) {
      const laptop = await Workstation.start(player);
      const endings = [
        ['leaked', 'LICENSE_KEY_UNKNOWN', 'replaced', () => triad.vendor.replaceKey('leaked')],
        ['refunded', 'SALE_ENDED', 'ended', () => triad.vendor.cancel('refunded')],
      ] as const;
      const keys: string[] = [];
      for (const [customer, code, text, end] of endings) {
        const key = await triad.keyOf(customer);
        keys.push(key);
        const product = await laptop.open(triad);
        const { licenseId } = await product.activate(key);
        await together(end);
        await expectFailure(product.checkout(feature('solve')), code, text);
        const problems = (await product.activations()).map(({ problem }) => problem);
        expectEqual("the activations' problems", problems, [code]);
        await product.deactivate(licenseId);
        await product.close();
      }
      await laptop.expectKeptSecret(keys);
    },
  },
  {
    name: "a proxy that ends TLS can't pass the proof on, and the error says what to exempt",
    triad: 'hosted',
    features: { solve: { count: 1 } },
    async play(player, { triad, feature }) {
      const gate = await player.gate(triad.addresses[0]!);
      gate.terminator = await tlsTerminator();
      const target = triad.behind([gate]);
      await player.warmUp();
      const inspected = await player.open(target, impatient);
      await inspected.timed(() =>
        expectFailure(inspected.checkout(feature('solve')), 'NO_SERVER', inspectionAdvice('127.0.0.1')),
      );
      gate.terminator = undefined;
      await player.checkout(target, feature('solve'));
    },
  },
];
