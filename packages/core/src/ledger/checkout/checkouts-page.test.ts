import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { LedgerReply } from '../contract/replies.ts';
import { LedgerFixture, type TestClient } from '../testing/ledger-fixture.ts';

const page = readFileSync(new URL('../../../../../docs/embed/clients.md', import.meta.url), 'utf8');
const [scenario = ''] = [...page.matchAll(/```text\n(.*?)```/gs)].map(([, block]) => block);

it('docs/embed/clients.md shows the outcomes of its checkouts', () => {
  const fixture = new LedgerFixture([
    { name: 'build', count: 8 },
    { name: 'compare', count: 2 },
    { name: 'merge', count: 1 },
  ]);
  const clients = new Map<string, TestClient>();
  const clientOf = (who: string): TestClient => {
    const client = clients.get(who) ?? fixture.client(who);
    clients.set(who, client);
    return client;
  };
  const lines = scenario.trim().split('\n');
  expect(lines.length).toBeGreaterThan(10);
  const actual = lines.map((text) => {
    const [, who = '', verb = '', request = '', gap = ''] = /^(\w+) +(\w+) (.*?)( {2,})\S/.exec(text) ?? [];
    const asked = text.slice(0, text.lastIndexOf(gap) + gap.length);
    return asked + outcomeOf(who, verb, request);
  });
  expect(actual).toEqual(lines);

  function outcomeOf(who: string, verb: string, request: string): string {
    if (verb === 'out') return outcome(take(clientOf(who), request));
    if (verb === 'in') {
      const client = clientOf(who);
      const grant = fixture.ledger.grantsOf(client.session).find(({ feature }) => feature === request);
      return client.checkin(grant!.id).kind === 'done' ? 'free' : 'held';
    }
    const [, whose = '', reason = ''] = /^(\w+) (.*)$/.exec(request) ?? [];
    const grants = fixture.ledger.grantsOf(clientOf(whose).session).map(({ id }) => id);
    fixture.run({ kind: 'revoke', grants, reason, ...(verb === 'remove' ? { as: 'removed' } : {}) });
    const [{ ending } = { ending: undefined }] = fixture.ledger.grantsOf(clientOf(whose).session);
    return `ending ${ending?.reason}: ${ending?.note}`;
  }
});

function take(client: TestClient, request: string): LedgerReply {
  const [first, ...more] = request.split(' + ').map((item) => {
    const [feature = '', count, , countMin] = item.split(' ');
    return { feature, count: Number(count), ...(countMin === undefined ? {} : { countMin: Number(countMin) }) };
  });
  const { feature, ...seats } = first!;
  return client.checkout(feature, more.length === 0 ? seats : { ...seats, more });
}

function outcome(reply: LedgerReply): string {
  if (reply.kind === 'denied') return `${reply.denial.code} ${reply.denial.feature}`;
  if (reply.kind !== 'granted') return reply.kind;
  return [reply.grant, ...(reply.more ?? [])].map(({ feature, count }) => `${feature} ${count}`).join(' + ');
}
