import { silentLogger } from '@lic/interfaces';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type EtcdOptions, settingsOf } from '../options.ts';
import { fakeMember, type GatewayAnswer, refusals, steppedClock } from '../testing/fake-member.ts';
import { type CallOptions, Gateway } from './gateway.ts';

const attemptMs = 2_000;
const ok = { header: { cluster_id: '1' } };

function gatewayTo(options: EtcdOptions, clock = steppedClock()) {
  const gateway = new Gateway(settingsOf({ ...options, limits: { attemptMs } }), clock.runtime, silentLogger);
  onTestFinished(() => gateway.close());
  return { gateway, call: (limits?: CallOptions) => gateway.call('/v3/kv/txn', {}, limits) };
}

describe('with a password', () => {
  /** A cluster whose tokens are numbered from 1. The test sets how it answers. */
  async function setUp() {
    const clock = steppedClock();
    let issued = 0;
    const cluster = {
      authenticate: (): GatewayAnswer => ({ token: String(++issued) }),
      serve: (token: string | undefined): GatewayAnswer => ({ token }),
    };
    const endpoint = await fakeMember(({ path, token }) =>
      path === '/v3/auth/authenticate' ? cluster.authenticate() : cluster.serve(token),
    );
    const user = { name: 'lic', password: 'secret' };
    return { cluster, ...clock, ...gatewayTo({ endpoints: [endpoint], user }, clock) };
  }

  it('sends no token while authentication is off, and fetches one once it is on', async () => {
    const { cluster, call } = await setUp();
    const { authenticate } = cluster;
    cluster.authenticate = () => refusals.noAuthentication;
    expect(await call()).toEqual({});
    cluster.authenticate = authenticate;
    cluster.serve = (token) => (token === undefined ? refusals.noToken : { token });
    expect(await call()).toEqual({ token: '1' });
  });

  it('replaces an expired token once for all calls', async () => {
    const { cluster, call } = await setUp();
    cluster.serve = (token) => (token === '1' ? refusals.oldToken : { token });
    expect(await Promise.all([call(), call()])).toEqual([{ token: '2' }, { token: '2' }]);
  });

  it('reports a refused password, and recovers when etcd accepts it', async () => {
    const { cluster, call, gateway } = await setUp();
    const { authenticate } = cluster;
    cluster.authenticate = () => refusals.password;
    await expect(call()).rejects.toThrow('authentication failed');
    const text = expect.stringContaining('authentication failed');
    expect(gateway.trouble).toEqual({ text, cause: { code: 'SHARED_LOG_REFUSED' } });
    cluster.authenticate = authenticate;
    expect([await call(), gateway.trouble]).toEqual([{ token: '1' }, null]);
  });

  it('fetches a new token after each restore, since etcd then never answers to the old one', async () => {
    const { cluster, call, stall } = await setUp();
    for (const old of ['1', '2']) {
      cluster.serve = (token) => (token === old ? stall(attemptMs) : { token });
      expect(await call({ forMs: 600_000 })).not.toEqual({ token: old });
    }
  });

  it.each([
    ['one timeout', [attemptMs]],
    ['broken connections', [1_500, 1_500, 1_500, 1_500]],
  ])('keeps its token after %s', async (_, stalls) => {
    const { cluster, call, stall } = await setUp();
    const left = [...stalls];
    cluster.serve = (token) => (left.length > 0 ? stall(left.shift()!) : { token });
    await call();
    expect(await call()).toEqual({ token: '1' });
  });

  it('keeps its token if an overloaded cluster issues no new one', async () => {
    const { cluster, call, stall } = await setUp();
    await call();
    let isOverloaded = true;
    cluster.serve = (token) => (isOverloaded ? stall(attemptMs) : { token });
    cluster.authenticate = () => {
      isOverloaded = false;
      return stall(attemptMs);
    };
    expect([await call({ forMs: 600_000 }), await call()]).toEqual([{ token: '1' }, { token: '1' }]);
  });
});

const foreign = { header: { cluster_id: '2' } };
it.each([
  ['an answer', foreign],
  ['a keep-alive', { result: foreign }],
])('never accepts %s of another cluster, and reports that until its own cluster answers', async (_, answer) => {
  const clock = steppedClock();
  let isDown = false;
  const endpoints = [await fakeMember(() => (isDown ? clock.stall(1_000) : ok)), await fakeMember(() => answer)];
  const { gateway, call } = gatewayTo({ endpoints }, clock);
  await call();
  isDown = true;
  await expect(call({ forMs: 2_000 })).rejects.toMatchObject({
    code: 'ETCD_SILENT',
    message: expect.stringContaining('different cluster (2)'),
  });
  expect(gateway.trouble?.cause).toEqual({ code: 'SHARED_LOG_REPLACED' });
  isDown = false;
  expect([await call(), gateway.trouble]).toEqual([ok, null]);
});

it.each(['signal', 'enough'])('does not repeat a request after `%s` has aborted', async (name) => {
  const abort = new AbortController();
  const endpoint = await fakeMember(() => {
    if (abort.signal.aborted) return ok;
    abort.abort();
    return 'hangUp';
  });
  const { call } = gatewayTo({ endpoints: [endpoint] });
  await expect(call({ [name]: abort.signal })).rejects.toMatchObject({ code: 'ETCD_SILENT' });
});

it('reports the failure before an attempt that the end of the call cut short', async () => {
  const clock = steppedClock();
  const endpoints = [await fakeMember(() => clock.stall(1_000)), await fakeMember(() => clock.stall(1_000))];
  const { call } = gatewayTo({ endpoints }, clock);
  await expect(call({ forMs: 2_000 })).rejects.toThrow(`etcd is not responding at ${endpoints[0]}: socket hang up`);
});
