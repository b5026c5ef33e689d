import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseTerms } from '../../license/parse-license.ts';
import { LedgerFixture, type TestClient } from '../testing/ledger-fixture.ts';

const line =
  /^(?<at>\S+) +(?<who>\w+) +(?<verb>out|in) (?<feature>\w+)(?: (?<version>[\d.]+))?(?: released (?<releasedAt>\S+))? +(?<outcome>\S.*)$/;

const page = readFileSync(new URL('../../../../../docs/sell/licenses.md', import.meta.url), 'utf8');

it.each(['terms', 'suites'])('docs/sell/licenses.md shows the outcomes of its %s', (name) => {
  const blockOf = (kind: string) => new RegExp(`\`\`\`${kind} ${name}\n(.*?)\`\`\``, 's').exec(page)?.[1] ?? '';
  const terms = blockOf('json');
  const scenario = blockOf('text');
  const fixture = new LedgerFixture(parseTerms(terms).features);
  const clients = new Map<string, TestClient>();
  const outcomeOf = (
    client: TestClient,
    { verb, feature = '', version, releasedAt }: Record<string, string | undefined>,
  ): string => {
    const inUse = (name: string) => `${fixture.pool(name)!.inUse} of ${fixture.pool(name)!.count} in use`;
    if (verb === 'in') {
      const grant = fixture.ledger.grantsOf(client.session).find((one) => one.feature === feature)!;
      client.checkin(grant.id);
      return [...fixture.ledger.grants()].some(({ id }) => id === grant.id) ? 'lingering' : 'free';
    }
    const reply = client.checkout(feature, {
      ...(version === undefined ? {} : { version }),
      ...(releasedAt === undefined ? {} : { releasedAt }),
    });
    if (reply.kind === 'denied') return reply.denial.code;
    if (reply.kind !== 'granted') return reply.kind;
    const { overdraft, inGrace, share, takes } = reply.grant;
    if (takes !== undefined) return `granted takes ${takes.count} of ${takes.feature}, ${inUse(takes.feature)}`;
    const shared = share === undefined ? '' : ` shared ${inUse(feature)}`;
    return `granted${overdraft === true ? ' overdraft' : ''}${inGrace === true ? ' grace' : ''}${shared}`;
  };
  const lines = scenario.trim().split('\n');
  const actual = lines.map((text) => {
    const fields = line.exec(text)?.groups ?? {};
    fixture.atMs = Date.parse(fields.at!);
    const who = fields.who!;
    const client = clients.get(who) ?? fixture.client(who);
    clients.set(who, client);
    return text.slice(0, text.length - fields.outcome!.length) + outcomeOf(client, fields);
  });
  expect(actual).toEqual(lines);
});
