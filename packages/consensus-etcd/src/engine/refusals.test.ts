import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { FakeKeys } from '../testing/fake-keys.ts';
import { fakeMember, type GatewayAnswer, type GatewayRequest, refusals } from '../testing/fake-member.ts';
import { TestServers } from '../testing/test-servers.ts';

type Fault = (request: GatewayRequest) => GatewayAnswer | undefined;

const timing = { roundMs: 20, electionTimeoutMinMs: 50, electionTimeoutMaxMs: 100 };

/** Refuses the transactions that write. */
const ofWrites =
  (refusal: GatewayAnswer): Fault =>
  ({ body }) =>
    JSON.stringify(body).includes('request_put') ? refusal : undefined;

/** One server on a cluster that answers correctly unless its `fault` has an answer. */
async function setUp(fault?: Fault) {
  const keys = new FakeKeys();
  const cluster = { fault };
  const endpoint = await fakeMember((request) => cluster.fault?.(request) ?? keys.answer(request));
  const servers = await new TestServers({ endpoints: [endpoint] }, timing).start('a');
  const { consensus } = servers.all[0]!;
  const reports = (text: string) =>
    until(
      `the server reports "${text}"`,
      () => {
        const status = consensus.status();
        return status.trouble?.includes(text) === true && status;
      },
      { seen: () => consensus.status() },
    );
  const stop = (): Promise<void> => {
    cluster.fault = undefined;
    return servers[Symbol.asyncDispose]();
  };
  return { cluster, servers, consensus, reports, [Symbol.asyncDispose]: stop };
}

const refused = { state: 'isolated', troubleCause: { code: 'SHARED_LOG_REFUSED' } };

it('a leader whose write is refused steps down, says why, and leads again when etcd accepts writes', async () => {
  await using place = await setUp();
  const { cluster, servers, consensus, reports } = place;
  await servers.decided();
  // Campaigns name a lease. They get no answer, so the reason can only come from the refused write.
  cluster.fault = (request) =>
    JSON.stringify(request.body).includes('"lease"') ? 'hangUp' : ofWrites(refusals.space)(request);
  await expect(consensus.propose(Buffer.from('refused'))).rejects.toMatchObject({ retryable: true });
  expect(await reports('space exceeded')).toMatchObject(refused);
  cluster.fault = undefined;
  await servers.propose('accepted');
  expect(servers.all[0]!.machine.list).toEqual(['accepted']);
  await until('the trouble is over', () => consensus.status().trouble === null);
});

it('a server whose campaign is refused says why, unless it has a more pressing trouble', async () => {
  await using place = await setUp(ofWrites(refusals.permission));
  const { cluster, consensus, reports } = place;
  expect(await reports('permission denied')).toMatchObject(refused);

  consensus.suspend('Its state differs.');
  expect(await reports('Its state differs.')).not.toHaveProperty('troubleCause');
  consensus.suspend(null);

  cluster.fault = () => 'hangUp';
  expect(await reports('not responding')).not.toHaveProperty('troubleCause');
});
