import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { Rest, restLimits } from './rest.ts';
import { connectionLimits, TriadConnection } from './triad-connection.ts';

// The tests in labs/e2e/src/console have real servers. These are for the failures that are hard to arrange there.

const { silenceMs, withoutQuorumMs, handoverMs } = connectionLimits;

function setUp(origins = ['https://a', 'https://b', 'https://c'], hosted?: object, refusal?: object) {
  const world = createVirtualWorld({ seed: 1 });
  const clock = world.runtime('page');
  const servers = origins.map((origin) => ({
    origin,
    quorum: true,
    states: ['standby', 'standby', 'standby'],
    everyMs: 1_000,
    isSilent: false,
    isClosing: false,
    knowsToken: true,
    tokensSeen: 0,
    /** The error for a request without a token. */
    anonymousError: undefined as { code: string; message: string } | undefined,
  }));
  const requests: string[] = [];
  const streamOf = (server: (typeof servers)[number], signal?: AbortSignal | null) =>
    new ReadableStream<Uint8Array>({
      start(controller) {
        signal?.addEventListener('abort', () => controller.error(signal.reason));
        const send = () => {
          if (signal?.aborted || server.isSilent) return;
          if (server.isClosing) return controller.close();
          const report = { quorum: server.quorum, servers: server.states.map((state) => ({ state })), pools: [] };
          controller.enqueue(new TextEncoder().encode(`event: status\ndata: ${JSON.stringify(report)}\n\n`));
          clock.setTimer(server.everyMs, send);
        };
        send();
      },
    });
  const connection = new TriadConnection({
    home: `${origins[0]}/`,
    clock,
    async fetch(url, { headers, signal }) {
      const server = servers.find(({ origin }) => url.startsWith(origin))!;
      const hasToken = new Headers(headers).has('authorization');
      requests.push(new URL(url).pathname);
      if (hasToken) server.tokensSeen++;
      if (hasToken && !server.knowsToken) return Response.json({ code: 'UNAUTHORIZED', ...refusal }, { status: 401 });
      if (!hasToken && server.anonymousError) return Response.json(server.anonymousError, { status: 401 });
      return url.endsWith('/me')
        ? Response.json({ server: server.origin, origins, hosted, role: hasToken ? 'admin' : null })
        : new Response(streamOf(server, signal));
    },
  });
  return { world, connection, rest: new Rest(connection, clock), requests, servers, first: servers[0]! };
}

it('leaves a server that is cut off from the other two', async () => {
  const { world, connection, first } = setUp();
  first.quorum = false;
  connection.start();
  await world.run({ forMs: 10 * withoutQuorumMs });
  expect(connection.current.me.server).toBe('https://b');
  expect(connection.status.value?.quorum).toBe(true);
});

it('stays with its server through an election', async () => {
  const { world, connection, first } = setUp();
  first.quorum = false;
  connection.start();
  await world.run({ forMs: withoutQuorumMs / 2 });
  first.quorum = true;
  await world.run({ forMs: 10 * withoutQuorumMs });
  expect(connection.current.me.server).toBe('https://a');
});

it.each([
  ['a handover', ['standby', 'candidate', 'standby'], handoverMs - 1_000, false],
  ['the handover of a server that stops', ['standby', 'unreachable', 'candidate'], handoverMs - 1_000, false],
  ['an election that does not end', ['standby', 'candidate', 'standby'], handoverMs + 1_000, true],
  ['the first report of two lost servers', ['candidate', 'unreachable', 'unreachable'], 1_000, true],
  ['the first report of a server that is cut off', ['isolated', 'unreachable', 'unreachable'], 1_000, true],
])('shows a lost quorum only if it is one: %s', async (_, states, forMs, isShown) => {
  const { world, connection, first } = setUp();
  const shown: unknown[] = [];
  connection.status.subscribe((status) => shown.push(status?.quorum));
  connection.start();
  await world.run({ forMs: 500 });
  Object.assign(first, { quorum: false, states });
  await world.run({ forMs });
  first.quorum = true;
  await world.run({ forMs: 2 * handoverMs });
  expect([shown.includes(false), shown.at(-1)]).toEqual([isShown, true]);
});

it('shows no lost quorum if the report after a handover is late', async () => {
  const { world, connection, first } = setUp();
  connection.start();
  await world.run({ forMs: 500 });
  Object.assign(first, { quorum: false, everyMs: handoverMs + 1_500 });
  await world.run({ forMs: handoverMs + 1_000 });
  expect(connection.status.value?.quorum).toBe(true);
});

it('marks its report as old soon after all servers stop responding', async () => {
  const { world, connection, servers, first } = setUp();
  connection.start();
  await world.run({ forMs: 500 });
  for (const server of servers) server.isSilent = true;
  await world.run({ forMs: 2 * silenceMs });
  expect(connection.outage.value).toBeDefined();
  first.isSilent = false;
  await world.run({ forMs: 3 * silenceMs });
  expect(connection.outage.value).toBeUndefined();
});

it('switches without an outage when its server ends the stream', async () => {
  const { world, connection, first } = setUp();
  connection.start();
  await world.run({ forMs: 500 });
  first.isClosing = true;
  const outages: unknown[] = [];
  connection.outage.subscribe((outage) => outage && outages.push(outage));
  await world.run({ forMs: 1_000 });
  expect(connection.current.me.server).toBe('https://b');
  expect(outages).toEqual([]);
});

const noSecret = { code: 'UNAUTHORIZED', message: 'No secret.' };

it.each([
  ['drops its data if `lic console` refuses the secret', ['https://a'], noSecret, 'Wrong secret.', true],
  [
    'keeps its data if the only server fails',
    ['https://a'],
    { code: 'INTERNAL', message: 'Broken.' },
    'Broken.',
    false,
  ],
  ['keeps its data if several servers refuse it', ['https://a', 'https://b'], noSecret, 'Wrong secret.', false],
])('%s, and says why', async (_, origins, anonymousError, reason, isRefused) => {
  const { world, connection, servers } = setUp(origins, undefined, { message: 'Wrong secret.' });
  connection.setToken('secret');
  await world.run({ forMs: 500 });
  for (const server of servers) Object.assign(server, { knowsToken: false, isClosing: true, anonymousError });
  await world.run({ forMs: 1_000 });
  expect(connection.outage.value).toMatchObject({ reason, isRefused });
  expect(connection.status.value === undefined).toBe(isRefused);
});

it('sends no token to a server of the triad without TLS', async () => {
  const { world, connection, servers, first } = setUp(['http://127.0.0.1', 'http://b']);
  first.isSilent = true;
  connection.setToken('secret');
  await world.run({ forMs: 2 * silenceMs });
  expect(connection.current).toMatchObject({ me: { server: 'http://b' }, isTokenUnused: true });
  expect(connection.current.isTokenRefused).toBeUndefined();
  expect(servers.map(({ tokensSeen }) => tokensSeen > 0)).toEqual([true, false]);
});

it('does not repeat a token that was refused', async () => {
  const { world, connection, servers } = setUp();
  for (const server of servers) Object.assign(server, { knowsToken: false, quorum: false });
  connection.setToken('secret');
  await world.run({ forMs: 10 * withoutQuorumMs });
  expect(servers.map(({ tokensSeen }) => tokensSeen)).toEqual([1, 1, 1]);
  expect(connection.current.isTokenRefused).toBe(true);
});

it('tries a token again once a restarted server has a quorum, and knows the administrators', async () => {
  const { world, connection, first } = setUp();
  Object.assign(first, { knowsToken: false, quorum: false });
  connection.setToken('secret');
  await world.run({ forMs: 500 });
  expect(connection.current.isTokenUnused).toBe(true);
  Object.assign(first, { knowsToken: true, quorum: true });
  await world.run({ forMs: silenceMs });
  expect(connection.current.isTokenUnused).toBe(false);
});

it('drops the role at a sign-out, also while no server answers', async () => {
  const { world, connection, servers } = setUp();
  connection.setToken('secret');
  await world.run({ forMs: 1_000 });
  for (const server of servers) server.isSilent = true;
  connection.setToken(undefined);
  await world.run({ forMs: 10 * silenceMs });
  expect(connection.session.value).toBeUndefined();
  expect(connection.status.value).toBeUndefined();
  expect(connection.outage.value).toMatchObject({ lastMessageMs: undefined });
});

it('asks hosted seats for nothing more until it has a secret', async () => {
  const { world, connection, requests } = setUp(['https://a'], {});
  connection.start();
  await world.run({ forMs: 10 * silenceMs });
  expect(requests).toEqual(['/api/v1/me']);
  expect(connection.outage.value).toBeUndefined();
  await connection.signIn('secret');
  await world.run({ forMs: 500 });
  expect(connection.status.value).toBeDefined();
});

it('drops the data of hosted seats once they refuse the secret', async () => {
  const { world, connection, first } = setUp(['https://a'], {});
  connection.setToken('secret');
  await world.run({ forMs: 500 });
  Object.assign(first, { knowsToken: false, isSilent: true });
  await world.run({ forMs: 10 * silenceMs });
  expect(connection.status.value).toBeUndefined();
  expect(connection.current.isTokenUnused).toBe(true);
});

it('keeps the reason why hosted seats are closed, so that the page does not blame the secret', async () => {
  const refusal = { message: 'They have moved.', details: { reason: 'SEATS_CLOSED' } };
  const { world, connection, first } = setUp(['https://a'], {}, refusal);
  first.knowsToken = false;
  connection.setToken('secret');
  await world.run({ forMs: 500 });
  expect(connection.current.whyClosed).toBe('They have moved.');
});

it('rests from hosted seats without input or while hidden, and resumes', async () => {
  const { world, connection, rest } = setUp(['https://a'], {});
  connection.setToken('secret');
  rest.setHidden(false);
  await world.run({ forMs: restLimits.unusedMs - 1_000 });
  rest.noteInput();
  await world.run({ forMs: restLimits.unusedMs - 1_000 });
  expect(connection.current.signal.aborted).toBe(false);
  await world.run({ forMs: 2_000 });
  expect(connection.current.signal.aborted).toBe(true);
  expect(rest.isResting.value).toBe(true);

  rest.noteInput();
  await world.run({ forMs: 500 });
  expect(connection.current.signal.aborted).toBe(false);
  expect(rest.isResting.value).toBe(false);

  rest.setHidden(true);
  await world.run({ forMs: restLimits.hiddenMs + 1 });
  expect(connection.current.signal.aborted).toBe(true);
});

it('stays connected to a triad without input', async () => {
  const { world, connection, rest } = setUp();
  rest.setHidden(false);
  await world.run({ forMs: 2 * restLimits.unusedMs });
  expect(connection.current.signal.aborted).toBe(false);
});
