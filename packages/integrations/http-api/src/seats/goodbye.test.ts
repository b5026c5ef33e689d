import { sha256Hex } from '@lic/core';
import { LedgerFixture } from '@lic/core/internal/testing';
import type { ClientMessage } from '@lic/protocol';
import type { ServerMessage } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { holding, queueing, serverWith } from './scripted-server.test.fixture.ts';

const pageOf = (name: string) => ({ session: name.repeat(22), secret: name.repeat(43) });
const [ann, bob] = [pageOf('a'), pageOf('b')];

/** Posts Ann's goodbye after her first request, and returns the status and the code of the answer. */
async function postGoodbye({ answer }: ReturnType<typeof serverWith>, change: object = {}): Promise<string> {
  const fields = { ...ann, epoch: 1, request: ann.session, attempt: 1, seq: 2, ...change };
  const readBody = async () => Buffer.from(JSON.stringify(fields));
  const { status, body } = await answer('/api/v1/goodbye', { method: 'POST', readBody });
  return `${status} ${JSON.parse(body.toString()).code ?? 'OK'}`;
}

/** A server with a ledger in which Ann and Bob each hold a seat. */
function setUp() {
  const fixture = new LedgerFixture([{ name: 'cad', count: 2 }]);
  for (const { session, secret } of [ann, bob]) {
    const opening = { secretHash: sha256Hex(secret), user: session, host: 'desk' };
    const envelope = { session, seq: 1, awaited: 1, attempt: 1, epoch: 0 };
    fixture.run({ kind: 'checkout', ...envelope, opening, feature: 'cad', count: 1 });
  }
  const apply = (message: ClientMessage): ServerMessage => {
    if (message.t !== 'resume' && message.t !== 'goodbye') throw new Error(`unexpected ${message.t}`);
    const { id, session, epoch, attempt } = message;
    const envelope = { session, epoch, attempt };
    const reply = fixture.reply(
      message.t === 'resume'
        ? { kind: 'resume', ...envelope, request: message.request, secretHash: sha256Hex(message.secret) }
        : { kind: 'goodbye', ...envelope, seq: message.seq, awaited: message.awaited },
    );
    if (reply.kind === 'refused') return { t: 'error', id, code: reply.code, message: reply.message, retryable: false };
    if (reply.kind === 'resumed') return { t: 'resumed', id, epoch: reply.epoch, grants: [], queue: [], ended: [] };
    if (reply.kind === 'done') return { t: 'done', id, seq: 2, epoch: reply.epoch };
    throw new Error(`unexpected ${reply.kind}`);
  };
  const server = serverWith({ resume: apply, goodbye: apply });
  return {
    goodbye: (change?: object) => postGoodbye(server, change),
    resumeAnn: () => apply({ t: 'resume', id: 1, ...ann, epoch: 1, request: 'r'.repeat(22), attempt: 1 }),
    holders: () => [...fixture.ledger.grants()].map(({ session }) => session),
  };
}

it.each([0, 1, 32])("ends only the page's session if its last %i requests were lost", async (lost) => {
  const { goodbye, holders } = setUp();
  expect([await goodbye({ seq: 2 + lost }), holders()]).toEqual(['200 OK', [bob.session]]);
});

it('succeeds for a session that has ended, or has never begun', async () => {
  const { goodbye, holders } = setUp();
  const answers = [await goodbye(), await goodbye(), await goodbye(pageOf('c'))];
  expect([answers, holders()]).toEqual([['200 OK', '200 OK', '200 OK'], [bob.session]]);
});

it.each([
  ["another user's session", { session: bob.session }, 'REFUSED'],
  ['an epoch that the session never had', { epoch: 9 }, 'SUPERSEDED'],
  ['too many lost requests', { seq: 35 }, 'REFUSED'],
  ['no secret', { secret: undefined }, 'BAD_MESSAGE'],
])('ends no session for a goodbye with %s', async (_, change, code) => {
  const { goodbye, holders } = setUp();
  expect(await goodbye(change)).toContain(code);
  expect(holders()).toHaveLength(2);
});

it('does not end a session that its client has resumed since', async () => {
  const { goodbye, resumeAnn, holders } = setUp();
  resumeAnn();
  expect(await goodbye()).toContain('SUPERSEDED');
  expect(holders()).toHaveLength(2);
});

it('tries no lower number after a failure that says nothing about the number', async () => {
  const busy = { t: 'error', id: 2, code: 'BUSY', message: 'Busy.', retryable: true } as const;
  const server = serverWith({ goodbye: { t: 'done', id: 3, seq: 1, epoch: 2 } }, [
    holding.resume as ServerMessage,
    busy,
  ]);
  expect(await postGoodbye(server)).toBe('429 BUSY');
});

it('refuses the number of an earlier request, whose answer the server repeats', async () => {
  const queued = { ...queueing(60_000).checkout, id: 2 } as ServerMessage;
  expect(await postGoodbye(serverWith({ ...holding, goodbye: queued }), { seq: 1 })).toContain('REFUSED');
});
