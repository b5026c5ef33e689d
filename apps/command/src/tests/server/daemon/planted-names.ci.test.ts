import { connectTo, createClient, type ServerConnection } from '@lic/client';
import { fileBorrowStore } from '@lic/client/node';
import { surveyTriads } from '@lic/common/src/remote/site-survey.ts';
import { adminKeyOf } from '@lic/core/internal';
import { type Directory, LicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { adminRequestSchema, isPublicVerb } from '@lic/protocol/internal';
import { resultSchemaOf } from '@lic/protocol/internal/api';
import { askHttp, listenTo } from '@lic/support/http-client';
import { slowProfile } from '@lic/support/patient-profile';
import { until } from '@lic/support/waiting';
import { ws } from '@lic/transport-ws';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';

/** The address that sends wrong secrets. Only Linux has a second one on loopback. */
const localAddress = process.platform === 'linux' ? '127.0.0.77' : undefined;
const names = /planted|127\.0\.0\.77|\d requests from/i;

const features = [
  { name: 'compare', version: '12.0', count: 3, borrow: { longestSeconds: 7_200, countMax: 1 } },
  { name: 'cad', version: '1.0', count: 1, named: { changesMax: 1, per: 'year' } },
  { name: 'solver', version: '1.0', count: 9 },
];

const policy = {
  policy: 1,
  groups: { 'planted-team': ['planted-holder'], 'planted-staff': { directory: 'planted-directory-group' } },
  features: {
    compare: { exclude: [{ user: 'planted-excluded' }], reserve: [{ group: 'planted-staff', count: 1 }] },
    solver: {
      max: [{ group: 'planted-team', count: 2 }],
      exclude: [{ user: 'planted-excluded' }],
      reserve: [
        { project: 'planted-project', count: 2 },
        { host: 'planted-node', count: 3 },
      ],
    },
  },
};

let failure: string | undefined;
const source: Directory = {
  async read(groups) {
    if (failure !== undefined) throw new LicError('DIRECTORY_FAILED', failure);
    const unreadable = { count: 1, examples: ['cn=planted-entry'], mayHideUsers: true };
    return groups.map(() => ({ kind: 'found', members: [{ user: 'planted-member' }], unreadable }));
  },
};

let triad: InProcessTriad;
const clients: AsyncDisposable[] = [];
const secret = 'a secret of an administrator';
const access = () => ({ vendorKey: triad.vendorKey, transports: [ws()] });
const urlOf = (rank: number, scheme = 'http'): string => `${scheme}://127.0.0.1:${triad.port(rank) + 1}`;
const connect = (rank: number): Promise<ServerConnection> => connectTo(urlOf(rank, 'ws'), access());

function clientOf(identity: { readonly user: string; readonly host: string }) {
  const servers = triad.ranks.map((rank) => urlOf(rank, 'ws'));
  const client = createClient({ ...access(), servers, identity });
  clients.push(client);
  return client;
}

async function administer(request: AdminRequest, token = secret): Promise<unknown> {
  await using connection = await connect(1);
  return (await connection.admin(request, token)).result;
}

beforeAll(async () => {
  triad = await InProcessTriad.start(features, { profile: slowProfile });
  await triad.stop(2);
  const own = { vendor: 'acme', vendorKeys: [], servers: [], isOwn: true };
  await triad.start(2, {}, async (ownReport) => ({ triads: await surveyTriads([own], [], ownReport) }));
  await triad.inSync();
  for (const rank of triad.ranks) triad.live(rank).directory = { source, everyMs: 3_600_000 };
  const { publicKey: key } = await adminKeyOf(secret);
  await administer({ verb: 'adminAdd', name: 'planted-admin', role: 'admin', key }, triad.live(1).adminToken);
  await administer({ verb: 'policyApply', text: JSON.stringify(policy) });

  const host = 'planted-host';
  const holder = clientOf({ user: 'planted-holder', host });
  for (const feature of ['compare', 'cad', 'solver']) await holder.checkout(feature);
  const named = { user: 'planted-user', project: 'planted-task', label: 'planted-label' };
  await clientOf({ user: 'planted-service', host }).checkout('solver', named);
  await holder.borrow('compare', { store: fileBorrowStore(triad.folder.at('borrow')), for: 3_600_000 });
  await expect(clientOf({ user: 'planted-excluded', host }).checkout('compare', named)).rejects.toThrow('planted');
  await new Promise((onQueued, reject) => {
    clientOf({ user: 'planted-waiter', host })
      .checkout('compare', { ...named, wait: 600_000, onQueued })
      .catch(reject);
  });

  await administer({ verb: 'directorySync' });
  await administer({ verb: 'acknowledge', notice: 'DIRECTORY_INCOMPLETE', note: 'planted-note' });
  await until('wrong secrets are noticed', async () => {
    await askHttp(`${urlOf(1)}/api/v1/status`, { token: 'wrong', localAddress });
    return (await triad.status()).noticeDetails.some(({ code }) => code === 'WRONG_SECRETS');
  });
});

afterAll(async () => {
  for (const client of clients) await client[Symbol.asyncDispose]();
  await triad[Symbol.asyncDispose]();
});

/** The fields that a public verb needs. */
const fieldsOf: Readonly<Record<string, object>> = { policySeats: { feature: 'solver', clients: [{}] } };
const publicRequests = adminRequestSchema.options
  .map(({ shape }) => shape.verb.value)
  .filter(isPublicVerb)
  .map((verb) => adminRequestSchema.parse({ verb, ...fieldsOf[verb] }));

/** Everything that a server tells a caller without a secret, by the question. */
async function anonymousAnswers(rank: number): Promise<ReadonlyMap<string, unknown>> {
  const answers = new Map<string, unknown>();
  await using connection = await connect(rank);
  answers.set('status', await connection.status());
  for (const request of publicRequests) {
    const answer = await connection.admin(request);
    expect(resultSchemaOf(request.verb).safeParse(answer.result).error, request.verb).toBeUndefined();
    const { verb, ...body } = request;
    answers.set(verb, [answer, await askHttp(`${urlOf(rank)}/api/v1/admin/${verb}`, { body })]);
  }
  const { paths } = (await askHttp(`${urlOf(rank)}/api/v1/openapi.json`)).body;
  for (const path of Object.keys(paths).filter((one) => 'get' in paths[one])) {
    if (paths[path].get.responses[200].content['text/event-stream'] === undefined) {
      answers.set(path, await askHttp(urlOf(rank) + path));
    } else {
      using events = await listenTo(urlOf(rank) + path);
      answers.set(path, await events.until('pools'));
    }
  }
  const stranger = clientOf({ user: 'stranger', host: 'elsewhere' });
  const body = { feature: 'compare', user: 'stranger', host: 'elsewhere' };
  answers.set('/api/v1/checkout', await askHttp(`${urlOf(rank)}/api/v1/checkout`, { body }));
  for (const [feature, count] of [['compare', 1] as const, ['cad', 1] as const, ['solver', 8] as const]) {
    const error = await stranger.checkout(feature, { count }).then(
      () => expect.unreachable(),
      (denied: Error) => denied,
    );
    answers.set(`a denial of ${feature}`, [error.message, error]);
  }
  return answers;
}

async function expectNoNames(...codes: readonly string[]): Promise<void> {
  const notices = (await triad.status()).noticeDetails;
  for (const code of codes) expect(notices.find((one) => one.code === code)?.text, code).toMatch(names);
  // One of them is a standby.
  for (const rank of [1, 2]) {
    const answers = await anonymousAnswers(rank);
    for (const code of codes) expect(JSON.stringify(answers.get('status'))).toContain(code);
    expect(JSON.stringify(answers.get('/metrics'))).toContain('lic_notices');
    expect([...answers].filter(([, answer]) => names.test(JSON.stringify(answer))).map(([asked]) => asked)).toEqual([]);
  }
}

it('shows no planted name in any answer to a caller without a secret', async () => {
  await expectNoNames('WRONG_SECRETS', 'DIRECTORY_INCOMPLETE');
  failure = 'The account cn=planted-account is locked.';
  await administer({ verb: 'directorySync' });
  await expectNoNames('DIRECTORY_FAILING');
});

it('confirms no guess at a user or project by the seats of the policy, but answers by host', async () => {
  const guesses = [{ user: 'planted-holder' }, { user: 'planted-excluded' }, { project: 'planted-project' }];
  const request: AdminRequest = {
    verb: 'policySeats',
    feature: 'solver',
    clients: [...guesses, { host: 'planted-node' }],
  };
  await using connection = await connect(1);
  expect((await connection.admin(request)).result).toEqual({
    clients: [...guesses.map(() => ({ reserved: 0 })), { reserved: 3 }],
  });
  expect(await administer(request)).toEqual({
    clients: [{ reserved: 0, max: 2, allowed: 1 }, { reserved: 0, allowed: 0 }, { reserved: 2 }, { reserved: 3 }],
  });
});
