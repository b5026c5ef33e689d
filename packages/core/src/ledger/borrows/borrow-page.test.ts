import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { LedgerFixture, sessionId, type TestFeature } from '../testing/ledger-fixture.ts';

const page = readFileSync(new URL('../../../../../docs/sell/named-and-borrowed.md', import.meta.url), 'utf8');
const [, features = ''] = /```json borrow\n(.*?)```/s.exec(page) ?? [];
const [, scenario = ''] = /```text borrow\n(.*?)```/s.exec(page) ?? [];
const line = /^(?<at>\S+) (?<who>\w+) (?<verb>\w+) (?<feature>\w+)(?: (?<minutes>\d+))? +(?<outcome>\S.*)$/;

it('docs/sell/named-and-borrowed.md shows the outcomes of its borrows', () => {
  const fixture = new LedgerFixture(JSON.parse(features) as readonly TestFeature[]);
  const outcomeOf = ({ who = '', verb, feature = '', minutes }: Record<string, string | undefined>): string => {
    const borrow = sessionId(`${who}-${feature}`);
    if (verb === 'return') return fixture.reply({ kind: 'return', borrow }).kind === 'ok' ? 'returned' : 'refused';
    const untilMs = fixture.atMs + Number(minutes) * 60_000;
    // Each line asks in a session of its own, as a restarted client does.
    const client = fixture.client(`${who}-${fixture.index}`, { user: who, host: who });
    const reply = verb === 'out' ? client.checkout(feature) : client.borrow(feature, { borrow, untilMs });
    if (reply.kind === 'denied') return reply.denial.code;
    if (reply.kind !== 'borrowed') return reply.kind;
    return `borrowed until ${new Date(reply.borrow.untilMs!).toISOString()}`;
  };
  const lines = scenario.trim().split('\n');
  const actual = lines.map((text) => {
    const fields = line.exec(text)?.groups ?? {};
    fixture.atMs = Date.parse(fields.at!);
    return text.slice(0, text.length - fields.outcome!.length) + outcomeOf(fields);
  });
  expect(actual).toEqual(lines);
});
