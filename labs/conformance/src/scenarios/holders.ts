import { expectError, expectFields, expectThat } from '../runner/expectations.ts';
import type { FakeScenario } from '../runner/scenario.ts';
import { compare, features, merge } from './terms.ts';

const holder = { user: 'bob', project: 'apollo', label: 'trace-1' };

/** A service says whom each request is for. */
export const holderScenarios: readonly FakeScenario[] = [
  {
    name: 'the user, project and label of a request reach the server, and invalid ones are refused',
    async play(player) {
      const render = { ...merge, name: 'render', metered: 'once' } as const;
      const server = await player.fake({ features: [compare, merge, render], welcome: { holderFields: true } });
      const product = await player.open(server);
      for (const wrong of [{ user: '' }, { project: '' }, { user: 'u'.repeat(129) }, { label: 'l'.repeat(257) }])
        await expectError(product.checkoutAll([{ feature: 'merge' }], wrong), 'INVALID_ARGUMENT');
      await product.checkoutAll([{ feature: 'merge' }], holder);
      const first = await server.untilHeard('checkout');
      expectFields('the checkout', first, holder);
      expectFields('its opening', first.opening ?? {}, { user: 'ann' });
      await product.checkoutAll([{ feature: 'compare' }, { feature: 'merge' }], holder);
      expectFields('the checkout of two features', server.all('checkout').find(({ more }) => more) ?? {}, holder);
      await product.consume('render', holder);
      expectFields('the consumption', await server.untilHeard('consume'), holder);
    },
  },
  {
    name: 'a server without holderFields gets no user, project or label',
    async play(player) {
      const server = await player.fake({ features });
      const product = await player.open(server);
      await expectError(product.checkoutAll([{ feature: 'merge' }], { user: 'bob' }), 'UPGRADE_REQUIRED');
      await product.checkoutAll([{ feature: 'merge' }], { label: 'trace-1' });
      expectThat(
        server.all('checkout').every(({ seq, user, label }) => seq === 1 && user === undefined && label === undefined),
        'The client has sent a field that the server does not know, or has skipped a number.',
      );
    },
  },
];
