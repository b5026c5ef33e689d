import { sleep } from '@lic/support/waiting';
import { expectEqual, expectError, expectFields, expectThat } from '../runner/expectations.ts';
import type { Player } from '../runner/player.ts';
import type { Scenario, Site, TriadScenario } from '../runner/scenario.ts';
import type { TlsFake } from '../servers/tls-fake.ts';
import type { Triad } from '../servers/triad.ts';
import { features } from './terms.ts';

/** The terms of the features that {@link outlast} needs. A frozen server is noticed after a quarter of the lease. */
const outlastingTerms = { solve: { count: 1, leaseSeconds: 40 }, mesh: { count: 1, leaseSeconds: 40 } };

/** A seat, a place in the queue, and a client without calls all outlast a fault of the leader. */
async function outlast(player: Player, site: Site, fault: (triad: Triad) => Promise<void>): Promise<void> {
  const { triad, feature, together } = site;
  const product = await player.open(triad);
  const seat = await product.checkout(feature('solve'));
  const quiet = await player.checkout(triad, feature('mesh'), { user: 'bob' });
  const waiter = (await player.open(triad, { user: 'cem' })).queue(feature('solve'));
  await waiter.untilPosition(1);
  await together(() => fault(triad));
  await expectError(product.checkout(feature('mesh')), 'NO_SEATS');
  await seat.expectKept();
  await quiet.expectKept();
  await seat.checkin();
  await triad.revoke(feature('mesh'));
  await (await waiter.seat()).untilHolds(true);
  await quiet.expectEnd('revoked');
}

const onFault = (name: string, fault: (triad: Triad) => Promise<void>): TriadScenario => ({
  name: `seats and the queue outlast ${name}`,
  triad: 'exclusive',
  features: outlastingTerms,
  play: (player, site) => outlast(player, site, fault),
});

const crowdSize = 12;
const spreadMs = 6_000;

/**
 * Cuts the connections of a crowd. Throws unless it returns over {@link spreadMs}, and with all its seats. Resolves to the
 * number of its new connections.
 */
async function expectSpreadReturn(player: Player, server: TlsFake): Promise<number> {
  const seats = await Promise.all(Array.from({ length: crowdSize }, () => player.checkout(server, 'compare')));
  const arrivalsMs: number[] = [];
  // On a busy machine, a client may have resumed before the cut, or may repeat its resume.
  const returned = new Set<string>();
  const lostMs = performance.now();
  server.answers = async (message) => {
    if (message.t === 'resume') returned.add(message.session);
    if (message.t !== 'hello') return true;
    arrivalsMs.push(performance.now() - lostMs);
    // The server is busy.
    await sleep(1_000);
    return true;
  };
  server.cut();
  await player.trace.until('the resumes of all clients', () => returned.size === crowdSize);
  // The delays are uniform, so chance fails this once in 6^12 runs.
  const lastMs = Math.round(Math.max(...arrivalsMs));
  expectThat(lastMs > spreadMs / 6, `All ${crowdSize} clients came back within ${lastMs} ms.`);
  for (const seat of seats) await seat.expectKept();
  return arrivalsMs.length;
}

/** How a client finds the server in control, and keeps its seats when that changes. */
export const failoverScenarios: readonly Scenario[] = [
  onFault('a handover', (triad) => triad.handOver()),
  onFault('a kill of the server in control', (triad) => triad.killLeader()),
  onFault('a frozen server', (triad) => triad.freezeLeader()),
  {
    name: 'a lost answer takes no second seat, and uses no units twice',
    triad: 'shared',
    features: { solve: { count: 5 }, render: { count: 10, metered: 'once' } },
    async play(player, { triad, feature }) {
      const gates = await Promise.all(triad.addresses.map((address) => player.gate(address)));
      const product = await player.open(triad.behind(gates));
      const first = await product.checkout(feature('solve'));
      for (const gate of gates) gate.dropAnswers();
      await product.checkout(feature('solve'));
      const rest = await product.checkout(feature('solve'), { count: 5, countMin: 1 });
      expectFields('the remaining seats', rest.facts, { count: 3 });
      for (const gate of gates) gate.dropAnswers();
      expectFields('the units', await product.consume(feature('render'), { count: 3 }), { count: 3, left: 7 });
      expectFields('the units', await product.consume(feature('render')), { left: 6 });
      await first.expectKept();
    },
  },
  {
    name: 'a lost answer to the first checkout is asked for again in the same session',
    async play(player) {
      const server = await player.fake({ features });
      server.answers = ({ t }) => {
        const isFirst = t === 'checkout' && server.all(t).length === 1;
        if (isFirst) server.cut();
        return !isFirst;
      };
      await player.checkout(server, 'compare');
      const [{ session, opening }, repeat] = [
        await server.untilHeard('checkout'),
        await server.untilHeard('checkout', 2),
      ];
      expectFields('the repeated checkout', repeat, { session, opening, seq: 1, attempt: 2 });
    },
  },
  {
    name: 'a request that a busy server has postponed is repeated',
    async play(player) {
      const server = await player.fake({ features });
      const product = await player.open(server);
      await product.checkout('merge');
      server.answers = (message) => {
        if (message.t !== 'checkout' || server.all('checkout').length > 2) return true;
        const busy = { t: 'error', id: message.id, seq: message.seq, code: 'BUSY', message: 'Busy.', retryable: true };
        for (const socket of server.sockets) server.write(socket, JSON.stringify(busy));
        return false;
      };
      await product.checkout('merge');
      expectEqual('"seq" of the repeat', server.all('checkout').at(-1)?.seq, 2);
    },
  },
  {
    name: 'a standby relays for a client that cannot reach the server in control',
    triad: 'shared',
    features: { solve: { count: 1 } },
    async play(player, { triad, feature }) {
      const leader = await triad.leader();
      const addresses = triad.addresses.filter((_, at) => at !== leader);
      const product = await player.open({ addresses, vendorKeys: triad.vendorKeys });
      const seat = await product.checkout(feature('solve'));
      const waiter = product.queue(feature('solve'));
      await waiter.untilPosition(1);
      await triad.revoke(feature('solve'));
      await seat.expectEnd('revoked');
      await seat.checkin();
      await (await waiter.seat()).checkin();
      await triad.untilTaken(feature('solve'), 0);
    },
  },
  {
    name: 'the address of one standby is enough to find the server in control',
    async play(player) {
      const leader = await player.fake({ features, id: 'ACME-2' });
      const control = { rank: 1, name: 'primary', key: leader.key, addresses: ['wss://127.0.0.1:1', leader.address] };
      const standby = await player.fake({ features, welcome: { state: 'standby', control, servers: [control] } });
      expectFields('the seat', (await player.checkout(standby, 'compare')).facts, { licenseId: 'ACME-2' });
    },
  },
  {
    name: 'a crowd returns politely: spread over time, and patient',
    isSlow: true,
    async play(player) {
      const times = { returnOverMs: 2 * spreadMs, spreadOverMs: spreadMs };
      const settings = { repeatAfterMs: 5_000, leaseMs: 60_000, ...times };
      const server = await player.fake({ features, welcome: { settings }, adds: times });
      const connections = await expectSpreadReturn(player, server);
      expectThat(connections < 2 * crowdSize, `${crowdSize} clients made ${connections} connections.`);
      expectEqual('"patient" in the hello', (await server.untilHeard('hello')).patient, true);
    },
  },
  {
    name: 'crash: a crowd that has lost its server spreads over "spreadOverMs", and counts the extension of its lease',
    isSlow: true,
    async play(player) {
      // This `returnOverMs`, or a quarter of the lease without its extension, would be too short a spread.
      const times = { returnOverMs: 1_000, spreadOverMs: spreadMs };
      const leaseMs = 2_000;
      const settings = { repeatAfterMs: 5_000, leaseMs, ...times };
      const adds = { ...times, leaseExtensionMs: 120_000 };
      await expectSpreadReturn(player, await player.fake({ features, welcome: { settings }, lie: { leaseMs }, adds }));
    },
  },
];
