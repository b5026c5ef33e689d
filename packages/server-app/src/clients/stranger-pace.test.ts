import { createVirtualWorld, type VirtualWorld } from '@lic/testkit';
import { beforeEach, expect, it } from 'vitest';
import { hello, makeHub, type TestConnection, type TestHub } from './hub.test.fixture.ts';
import { HelloPace, strangerLimits } from './stranger-pace.ts';

const { burst, perSecond, delayMsMax, addressesMax } = strangerLimits;
const status = JSON.stringify({ t: 'status', id: 1 });

let world: VirtualWorld;
let test: TestHub;

beforeEach(() => {
  world = createVirtualWorld({ seed: 1 });
  test = makeHub(world.runtime('server'));
  test.answered = Promise.resolve();
});

async function sayHello(): Promise<TestConnection> {
  const connection = test.connect();
  connection.receive(hello);
  await world.run({ forMs: 1 });
  return connection;
}

it('limits the rate of a connection until it has a session, and drops no request', async () => {
  const connection = await sayHello();
  for (let sent = 0; sent < 1_000; sent++) connection.receive(status);
  await world.run({ forMs: 2_000 });
  expect(test.messages.length).toBeCloseTo(burst + 2 * perSecond, -1);
  test.messages[0]?.link.beginSession();
  await world.run({ forMs: 50 });
  expect(test.messages).toHaveLength(1_000);
});

it('delays the hellos of an address whose connections end without a session, up to a limit', async () => {
  for (let opened = 0; opened < 10 * perSecond; opened++) (await sayHello()).end('local');
  const late = await sayHello();
  expect(late.sent).toEqual([]);
  await world.run({ forMs: delayMsMax });
  expect(late.sent).toMatchObject([{ t: 'welcome' }]);
});

it('greets any number of short-lived clients at once if they get sessions', async () => {
  for (let opened = 0; opened < 3 * perSecond; opened++) {
    const connection = await sayHello();
    expect(connection.sent).toMatchObject([{ t: 'welcome' }]);
    connection.receive(status);
    test.messages.at(-1)?.link.beginSession();
    connection.end('local');
  }
});

it('delays no other address, and remembers a limited number', () => {
  const hellos = new HelloPace(world.runtime('other'));
  for (let ended = 0; ended < 2 * perSecond; ended++) hellos.endedWithoutSession('flood');
  expect([hellos.reserveTurn('flood'), hellos.reserveTurn('other')]).toEqual([delayMsMax, 0]);
  for (let address = 0; address < addressesMax; address++) hellos.endedWithoutSession(String(address));
  expect(hellos.reserveTurn('flood')).toBe(0);
});

it('spreads out hellos that wait together', () => {
  const hellos = new HelloPace(world.runtime('other'));
  for (let ended = 0; ended <= burst; ended++) hellos.endedWithoutSession('flood');
  expect([1, 2, 3].map(() => hellos.reserveTurn('flood'))).toEqual([10, 20, 30]);
});
