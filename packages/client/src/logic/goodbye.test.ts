import { sha256Hex } from '@lic/core';
import { expect, test } from 'vitest';
import { type LogicClient, LogicWorld } from '../testing/logic-world.ts';

function setUp() {
  const world = new LogicWorld({ features: [{ name: 'compare', count: 5 }] });
  world.triad.setLeader(1);
  return { world, client: world.client() };
}

/** Applies the client's goodbye as `POST /api/v1/goodbye` does if no request was lost. */
function postGoodbye({ triad }: LogicWorld, { logic }: LogicClient): void {
  const { secret, seq, ...resume } = logic.goodbye!.fields;
  const resumed = triad.apply({ kind: 'resume', ...resume, secretHash: sha256Hex(secret) });
  if (resumed.kind !== 'resumed') throw new Error(`not resumed: ${JSON.stringify(resumed)}`);
  triad.apply({ kind: 'goodbye', session: resume.session, epoch: resumed.epoch, attempt: 1, seq, awaited: seq });
}

const epochOf = ({ triad }: LogicWorld, { logic }: LogicClient): number =>
  triad.ledger.session(logic.goodbye?.fields.session ?? '')?.epoch ?? 0;

test.each<[string, (world: LogicWorld, client: LogicClient) => void]>([
  [
    'its first answer is on the way',
    (world, client) => {
      client.checkout();
      world.runUntil(() => epochOf(world, client) === 1);
    },
  ],
  [
    'it has resumed at another leader',
    (world, client) => {
      client.hold();
      client.hold();
      world.triad.setLeader(2);
      world.run(1_000);
    },
  ],
  [
    'the answer to its resume is on the way',
    (world, client) => {
      client.hold();
      world.triad.setLeader(2);
      world.runUntil(() => epochOf(world, client) === 2);
    },
  ],
  [
    'its connection has lost the goodbye',
    (_, client) => {
      client.hold();
      client.deaden(1);
      client.close();
    },
  ],
])("a client's goodbye over HTTP ends its session, and no other, if %s", (_, happen) => {
  const { world, client } = setUp();
  const other = world.client('bob').hold();
  happen(world, client);
  postGoodbye(world, client);
  expect([...world.triad.ledger.grants()].map(({ id }) => id)).toEqual([other.holding.id]);
});

test('a client has no goodbye before its first request, or after it has closed', () => {
  const { world, client } = setUp();
  expect(client.logic.goodbye).toBeUndefined();
  client.hold();
  const call = client.close();
  world.runUntil(() => client.outcomes.has(call));
  expect(client.logic.goodbye).toBeUndefined();
});
