import type { Socket } from 'node:net';
import { hourMs, minuteMs } from '@lic/runtime/internal/durations';
import { freeBasePort } from '@lic/support/free-ports';
import { expectEqual, expectError, expectFailure, expectThat, type Refusal } from '../../runner/expectations.ts';
import type { FakeScenario } from '../../runner/scenario.ts';
import { listen, tlsTerminator } from '../../servers/listener.ts';
import { type Customer, customerScenario } from '../hosted/customer.ts';
import { longestPauseMs, pauseMsOf, rememberOutage } from '../hosted/last-attempt.ts';
import { shortWait } from './defaults.ts';

/** A refused call makes no request if the last one is younger. */
const restMs = 10_000;

const scenario = (name: string, play: (customer: Customer) => Promise<void>): FakeScenario =>
  customerScenario(`ordinary day: ${name}`, play);

/** The error of a call to a server that has just restarted, and is slow. */
async function errorAfterRestart({ player, hosting, activated }: Customer): Promise<Refusal> {
  // The wait below leaves a new JVM no time to load its code for hosted seats.
  const patient = await activated();
  await patient.checkout('compare');
  await patient.close();

  const terminator = await tlsTerminator();
  const port = await freeBasePort();
  hosting.served = [`tls://127.0.0.1:${port}`];
  // Even with its extension for a pending welcome, this wait ends before a client dials a second time.
  const product = await activated({ controlWaitMs: 700 });
  await product.timed(async () => {
    const { message } = await expectError(product.checkout('compare'), 'NO_SERVER');
    expectThat(/refused/i.test(message), `The message names no refused connection: ${message}`);
  });
  const greeted: Socket[] = [];
  const readHello = (socket: Socket): void => void terminator.accept(socket).once('data', () => greeted.push(socket));
  player.own(await listen(readHello, port));
  return product.timed(async () => {
    const error = await expectError(product.checkout('compare'), 'NO_SERVER');
    await product.close();
    expectEqual('the number of hellos', greeted.length, 1);
    return error;
  });
}

/** What an outage of hosted seats leaves behind must not make later errors untrue. */
export const outageScenarios: readonly FakeScenario[] = [
  scenario('a hosted server that has just restarted is not taken for a proxy', async (customer) => {
    const { message } = await errorAfterRestart(customer);
    expectThat(!/proxy|captive portal/.test(message), `The message blames the network: ${message}`);
  }),

  scenario('a refresh does not revive the pause of an old outage, which would hide a move', async (customer) => {
    const { hosting } = customer;
    const product = await customer.activated();
    await rememberOutage(customer, 2 * hourMs);
    await product.refresh();
    expectEqual('the pause', await pauseMsOf(customer), undefined);
    hosting.beginMove();
    const { message } = await expectError(product.checkout('compare'), 'NO_SERVER');
    expectThat(message.includes('are paused.'), `The message does not explain the move: ${message}`);
  }),

  scenario('a damaged attempt does not extend the pause of an outage', async (customer) => {
    const { hosting, server } = customer;
    const product = await customer.activated(shortWait);
    await rememberOutage(customer, longestPauseMs + minuteMs, hourMs);
    server.goDown();
    await expectError(product.checkout('compare'), 'NO_SERVER');
    expectEqual('the number of refreshes', hosting.requests.length - 1, 1);
    const pauseMs = (await pauseMsOf(customer)) ?? 0;
    expectThat(pauseMs <= restMs, `Expected the first pause, but it is ${pauseMs} ms.`);
  }),

  scenario('during the pause of an outage, only a refused call asks the service', async (customer) => {
    const { hosting, server } = customer;
    const product = await customer.activated(shortWait);
    const fail = () => expectError(product.checkout('compare'), ['NO_SERVER', 'SALE_ENDED']);
    await rememberOutage(customer, minuteMs);
    hosting.refusals = Infinity;
    hosting.answer = 'SALE_ENDED';
    server.goDown();
    await fail();
    expectEqual('the refreshes without a refusal', hosting.requests.slice(1), []);

    server.comeUp();
    const beganMs = performance.now();
    await product.timed(() => expectError(product.checkout('compare'), 'SALE_ENDED'));
    expectEqual('the pause', await pauseMsOf(customer), longestPauseMs);
    await fail();
    const refreshes = hosting.requests.length - 1;
    const refreshesMax = 1 + (performance.now() - beganMs) / restMs;
    expectThat(refreshes <= refreshesMax, `The client has refreshed ${refreshes} times.`);
  }),

  scenario('a call that is refused during the pause of an outage learns of a move', async (customer) => {
    const product = await customer.activated(shortWait);
    await rememberOutage(customer, minuteMs);
    customer.hosting.beginMove();
    await product.timed(() => expectFailure(product.checkout('compare'), 'NO_SERVER', 'are paused.'));
  }),
];
