import { silentLogger } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { etcd } from './etcd.ts';
import { FakeKeys } from './testing/fake-keys.ts';
import { fakeMember, type GatewayAnswer, refusals, steppedClock } from './testing/fake-member.ts';

const user = { name: 'lic', password: 'secret' };

/** A cluster whose first transaction gets the answer `first`, if there is one. */
async function setUp(first?: GatewayAnswer | 'silence', options: { readonly user?: typeof user } = {}) {
  const { runtime, stall } = steppedClock();
  const keys = new FakeKeys();
  const answers = first === undefined ? [] : [first];
  const endpoint = await fakeMember((request) => {
    if (request.path === '/v3/auth/authenticate') return { token: '1' };
    const answer = answers.shift() ?? keys.answer(request);
    return answer === 'silence' ? stall(2_000) : answer;
  });
  const shared = etcd({ endpoints: [endpoint], namespace: 'ours', limits: { attemptMs: 2_000 }, ...options });
  const waits: { readonly reason: string; readonly code: string | undefined }[] = [];
  const join = async (proposal: string): Promise<string> => {
    const record = await shared.join({
      runtime,
      logger: silentLogger,
      proposal: Buffer.from(proposal),
      signal: new AbortController().signal,
      onWaiting: (reason, cause) => void waits.push({ reason, code: cause?.code }),
    });
    return Buffer.from(record).toString();
  };
  return { join, waits };
}

it("gives every server the first server's record", async () => {
  const { join, waits } = await setUp();
  expect([await join('first'), await join('second'), waits]).toEqual(['first', 'first', []]);
});

it.each([
  ['is silent', 'silence', /^The server is waiting for etcd: No etcd member responded/, undefined],
  ['is full', refusals.space, /^The server is waiting for etcd: .*space exceeded/, 'SHARED_LOG_REFUSED'],
  ['denies its user access', refusals.permission, /^etcd denied .* read and write "ours\/"/, 'SHARED_LOG_REFUSED'],
] as const)('waits while etcd %s, and says why', async (_, first, reason, code) => {
  const { join, waits } = await setUp(first, { user });
  expect(await join('first')).toBe('first');
  expect(waits).toEqual([{ reason: expect.stringMatching(reason), code }]);
});

const laterFormat = { key: '', value: Buffer.of(2, 0).toString('base64') };
it.each([
  ['access is denied without a user', refusals.permission, {}, 'permission denied'],
  ['a user is needed', refusals.noToken, {}, 'user name is empty'],
  ['the password is wrong', refusals.password, { user }, 'authentication failed'],
  [
    'the record has a later format',
    { header: { revision: '2' }, responses: [{ response_range: { kvs: [laterFormat] } }] },
    {},
    'has format 2',
  ],
])('does not wait if %s', async (_, first, options, why) => {
  const { join } = await setUp(first, options);
  const message = expect.stringContaining(why);
  await expect(join('first')).rejects.toMatchObject({ code: 'CONSENSUS_REFUSED', message });
});
