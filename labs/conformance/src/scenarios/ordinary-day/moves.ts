import { expectEqual, expectError, expectFields, expectThat, Refusal } from '../../runner/expectations.ts';
import type { FakeScenario } from '../../runner/scenario.ts';
import { Workstation } from '../../runner/workstation.ts';
import { serviceMessage } from '../../servers/fake-hosting.ts';
import type { TlsFake } from '../../servers/tls-fake.ts';
import { type Customer, customerScenario } from '../hosted/customer.ts';
import { longestPauseMs, rememberOutage } from '../hosted/last-attempt.ts';
import { features } from '../terms.ts';
import { shortWait } from './defaults.ts';

const pausedSeats = /The hosted seats of .+ are paused\. /;
/** The time of a request to the service, unless it is a refresh in the background. */
const usualRequestMs = 30_000;

const scenario = (name: string, play: (customer: Customer) => Promise<void>, hasVariable = false): FakeScenario =>
  customerScenario(`ordinary day: ${name}`, play, hasVariable);

/** Starts the customer's own server. It shares the grants of the hosted one, as if it had restored a backup. */
async function restoredServer({ player, server }: Customer, lie = {}): Promise<TlsFake> {
  server.options = { features, grants: [], lie };
  return player.fake({ ...server.options, id: 'OWN' });
}

/** Closes the hosted server for a move, and waits until a client has asked the service for the reason. */
async function beginMove({ player, hosting, server }: Customer): Promise<void> {
  hosting.beginMove();
  server.cut();
  await player.trace.until('a refresh', () => hosting.requests.some(({ path }) => path === '/v1/refresh'));
}

/** Throws unless the seat's session has resumed at the customer's own server, without a proof or a new checkout. */
async function expectResumedAt(own: TlsFake, hosted: TlsFake): Promise<void> {
  const { session } = await own.untilHeard('resume');
  expectEqual('the resumed session', session, hosted.all('checkout')[0]?.session);
  expectEqual('the checkouts at the new server', own.all('checkout'), []);
  const proofs = own.all('hello').flatMap(({ access }) => access ?? []);
  expectEqual('the proofs at the new server', proofs, []);
}

/** A customer moves from hosted seats to its own servers. labs/e2e has such a move with real servers. */
export const moveScenarios: readonly FakeScenario[] = [
  scenario('a laptop that was offline during a move finds the new servers soon', async (customer) => {
    const { player, hosting, server } = customer;
    const own = await restoredServer(customer, { leaseMs: 3_000 });
    const seat = await (await customer.activated()).checkout('compare');
    await rememberOutage(customer, longestPauseMs);
    hosting.answer = 'silence';
    server.goDown();
    await player.trace.until('a refresh', () => hosting.requests.length > 1);
    const swallowedMs = performance.now();
    hosting.finishMove(own);
    await player.trace.until('another refresh', () => hosting.requests.length > 2);
    const waitedMs = Math.round(performance.now() - swallowedMs);
    expectThat(waitedMs < 0.9 * usualRequestMs, `The client has waited ${waitedMs} ms for a swallowed request.`);
    await expectResumedAt(own, server);
    await seat.untilHolds(true);
  }),

  scenario('a refresh that the network has swallowed soon makes way for the next', async (customer) => {
    const { player, hosting, server } = customer;
    const product = await customer.activated(shortWait);
    const fail = () => expectError(product.checkout('compare'), 'NO_SERVER');
    hosting.answer = 'silence';
    server.goDown();
    await fail();
    await player.trace.until('a refresh', () => hosting.requests.length > 1);
    const swallowedMs = performance.now();
    while (hosting.requests.length === 2) {
      await fail();
      const waitedMs = Math.round(performance.now() - swallowedMs);
      expectThat(waitedMs < 0.9 * usualRequestMs, `The client has waited ${waitedMs} ms for a swallowed request.`);
    }
  }),

  scenario('a running program follows a move out of hosting, and keeps its seat', async (customer) => {
    const { hosting, server } = customer;
    const own = await restoredServer(customer);
    const product = await customer.activated();
    const seat = await product.checkout('compare');
    await beginMove(customer);
    hosting.finishMove(own);
    await expectResumedAt(own, server);
    await seat.untilHolds(true);
    expectFields('the next seat', (await product.checkout('merge')).facts, { licenseId: 'OWN' });
    await seat.checkin();
    await own.untilHeard('checkin');
  }),

  scenario(
    'a lost job with retake follows a move, although the old address is dead',
    async (customer) => {
      const { hosting, server, laptop } = customer;
      const own = await restoredServer(customer, { leaseMs: 3_000 });
      const seat = await (await laptop.open(hosting, { retake: true })).checkout('compare');
      hosting.finishMove(own);
      server.goDown();
      await expectResumedAt(own, server);
      await seat.untilHolds(true);
    },
    true,
  ),

  scenario('a seat that the new servers do not know ends, or is taken again with retake', async (customer) => {
    const { player, hosting, server } = customer;
    const own = await player.fake({ features, id: 'OWN' });
    const plain = await (await customer.activated()).checkout('compare');
    const retaken = await (await customer.laptop.open(hosting, { retake: true })).checkout('merge');
    hosting.finishMove(own);
    server.cut();
    await plain.expectEnd('reclaimed', 'sessionEnded');
    expectFields('the checkout at the new server', await own.untilHeard('checkout'), { feature: 'merge' });
    await retaken.untilHolds(true);
  }),

  scenario('a running program keeps its seat through a move that is called off', async (customer) => {
    const { hosting, server } = customer;
    const product = await customer.activated({ retake: true });
    const seat = await product.checkout('compare');
    await beginMove(customer);
    await expectError(product.checkout('merge'), 'NO_SERVER');
    await hosting.callOffMove();
    await server.untilHeard('resume');
    await product.checkout('merge');
    await seat.expectKept();
    const checkouts = server.all('checkout').filter(({ feature }) => feature === 'compare');
    expectEqual('the number of checkouts of the held seat', checkouts.length, 1);
  }),

  scenario("during a move, a call fails with the service's message, and blames no proxy", async (customer) => {
    const { player, hosting } = customer;
    const onLaptop = await customer.activated();
    const runner = await Workstation.start(player, { ACME_LICENSE_KEY: hosting.key });
    const job = await runner.open(hosting);
    hosting.beginMove();
    for (const product of [onLaptop, job]) {
      const { message } = await expectError(product.checkout('compare'), 'NO_SERVER');
      const isPaused = pausedSeats.test(message) && message.includes(serviceMessage);
      expectThat(isPaused && !/proxy|quorum/i.test(message), `The message does not explain the move: ${message}`);
    }
    await hosting.callOffMove();
    for (const product of [onLaptop, job]) await product.checkout('merge');
  }),

  scenario('a checkin during a move blames no address or quorum, and goes on in the background', async (customer) => {
    const { hosting, server } = customer;
    const product = await customer.activated(shortWait);
    const seat = await product.timed(() => product.checkout('compare'));
    await beginMove(customer);
    const checkins = server.all('checkin').length;
    // A client need not report that a checkin is still pending.
    await seat.checkin().catch((error: unknown) => {
      if (!(error instanceof Refusal && error.code === 'NO_SERVER')) throw error;
      const isTrue = /The hosted (seats|server) /.test(error.message) && !/quorum/i.test(error.message);
      expectThat(isTrue, `The message is meant for a triad: ${error.message}`);
    });
    await hosting.callOffMove();
    await product.timed(() => product.checkout('merge'));
    await server.untilHeard('checkin', checkins + 1);
  }),

  scenario('a hosted server that is not in control is out of reach, and lacks no quorum', async (customer) => {
    const { server } = customer;
    server.options = { features, welcome: { state: 'isolated' } };
    const product = await customer.activated(shortWait);
    const fail = async (): Promise<void> => {
      const { message } = await expectError(product.checkout('compare'), 'NO_SERVER');
      expectThat(message.includes('The hosted seats are unreachable.'), `The message has another cause: ${message}`);
      expectThat(
        !/quorum|two of three|in control|leader/i.test(message),
        `The message is meant for a triad: ${message}`,
      );
    };
    await product.timed(async () => {
      await fail();
      expectThat(server.all('hello').length > 0, 'The server has got no hello.');
    });
    // This call begins after the welcome.
    await fail();
  }),
];
