import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseTerms } from '../../license/parse-license.ts';
import { LedgerFixture, type TestClient } from '../testing/ledger-fixture.ts';

const page = readFileSync(new URL('../../../../../docs/sell/named-and-borrowed.md', import.meta.url), 'utf8');
const [, terms = ''] = /```json named\n(.*?)```/s.exec(page) ?? [];
const [, scenario = ''] = /```text named\n(.*?)```/s.exec(page) ?? [];
const use = /^(?<at>\S+) +(?<user>\w+) on (?<host>\w+) +(?<verb>out|in) cad +(?<outcome>\S.*)$/;
const naming = /^(?<at>\S+) +lic name cad (?<user>\w+) --free (?<free>\w+) +(?<outcome>\S.*)$/;

it('docs/sell/named-and-borrowed.md shows the outcomes of checkouts by named users', () => {
  const fixture = new LedgerFixture(parseTerms(terms).features);
  const clients = new Map<string, TestClient>();
  const clientOf = (user: string, host: string): TestClient => {
    const client = clients.get(`${user} ${host}`) ?? fixture.client(`${user}-${host}`, { user, host });
    clients.set(`${user} ${host}`, client);
    return client;
  };
  const whose = () => {
    const { count, named } = fixture.pool('cad')!;
    return `${named!.seats} of ${count} seats ${named!.seats === 1 ? 'has' : 'have'} a user`;
  };
  const checkin = (client: TestClient): string => {
    const grant = fixture.ledger.grantsOf(client.session)[0]!;
    if (grant.state === 'ending') client.acknowledge(grant.id);
    else client.checkin(grant.id);
    const { length, [length - 1]: last } = [...fixture.ledger.namedSeats()];
    return `free for ${last!.user}`;
  };
  const outcomeOf = ({ verb, user = '', host = '', free = '' }: Record<string, string | undefined>): string => {
    if (verb === 'in') return checkin(clientOf(user, host));
    const reply =
      verb === 'out'
        ? clientOf(user, host).checkout('cad')
        : fixture.reply({ kind: 'name', feature: 'cad', user, free });
    if (reply.kind === 'denied') return reply.denial.code;
    if (reply.kind === 'rejected') return reply.code;
    return reply.kind === 'ok'
      ? `done, ${fixture.pool('cad')!.named!.changesLeft} changes left`
      : `${reply.kind}, ${whose()}`;
  };
  const lines = scenario.trim().split('\n');
  const actual = lines.map((text) => {
    const fields = (use.exec(text) ?? naming.exec(text))?.groups ?? {};
    fixture.atMs = Date.parse(fields.at!);
    return text.slice(0, text.length - fields.outcome!.length) + outcomeOf(fields);
  });
  expect(actual).toEqual(lines);
});
