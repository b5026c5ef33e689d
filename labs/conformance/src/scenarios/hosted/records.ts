import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { dayMs } from '@lic/runtime/internal/durations';
import { expectEqual, expectError, expectFailure, expectFields, expectThat } from '../../runner/expectations.ts';
import type { FakeScenario } from '../../runner/scenario.ts';
import { Workstation } from '../../runner/workstation.ts';
import type { FakeHosting } from '../../servers/fake-hosting.ts';
import { listen, tlsTerminator } from '../../servers/listener.ts';
import { strangersKey } from '../../servers/vendor-keys.ts';
import { shortWait } from '../ordinary-day/defaults.ts';
import { features } from '../terms.ts';
import { impatient, inspectionAdvice, newKeyAdvice, signInOrInspectionAdvice } from './advice.ts';
import { customerScenario as scenario } from './customer.ts';

const pathsOf = ({ requests }: FakeHosting): unknown[] => requests.map(({ path }) => path);

/** The record, the proof and the refreshes, against a fake service and fake servers. */
export const recordScenarios: readonly FakeScenario[] = [
  scenario('activate saves the record, and a hello proves its secret', async ({ hosting, server, laptop }) => {
    const { licenseId, paidUntilMs, key } = hosting;
    const product = await laptop.open(hosting);
    const activation = await product.activate(key);
    expectFields('the activation', activation, { licenseId, paidUntilMs, licensee: 'Contoso', isHosted: true });
    expectFields('the request', Object(hosting.requests[0]?.body), { key, vendor: 'acme', hosted: true });
    const records = await laptop.files(/\.(json|lic)$/);
    const names = records.map((path) => basename(path));
    expectEqual('the saved files', names, [`hosted-${licenseId}.json`]);
    expectEqual("the record's mode", (await stat(records[0]!)).mode & 0o777, 0o600);

    const nextStart = await laptop.open(hosting);
    expectEqual('the activations', await nextStart.activations(), [activation]);
    const checkout = nextStart.checkout('compare');
    // A wrong proof is reported immediately, and not as the failure of the checkout.
    checkout.catch(() => {});
    const { nonce, access } = await server.untilHeard('hello');
    expectEqual('the "access" of the hello', access, hosting.proofFor(nonce, server.certificateSha256));
    const seat = await checkout;
    expectFields('the seat', seat.facts, { source: 'server' });

    await nextStart.deactivate(licenseId);
    expectEqual('the records after "deactivate"', await laptop.files(/\.json$/), []);
    await seat.expectKept();
    expectEqual('the requests to the service', pathsOf(hosting), ['/v1/activate']);
  }),

  scenario(
    'the key in a variable needs the service once for each client, and stores nothing',
    async ({ hosting, laptop }) => {
      const product = await laptop.open(hosting);
      await product.checkout('compare');
      hosting.answer = 'outage';
      await product.checkout('merge');
      expectEqual('the requests to the service', pathsOf(hosting), ['/v1/activate']);
      expectFields('the request', Object(hosting.requests[0]?.body), { key: hosting.key, hosted: true });
      expectEqual('the activations', await product.activations(), []);
      await expectError(product.refresh(), 'NOT_ACTIVATED');
      const nextJob = await laptop.open(hosting, shortWait);
      await nextJob.timed(() =>
        expectFailure(nextJob.checkout('compare'), 'ACTIVATION_UNAVAILABLE', 'ACME_LICENSE_KEY'),
      );
      expectEqual('the saved files', await laptop.files(/\.(json|attempt)$/), []);
    },
    true,
  ),

  scenario("a record without access names the customer's own servers, which get no proof", async (customer) => {
    const { hosting, server } = customer;
    hosting.access = undefined;
    await (await customer.activated()).checkout('compare');
    const proofs = server.all('hello').flatMap(({ access }) => access ?? []);
    expectEqual('the proofs', proofs, []);
  }),

  scenario('only the addresses of the record are dialled, and only with TLS', async (customer) => {
    const { player, hosting } = customer;
    let connections = 0;
    const { address } = player.own(await listen(() => void connections++));
    const control = { rank: 2, name: 'secondary', key: strangersKey.publicKey, addresses: [address] };
    const standby = await player.fake({ features, welcome: { state: 'standby', control, servers: [control] } });
    const servers = [{ rank: 1, name: 'primary', address, key: standby.key }];
    standby.license = await standby.sign({ features, servers });
    hosting.serveAt(standby);
    hosting.served = [address.replace('tls:', 'tcp:'), 'later://127.0.0.1:1', standby.address];
    const product = await customer.activated(impatient);
    const fail = () => expectError(product.checkout('compare'), 'NO_SERVER');
    await product.timed(async () => {
      await fail();
      expectThat(standby.all('hello').length > 0, 'The standby has got no hello.');
    });
    // This call begins after the welcome, which names the other address.
    await fail();
    expectEqual('the number of connections to other addresses', connections, 0);
  }),

  scenario('a borrow is presented and returned to a later source that has lent it', async (customer) => {
    const { player, hosting, server, laptop } = customer;
    const own = await player.fake({ features, id: 'OWN' });
    const file = await player.file('compare.borrow');
    await (await laptop.open(own)).borrow({ file, feature: 'compare', forMs: dayMs });
    const both = await Workstation.start(player, { ACME_LICENSE_KEY: hosting.key, ACME_LICENSE_SERVERS: own.address });
    server.answers = (message) => {
      if (message.t !== 'present') return true;
      const details = { reason: 'BORROW_OTHER_TRIAD' };
      const refusal = { t: 'error', id: message.id, code: 'BORROW_REFUSED', message: 'No.', retryable: false, details };
      for (const socket of server.sockets) server.write(socket, JSON.stringify(refusal));
      return false;
    };
    const product = await both.open(hosting);
    await product.presentBorrow(file);
    await product.returnBorrow(file);
    expectThat(own.all('return').length > 0, 'The servers that have lent got no return.');
    expectThat(!existsSync(file), 'The file of the borrow remains.');
  }),

  scenario('a return removes the file of a borrow that hosted seats have lent', async ({ player, activated }) => {
    const product = await activated();
    const file = await player.file('compare.borrow');
    await product.borrow({ file, feature: 'compare', forMs: dayMs });
    await product.returnBorrow(file);
    expectThat(!existsSync(file), 'The file of the borrow remains.');
  }),

  scenario('ACCESS_REFUSED is not final', async ({ player, hosting, activated }) => {
    const product = await activated();
    hosting.refusals = 2;
    await product.checkout('compare');
    await player.trace.until('a refresh', () => pathsOf(hosting).includes('/v1/refresh'));
    const refresh = hosting.requests.find(({ path }) => path === '/v1/refresh');
    expectEqual("the refresh's fields", Object.keys(Object(refresh?.body) as object).sort(), ['token', 'vendorKeys']);
  }),

  scenario('the advice for a refused personal key begins with a new key', async ({ hosting, activated }) => {
    hosting.access = { ...hosting.access!, id: `k3v9x0c2m7q1w5e8r4t6.user-${'A'.repeat(43)}` };
    hosting.refusals = Infinity;
    const product = await activated(impatient);
    const advice = `did not reject it. ${newKeyAdvice} ${inspectionAdvice('127.0.0.1')}`;
    await product.timed(() => expectFailure(product.checkout('compare'), 'NO_SERVER', advice));
  }),

  scenario('the advice for a full disk names the storage, and not the network', async ({ server, activated }) => {
    const message = "The vendor's storage for hosted seats is full, so seats can't be checked out or in.";
    const refusal = { t: 'error', code: 'BUSY', message, retryable: true, details: { reason: 'STORE_FULL' } };
    server.answers = (request) => {
      if (request.t !== 'checkout') return true;
      for (const socket of server.sockets) server.write(socket, JSON.stringify({ ...refusal, id: request.id }));
      return false;
    };
    const product = await activated(impatient);
    await product.timed(async () => {
      const failure = (await expectError(product.checkout('compare'), ['BUSY', 'NO_SERVER', 'NO_QUORUM'])).message;
      expectThat(failure.includes(message), `The error does not name the storage.\n${failure}`);
      expectThat(!/network|overloaded|unreachable/.test(failure), `The error names a wrong cause.\n${failure}`);
    });
  }),

  scenario('held seats continue with a new access', async ({ hosting, server, activated }) => {
    const seat = await (await activated()).checkout('compare');
    hosting.replaceAccess();
    server.cut();
    const { session } = await server.untilHeard('resume');
    expectEqual('the resumed session', session, server.all('checkout')[0]?.session);
    await seat.untilHolds(true);
  }),

  scenario('a call follows new addresses, and held seats stay', async ({ player, hosting, server, activated }) => {
    const seat = await (await activated()).checkout('compare');
    const second = await player.fake({ features, id: 'SECOND' });
    hosting.serveAt(second);
    const product = await activated();
    const third = await player.fake({ features, id: 'THIRD' });
    hosting.serveAt(third);
    second.goDown();
    expectFields('the seat', (await product.checkout('merge')).facts, { licenseId: 'THIRD' });
    await seat.expectKept();
    await seat.checkin();
    await server.untilHeard('checkin');
  }),

  scenario("an outage has its own message, unless the service's refusal explains it", async (customer) => {
    const { hosting, server, laptop } = customer;
    server.goDown();
    const cases = [
      ['outage', 'NO_SERVER', 'NO_SERVER: The hosted seats are unreachable.'],
      ['LICENSE_KEY_UNKNOWN', 'LICENSE_KEY_UNKNOWN', 'replaced'],
      ['SALE_ENDED', 'SALE_ENDED', 'ended'],
    ] as const;
    for (const [answer, code, text] of cases) {
      hosting.answer = 'record';
      const product = await customer.activated(shortWait);
      hosting.answer = answer;
      const before = hosting.requests.length;
      await product.timed(async () => {
        await expectFailure(product.checkout('compare'), code, text);
        expectThat(hosting.requests.length > before, 'The client has given up without a refresh.');
      });
      expectEqual('the number of records', (await laptop.files(/\.json$/)).length, 1);
      await product.deactivate(hosting.licenseId);
      await product.close();
    }
  }),

  scenario('a refused proof names a service that is down, and does not flood it', async ({ hosting, activated }) => {
    const product = await activated(impatient);
    hosting.refusals = Infinity;
    hosting.answer = 'outage';
    const beganMs = performance.now();
    await product.timed(() => expectFailure(product.checkout('compare'), 'NO_SERVER', hosting.activation));
    const refreshes = pathsOf(hosting).filter((path) => path === '/v1/refresh').length;
    const shortestPauseMs = 8_000;
    const refreshesMax = 1 + (performance.now() - beganMs) / shortestPauseMs;
    expectThat(refreshes <= refreshesMax, `The client has refreshed ${refreshes} times, in spite of the pause.`);
  }),

  scenario('silence after the TLS handshake gets the advice on inspection', async ({ player, hosting, activated }) => {
    const terminator = await tlsTerminator();
    hosting.served = [player.own(await listen((socket) => terminator.accept(socket).resume())).address];
    const product = await activated(impatient);
    await product.timed(() =>
      expectFailure(product.checkout('compare'), 'NO_SERVER', signInOrInspectionAdvice('127.0.0.1')),
    );
  }),
];
