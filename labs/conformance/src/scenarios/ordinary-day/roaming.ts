import { dayMs } from '@lic/runtime/internal/durations';
import { expectError, expectThat } from '../../runner/expectations.ts';
import type { Player } from '../../runner/player.ts';
import type { Product, Seat } from '../../runner/product.ts';
import { playsMax } from '../../runner/replays.ts';
import type { TriadScenario } from '../../runner/scenario.ts';
import type { Servers } from '../../servers/servers.ts';
import { impatient } from '../hosted/advice.ts';
import { usualWait } from './defaults.ts';
import { expectQuitHeard, freedWithinMs } from './quitting.ts';

/** A product on a laptop that can change networks, and a pool of two seats. */
interface Traveller {
  readonly player: Player;
  readonly product: Product;
  readonly feature: string;
  /** The open connections go silent, and new ones work. */
  readonly roam: () => void;
  /** Throws unless a colleague gets both seats long before a lease could end. */
  readonly expectFree: () => Promise<unknown>;
}

const solve = { count: 2, borrow: { longestSeconds: 7 * 86_400, countMax: 1 } };

async function newTraveller(player: Player, triad: Servers, feature: string): Promise<Traveller> {
  const gates = await Promise.all(triad.addresses.map((address) => player.gate(address)));
  const product = await player.open(triad.behind(gates), usualWait);
  const colleague = await player.open(triad, { user: 'bob', host: 'lab' });
  const roam = (): void => {
    player.trace.note('the open connections go silent');
    for (const gate of gates) gate.roam();
  };
  const expectFree = () => colleague.checkout(feature, { count: solve.count, waitMs: freedWithinMs });
  return { player, product, feature, roam, expectFree };
}

function scenario(name: string, play: (traveller: Traveller) => Promise<void>): TriadScenario {
  return {
    name: `ordinary day: ${name}`,
    triad: 'shared',
    features: { solve },
    async play(player, { triad, feature }) {
      await play(await newTraveller(player, triad, feature('solve')));
    },
  };
}

/** The holder of both seats changes networks, and quits. A lost quit leaves its pool full, so each replay has its own. */
function quitScenario(name: string, quit: (product: Product, seat: Seat) => Promise<void>): TriadScenario {
  return {
    name: `ordinary day: ${name}`,
    triad: 'shared',
    features: Object.fromEntries(Array.from({ length: playsMax }, (_, at) => [`solve${at}`, solve])),
    async play(player, site) {
      const feature = site.feature(`solve${player.replays.length}`);
      const { product, roam, expectFree } = await newTraveller(player, site.triad, feature);
      const seat = await product.checkout(feature);
      await product.checkout(feature);
      roam();
      await expectQuitHeard({ product, quit: () => quit(product, seat), expectHeard: expectFree });
    },
  };
}

/** Each call works at the first try after a change of networks. These are also played on hosted seats. */
export const roamingScenarios: readonly TriadScenario[] = [
  scenario('a holder changes networks, and checks out another seat', async ({ product, feature, roam }) => {
    const first = await product.checkout(feature);
    roam();
    await product.checkout(feature);
    await first.expectKept();
  }),

  scenario('a product that holds nothing changes networks, and checks out', async ({ product, feature, roam }) => {
    await (await product.checkout(feature)).checkin();
    roam();
    await product.checkout(feature, { count: 2 });
  }),

  scenario('a product without a session changes networks, and borrows', async ({ player, product, feature, roam }) => {
    await product.features();
    roam();
    await product.borrow({ file: await player.file('a.borrow'), feature, forMs: dayMs });
  }),

  scenario('a holder changes networks, and checks in', async ({ product, feature, roam, expectFree }) => {
    const seat = await product.checkout(feature);
    roam();
    await seat.checkin();
    await expectFree();
  }),

  quitScenario('a holder changes networks, and quits', (product) => product.close()),

  quitScenario('a holder changes networks, checks in, and quits', async (product, seat) => {
    await seat.checkin();
    await product.close();
  }),

  {
    name: 'ordinary day: a network that has gone silent is not called a lack of quorum',
    triad: 'shared',
    features: { solve: { count: playsMax + 1 } },
    async play(player, { triad, feature }) {
      const gates = await Promise.all(triad.addresses.map((address) => player.gate(address)));
      // A hosted server may have to wake, and a triad to elect a leader.
      await (await player.checkout(triad, feature('solve'))).checkin();
      const product = await player.open(triad.behind(gates), impatient);
      await product.timed(() => product.checkout(feature('solve')));
      for (const gate of gates) Object.assign(gate, { isBlocked: true }).roam();
      const { message } = await expectError(product.checkout(feature('solve')), 'NO_SERVER');
      expectThat(!/quorum|two of three/i.test(message), `The message blames the servers: ${message}`);
      for (const gate of gates) Object.assign(gate, { isBlocked: false }).cut();
    },
  },
];
