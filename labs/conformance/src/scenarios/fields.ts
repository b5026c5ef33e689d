import { dayMs } from '@lic/runtime/internal/durations';
import { sleep } from '@lic/support/waiting';
import type { Fields } from '../driver-protocol.ts';
import { expectError, expectFields, expectThat, Refusal } from '../runner/expectations.ts';
import type { SeatRequest } from '../runner/product.ts';
import type { FakeScenario } from '../runner/scenario.ts';
import { borrowFile, compare, features, merge } from './terms.ts';

/** With the optional fields, so that a new field of a command does not compile until it is tried here. */
type All<Name extends 'consume' | 'borrow' | 'openBorrow', Except extends keyof Fields<Name>> = Required<
  Omit<Fields<Name>, Except>
>;

const request: Required<SeatRequest> = {
  feature: 'merge',
  count: 2,
  countMin: 1,
  version: '11.0',
  releasedAt: '2025-01-01',
};
const units: All<'consume', 'client' | 'feature' | 'user' | 'project' | 'label'> = { count: 3, countMin: 2 };
const loan: All<'borrow', 'client' | 'file'> = { feature: 'compare', count: 2, forMs: dayMs };

const licensed = [
  { ...compare, count: 5, borrow: { ...compare.borrow, countMax: 2 } },
  merge,
  { ...merge, name: 'render', metered: 'once' },
] as const;

/** A driver that drops a field would hide a client that lacks the option. */
export const fieldScenarios: readonly FakeScenario[] = [
  {
    name: 'every field of a request reaches the server',
    async play(player) {
      const server = await player.fake({ features: licensed });
      const identity = { user: 'bob', host: 'desk' };
      const product = await player.open(server, identity);
      await product.checkout(request.feature, { ...request, waitMs: dayMs });
      const first = await server.untilHeard('checkout');
      expectFields('the checkout', first, request);
      expectFields('its opening', first.opening ?? {}, identity);
      expectThat((first.waitMs ?? 0) > dayMs / 2, 'The checkout does not wait as long as "waitMs" says.');
      await product.checkoutAll([{ feature: 'compare' }, request]);
      expectFields('the second feature', server.all('checkout').find(({ more }) => more)?.more?.[0] ?? {}, request);
      await product.consume('render', units);
      expectFields('the consumption', await server.untilHeard('consume'), units);
      await product.borrow({ ...loan, file: await player.file('a.borrow') });
      const { forMs, ...seats } = loan;
      expectFields('the borrow', await server.untilHeard('borrow'), { ...seats, ends: { inMs: forMs } });
    },
  },
  {
    name: 'every field with which a borrow is opened is checked',
    async play(player) {
      const server = await player.fake({ features: [{ ...compare, supportedUntil: '2025-12-31' }, merge] });
      const right = {
        file: await borrowFile(player, server),
        feature: 'compare',
        version: '11.0',
        releasedAt: '2025-01-01',
      };
      const wrong: All<'openBorrow', 'seat' | 'file' | 'vendor'> = {
        feature: 'merge',
        version: '13.0',
        releasedAt: '2026-01-01',
        host: 'laptop',
        vendorKeys: [server.key],
        revokedLicenses: ['EVAL-1'],
        revokedServerKeys: [server.key],
      };
      const codes = [
        'NOT_COVERED/REQUEST',
        'NOT_COVERED/RELEASE',
        'BORROW_OTHER_HOST',
        'LICENSE_SIGNATURE',
        'BORROW_SIGNATURE',
        'LICENSE_REVOKED',
      ];
      for (const [name, value] of Object.entries(wrong))
        await expectError(player.openBorrow(server, { ...right, [name]: value }), codes, `another "${name}"`);
      await (await player.openBorrow(server, right)).expectKept();
    },
  },
  {
    name: 'the field "controlWaitMs" lets a checkout wait for longer than the default of 10 s',
    isSlow: true,
    async play(player) {
      const server = await player.fake({ features, welcome: { state: 'isolated' } });
      const takeControl = async (): Promise<void> => {
        await server.untilHeard('hello');
        await sleep(11_000);
        server.options = { features };
        server.cut();
      };
      await Promise.all([player.checkout(server, 'compare', { controlWaitMs: 300_000 }), takeControl()]);
    },
  },
  {
    name: 'the driver refuses a field that it does not know',
    async play(player) {
      const server = await player.fake({ features });
      const product = await player.open(server);
      const unknown = { count: 1, coresMax: 4 };
      for (const call of [() => product.checkout('merge', unknown), () => product.consume('merge', unknown)])
        expectThat((await call().catch((error: unknown) => error)) instanceof Refusal, 'The command has not failed.');
      expectThat(
        server.heard.every(({ t }) => t === 'hello'),
        'A command with an unknown field was carried out.',
      );
    },
  },
];
