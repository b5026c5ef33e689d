import { readFileSync } from 'node:fs';
import { type Access, accessProofOf } from '@lic/core/internal';
import { errorCode, errorMessage, LicError, silentLogger, type TransportFactory } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { AnswerDelay } from '@lic/testkit/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createServerClient } from '../../client.ts';
import type { Grant } from '../../grants/grant.ts';
import { serveTriad } from '../../testing/served-triad.ts';
import { hostedTiming, VariableKey } from '../activation/hosted-key.ts';
import type { HostedRecord } from '../activation/hosted-record.ts';
import { SourceSearch } from '../order/source-search.ts';
import { SourceWatch } from '../order/source-watch.ts';
import type { Refresh, ServerSeats } from '../sources/source.ts';
import { HostedSource } from './hosted-source.ts';

const certificateSha256 = 'c'.repeat(64);
const first = { id: 'label.first', secret: 'the-first-secret' };
const second = { id: 'label.second', secret: 'the-second-secret' };

/** A transport whose connections show this certificate. */
function showing(factory: TransportFactory, shown: string | undefined): TransportFactory {
  return (context) => {
    const transport = factory(context);
    return {
      schemes: transport.schemes,
      listen: (...args) => transport.listen(...args),
      async dial(...args) {
        const connection = await transport.dial(...args);
        Object.assign(connection.remote, { certificateSha256: shown });
        return connection;
      },
    };
  };
}

/** A server that asks for a proof, a service whose answer the test sets, and one source of both. */
async function hosted({ shown }: { shown: string | undefined } = { shown: certificateSha256 }) {
  const served = await serveTriad();
  served.triad.setLeader(1);
  served.certificateSha256 = certificateSha256;
  const runtime = served.world.runtime('laptop');
  const record: HostedRecord = {
    licenseId: 'H-1',
    licensee: 'Test',
    token: 'token',
    issuedAtMs: 0,
    refreshAtMs: Infinity,
    addresses: served.addresses.slice(0, 1),
    access: first,
  };
  const vendor = { valid: first as Access, requests: 0, answer: async () => record };
  const proofs: string[] = [];
  served.refuse = ({ access, nonce }) => {
    if (access) proofs.push(access.proof);
    if (access?.proof === accessProofOf(vendor.valid, { nonce, certificateSha256 })) return undefined;
    return { t: 'error', code: 'ACCESS_REFUSED', message: `Forged, with ${access?.proof}.`, retryable: true };
  };
  const delay = new AnswerDelay(served.world, onTestFinished);
  const key = new VariableKey('ACME_LICENSE_KEY', runtime, async () => {
    vendor.requests += 1;
    await delay.wait();
    return vendor.answer();
  });
  key.record = record;
  const logged: unknown[] = [];
  const log = (...line: unknown[]): void => void logged.push(line);
  const options = {
    transports: [showing(served.network.transport('laptop'), shown)],
    vendorKey: served.vendorKey,
    identity: { user: 'ann', host: 'laptop' },
    logger: { ...silentLogger, debug: log, warn: log, child: undefined },
    runtime,
  };
  const source = new HostedSource(key, {
    runtime,
    schemes: ['mem'],
    connect: ({ addresses, access }) => createServerClient({ ...options, servers: addresses, access }),
  });
  /** Checks out as if this were the only source. */
  const tryTwice = async (beganMs: number): Promise<Grant> => {
    const offered: Refresh<ServerSeats>[] = [];
    const context = { beganMs, signal: undefined, offer: (refresh: Refresh<ServerSeats>) => offered.push(refresh) };
    const call = ({ client, stop }: ServerSeats) => client.checkout('compare', { signal: stop });
    try {
      return await source.run(call, context);
    } catch (error) {
      const [again] = (await offered[0]?.()) ?? [];
      if (again === undefined) throw error;
      return again.run(call, context);
    }
  };
  const checkout = (beganMs = runtime.monotonic()) => served.run(tryTwice(beganMs));
  return { served, runtime, record, vendor, key, source, checkout, proofs, logged };
}

const failing = (code: string) => () => Promise.reject(new LicError(code, 'The service says so.'));

test("the proof is that of the protocol's page", () => {
  const page = readFileSync(new URL('../../../../../docs/reference/protocol.md', import.meta.url), 'utf8');
  const found = (pattern: RegExp): string => pattern.exec(page)![1]!;
  const access = { id: found(/"access":\{"id":"(.*?)"/), secret: found(/has the secret\s`(.*?)`/) };
  const binding = {
    nonce: found(/"nonce":"(.*?)".*"access"/),
    certificateSha256: found(/"certificateSha256":"(.*?)"/),
  };
  expect(accessProofOf(access, binding)).toBe(found(/"access".*"proof":"(.*?)"/));
});

test('a checkout proves the secret, and needs no service', async () => {
  const { checkout, vendor } = await hosted();
  expect((await checkout()).feature).toBe('compare');
  expect(vendor.requests).toBe(0);
});

test('an idle client that is asked for its health follows a move, and rarely asks the service', async () => {
  const { served, runtime, source, record, vendor } = await hosted();
  const watch = new SourceWatch(runtime, (request, failures = new Map()) =>
    new SourceSearch(request, {
      runtime,
      vendor: undefined,
      failures,
      sources: async () => [source],
      checkOpen() {},
    }).run(),
  );
  const reaches = (state: string): Promise<boolean> =>
    served.world.run({ forMs: 80_000, until: () => watch.health().state === state });
  expect([await reaches('available'), vendor.requests]).toEqual([true, 0]);
  served.kill(1);
  served.triad.setLeader(2);
  vendor.answer = async () => ({ ...record, issuedAtMs: 1, addresses: served.addresses.slice(1, 2) });
  expect([await reaches('unavailable'), await reaches('available'), vendor.requests]).toEqual([true, true, 1]);
  watch.stop();
});

test('no proof is sent without a certificate', async () => {
  const { checkout, proofs } = await hosted({ shown: undefined });
  await expect(checkout()).rejects.toThrow('Hosted seats require TLS');
  expect(proofs).toEqual([]);
});

test('a proof for another certificate is refused, and no log or error has it', async () => {
  const { checkout, proofs, logged } = await hosted({ shown: 'd'.repeat(64) });
  const error = await checkout().catch((cause: unknown) => cause);
  expect(errorMessage(error)).toContain("although the vendor's service did not reject it");
  expect(errorMessage(error)).toContain('If this network has one, ask your administrator to exempt primary from');
  expect(errorMessage(error)).not.toContain('captive portal');
  expect(logged).not.toEqual([]);
  for (const secret of [first.secret, ...proofs]) expect(JSON.stringify([logged, error])).not.toContain(secret);
});

test("the welcome's addresses are not dialled", async () => {
  const { served, checkout } = await hosted();
  served.triad.setLeader(2);
  await checkout().catch(() => {});
  expect(new Set(served.hellos.map(({ rank }) => rank))).toEqual(new Set([1]));
});

test.each([
  ['LICENSE_KEY_UNKNOWN', 'LICENSE_KEY_UNKNOWN', 'the key has been replaced or is no longer valid', true],
  ['SALE_ENDED', 'SALE_ENDED', 'have ended', true],
  ['ACTIVATION_UNAVAILABLE', 'NO_SERVER', 'could not give a reason', false],
  [
    'NEEDS_CLERK',
    'NO_SERVER',
    'The hosted seats of the key in ACME_LICENSE_KEY are paused. The service says so.',
    true,
  ],
])('after a refusal, the answer %s fails the call with %s', async (answer, code, text, isAtOnce) => {
  const { checkout, vendor, runtime } = await hosted();
  vendor.valid = second;
  vendor.answer = failing(answer);
  const beganMs = runtime.monotonic();
  await expect(checkout()).rejects.toMatchObject({ code, message: expect.stringContaining(text) as string });
  expect(runtime.monotonic() - beganMs < hostedTiming.waitMs).toBe(isAtOnce);
  vendor.valid = first;
  expect((await checkout()).feature).toBe('compare');
});

test('a refused call continues with the secret of the refreshed record', async () => {
  const { checkout, vendor, record } = await hosted();
  vendor.valid = second;
  vendor.answer = async () => ({ ...record, access: second });
  expect((await checkout()).feature).toBe('compare');
});

test('a call that reaches no address is repeated at the present ones', async () => {
  const { checkout, key, record } = await hosted();
  key.record = { ...record, addresses: ['wss://other:1', 'mem://gone:1'] };
  expect((await checkout()).feature).toBe('compare');
});

test('a call that waits at old addresses goes to the new ones as soon as a slow refresh brings them', async () => {
  const { checkout, key, record, vendor, runtime } = await hosted();
  key.record = { ...record, refreshAtMs: 0, addresses: ['mem://gone:1'] };
  const answerMs = 2 * hostedTiming.waitMs;
  vendor.answer = () => new Promise((resolve) => runtime.setTimer(answerMs, () => resolve(record)));
  const beganMs = runtime.monotonic();
  await checkout();
  expect(runtime.monotonic() - beganMs).toBeLessThan(answerMs + hostedTiming.waitMs);
});

test("a record without an access sends no proof to the customer's own servers", async () => {
  const { checkout, key, record, served } = await hosted();
  served.refuse = ({ access }) => access && { t: 'error', code: 'BAD_MESSAGE', message: 'A proof.', retryable: false };
  key.record = { ...record, access: undefined };
  expect((await checkout()).feature).toBe('compare');
});

test('a silent service delays one call, by a second', async () => {
  const { checkout, vendor, key, record, runtime } = await hosted();
  key.record = { ...record, refreshAtMs: 0 };
  vendor.answer = () => new Promise(() => {});
  const beganMs = runtime.monotonic();
  await checkout();
  await checkout();
  expect(Math.floor((runtime.monotonic() - beganMs) / hostedTiming.waitMs)).toBe(1);
  expect(vendor.requests).toBe(1);
});

test('a call that has spent its second at another source does not wait for a refresh again', async () => {
  const { checkout, vendor, key, record, runtime } = await hosted();
  key.record = { ...record, refreshAtMs: 0 };
  vendor.answer = () => new Promise(() => {});
  const arrivedMs = runtime.monotonic();
  await checkout(arrivedMs - hostedTiming.waitMs);
  expect(runtime.monotonic() - arrivedMs).toBeLessThan(hostedTiming.waitMs);
  expect(vendor.requests).toBe(1);
});

/** Repeats a failing checkout for as long as the longest pause. */
async function failForLong({ checkout, runtime }: Awaited<ReturnType<typeof hosted>>) {
  const untilMs = runtime.monotonic() + hostedTiming.pauseMsMax;
  while (runtime.monotonic() < untilMs) expect(await checkout().catch(errorCode)).toBe('NO_SERVER');
}

test('a lasting outage asks the service ever more rarely', { tags: 'slow' }, async () => {
  const setUp = await hosted();
  setUp.served.kill(1);
  await failForLong(setUp);
  expect(setUp.vendor.requests).toBeGreaterThan(2);
  expect(setUp.vendor.requests).toBeLessThan(7);
});

test('refused calls ask the service at most once in the first pause, apart from the pauses that end', {
  tags: 'slow',
}, async () => {
  const setUp = await hosted();
  setUp.vendor.valid = second;
  await failForLong(setUp);
  expect(setUp.vendor.requests).toBeLessThan(7 + hostedTiming.pauseMsMax / hostedTiming.pauseMsMin);
});

test.each([
  ['SALE_ENDED', 'have ended'],
  ['NEEDS_CLERK', 'are paused'],
])('a call that is refused during the pause of an outage learns of %s', { tags: 'slow' }, async (code, text) => {
  const setUp = await hosted();
  const { checkout, vendor, key, record, runtime } = setUp;
  key.record = { ...record, addresses: ['mem://gone:1'] };
  vendor.answer = failing('ACTIVATION_UNAVAILABLE');
  await failForLong(setUp);
  key.record = record;
  vendor.valid = second;
  vendor.answer = () => sleep(runtime, 500).then(failing(code));
  await expect(checkout()).rejects.toThrow(text);
});

test('the key in a variable needs the service once', async () => {
  const { checkout, vendor, key, record } = await hosted();
  key.record = undefined;
  vendor.answer = failing('ACTIVATION_UNAVAILABLE');
  await expect(checkout()).rejects.toThrow('the key in ACME_LICENSE_KEY');
  vendor.answer = async () => record;
  await checkout();
  await checkout();
  expect(vendor.requests).toBe(2);
});

test.each([
  ['NEEDS_CLERK', 'are paused. The service says so.', 2],
  ['ACTIVATION_UNAVAILABLE', 'No hosted seats were found', 2],
  ['LICENSE_KEY_UNKNOWN', 'No hosted seats were found', 1],
])('if the key in a variable gets %s and no record, calls say "%s"', async (code, text, requests) => {
  const { checkout, vendor, key, source, runtime } = await hosted();
  key.record = undefined;
  vendor.answer = failing(code);
  await expect(checkout()).rejects.toThrow(text);
  await expect(checkout()).rejects.toThrow(text);
  const poll = { beganMs: runtime.monotonic(), signal: undefined, isPoll: true, offer: () => {} };
  await expect(source.run(vi.fn<() => Promise<void>>(), poll)).rejects.toThrow(text);
  expect(vendor.requests).toBe(requests);
});

test('the poll of a waiting checkout does not ask the service why it reaches no address', async () => {
  const { served, source, vendor, runtime } = await hosted();
  served.kill(1);
  const poll = { beganMs: runtime.monotonic(), signal: undefined, isPoll: true, offer: () => {} };
  const call = ({ client }: ServerSeats) => client.checkout('compare', { failFast: true });
  expect(await served.run(source.run(call, poll)).catch(errorCode)).toBe('NO_SERVER');
  expect(vendor.requests).toBe(0);
});

test('the poll of a waiting checkout does not refresh a record that is due', async () => {
  const { served, source, vendor, runtime, key, record } = await hosted();
  key.record = { ...record, refreshAtMs: 0 };
  const poll = { beganMs: runtime.monotonic(), signal: undefined, isPoll: true, offer: () => {} };
  const call = ({ client }: ServerSeats) => client.checkout('compare');
  await served.run(source.run(call, poll));
  expect(vendor.requests).toBe(0);
});

test('a call that reaches no address says that the seats are paused, if the service does', async () => {
  const { checkout, vendor, key, record } = await hosted();
  key.record = { ...record, addresses: ['mem://gone:1'] };
  vendor.answer = failing('NEEDS_CLERK');
  await expect(checkout()).rejects.toThrow('are paused.');
});

/** A program that holds a seat at the first server, which then stops serving. The second server has its session. */
async function movingOut(oldServer: 'refuses' | 'is dead') {
  const setUp = await hosted();
  const { served, vendor, record, checkout } = setUp;
  const grant = await checkout();
  vendor.answer = failing('NEEDS_CLERK');
  vendor.valid = second;
  if (oldServer === 'is dead') served.kill(1);
  else served.network.resetAll('laptop');
  const finishMove = (): void => {
    if (oldServer === 'refuses') served.kill(1);
    served.refuse = ({ access }) => access && { t: 'error', code: 'BAD_MESSAGE', message: 'Proof.', retryable: false };
    served.triad.setLeader(2);
    vendor.answer = async () => ({ ...record, addresses: served.addresses.slice(1, 2), access: undefined });
  };
  return { ...setUp, grant, finishMove };
}

test.each([
  ['refuses', 'are paused. The service says so.'],
  ['is dead', 'The hosted seats are unreachable.'],
] as const)('a checkin fails in the words of other calls if the server %s', async (state, text) => {
  const { served, grant } = await movingOut(state);
  const failure = { code: 'NO_SERVER', message: expect.stringContaining(text) as string };
  await expect(served.run(grant.checkin())).rejects.toMatchObject(failure);
});

test.each([
  [hostedTiming.pauseMsMin / 2, 'are paused.'],
  [2 * hostedTiming.pauseMsMin, 'The service has not responded yet.'],
])('if the service falls silent in a move, a checkin after %i ms says "%s"', async (afterMs, text) => {
  const { served, grant, vendor } = await movingOut('refuses');
  await served.world.run({ forMs: 2_000 });
  vendor.answer = () => new Promise(() => {});
  await served.world.run({ forMs: afterMs - 2_000 });
  await expect(served.run(grant.checkin())).rejects.toThrow(text);
  expect(vendor.requests).toBe(2);
});

test.each(['refuses', 'is dead'] as const)('a held seat resumes at new servers if the old one %s', async (state) => {
  const { served, grant, vendor, finishMove } = await movingOut(state);
  served.triad.reclaim = () => {};
  await served.world.run({ forMs: 9 * hostedTiming.pauseMsMin });
  expect(grant.state).toBe('lost');
  // The pause does not double.
  expect(vendor.requests).toBeGreaterThan(6);
  expect(vendor.requests).toBeLessThan(13);

  finishMove();
  await served.world.run({ until: () => grant.holds, forMs: 1.5 * hostedTiming.pauseMsMin });
  expect(grant.holds).toBe(true);
  const { requests } = vendor;
  await served.world.run({ forMs: 3 * hostedTiming.pauseMsMin });
  expect(vendor.requests).toBe(requests);
});

test("a held seat ends if the new servers don't know its session", async () => {
  const { served, grant, vendor, record, checkout } = await movingOut('is dead');
  const other = await serveTriad(undefined, served);
  other.triad.setLeader(1);
  other.certificateSha256 = certificateSha256;
  vendor.answer = async () => ({ ...record, addresses: other.addresses, access: undefined });
  await served.world.run({ until: () => grant.ended !== undefined, forMs: 60_000 });
  expect(grant.state).toBe('ended');
  expect((await checkout()).holds).toBe(true);
});

test('a running client whose new record has no usable address says which transport is missing', async () => {
  const { served, checkout, key, record } = await hosted();
  await checkout();
  served.kill(1);
  await served.world.run({ forMs: 100 });
  key.record = { ...record, addresses: ['wss://other:1'] };
  expect(await checkout().catch(errorCode)).toBe('ADDRESS_INVALID');
});

test('a closed source with a lost seat asks the service no more', async () => {
  const { served, source, vendor } = await movingOut('is dead');
  await served.world.run({ until: () => vendor.requests > 0, forMs: 60_000 });
  await served.run(source.close());
  await served.world.run({ forMs: 3 * hostedTiming.pauseMsMin });
  expect(vendor.requests).toBe(1);
});

test("an outage of the customer's own servers is not called one of hosted seats", async () => {
  const { checkout, key, record, vendor } = await hosted();
  key.record = { ...record, addresses: ['mem://gone:1'], access: undefined };
  vendor.answer = failing('ACTIVATION_UNAVAILABLE');
  await expect(checkout()).rejects.toThrow(/^No license server could be reached/);
});

test('a swallowed request for the key in a variable does not delay the next one further', async () => {
  const { served, vendor, key, runtime } = await hosted();
  vendor.answer = () =>
    new Promise((resolve) => runtime.setTimer(hostedTiming.backgroundRequestMsMax, () => resolve(undefined))).then(
      failing('ACTIVATION_UNAVAILABLE'),
    );
  await served.run(key.refresh('outdated'));
  expect(await served.run(key.refresh('wanted'))).toMatchObject({ isNew: true });
});
