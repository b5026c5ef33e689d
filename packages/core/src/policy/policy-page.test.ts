import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { LedgerFixture, type TestClient } from '../ledger/testing/ledger-fixture.ts';
import { checkPolicy } from './check-policy.ts';
import { parsePolicy, reviewPolicy } from './parse-policy.ts';

const page = readFileSync(new URL('../../../../docs/run/seats/policy.md', import.meta.url), 'utf8');
const blocks = (kind: string) =>
  [...page.matchAll(/```(\w+)\n(.*?)```/gs)].filter(([, of]) => of === kind).map(([, , text]) => text!);
const [good = '', bad = ''] = blocks('yaml');
const [errors = ''] = blocks('errors');
const [remarks = ''] = blocks('remarks');
const features = ['compare', 'merge', 'build'].map((name) => ({
  name,
  version: '1.0',
  count: 4,
  ...(name === 'build' ? { overdraft: 2, borrow: { longestSeconds: 30 * 86_400, countMax: 4 } } : {}),
}));
const line =
  /^(?<who>\w+) +(?<verb>out|in|wait|has) (?<feature>\w+)(?: (?<count>\d+))?(?: from (?<address>\S+))?(?: for (?<project>\S+))? +(?<outcome>\S.*)$/;

describe('docs/run/seats/policy.md', () => {
  it('has a valid example policy', () => {
    expect(checkPolicy(parsePolicy(good), features)).toEqual([]);
  });

  it('has an invalid example policy, and shows its errors', () => {
    const { document, featureLines } = reviewPolicy(bad);
    const issues = checkPolicy(document, features, { featureLines });
    const actual = (isRemark?: true) =>
      issues.filter((issue) => issue.isRemark === isRemark).map(({ line: at, message }) => `line ${at}: ${message}`);
    expect(actual()).toEqual(errors.trim().split('\n'));
    expect(actual(true)).toEqual(remarks.trim().split('\n'));
  });

  it.each(blocks('text'))('shows the outcomes of its policy', (scenario) => {
    const fixture = new LedgerFixture(features);
    expect(fixture.reply({ kind: 'policy', text: good, document: parsePolicy(good) })).toEqual({ kind: 'ok' });
    const clients = new Map<string, TestClient>();
    const lines = scenario.trim().split('\n');
    const actual = lines.map((text) => {
      const {
        who = '',
        verb,
        feature = '',
        count = '1',
        address,
        project,
        outcome = '',
      } = line.exec(text)?.groups ?? {};
      // Short names are those of users; a machine of the farm is a host.
      const user = { mal: 'mallory' }[who] ?? who;
      const client =
        clients.get(who) ?? fixture.client(who, { user, host: who, ...(project === undefined ? {} : { project }) });
      clients.set(who, client);
      if (verb === 'has') {
        const held = fixture.ledger.grantsOf(client.session).filter((one) => one.feature === feature);
        return text.slice(0, text.length - outcome.length) + held.reduce((sum, one) => sum + one.count, 0);
      }
      if (verb === 'in')
        client.checkin(fixture.ledger.grantsOf(client.session).find((one) => one.feature === feature)!.id);
      const request = { count: Number(count), ...(address === undefined ? {} : { address }) };
      const reply =
        verb === 'in'
          ? undefined
          : client.checkout(feature, verb === 'wait' ? { ...request, waitMs: 60_000 } : request);
      const came =
        reply === undefined
          ? 'free'
          : reply.kind === 'denied'
            ? `${reply.denial.code}${reply.denial.rule?.source === 'policy' ? ` ${reply.denial.rule.where}` : ''}`
            : reply.kind === 'queued'
              ? `queued ${reply.entry.position}`
              : reply.kind;
      serveQueue(fixture);
      return text.slice(0, text.length - outcome.length) + came;
    });
    expect(actual).toEqual(lines);
  });
});

/** Assigns free seats to queued checkouts, as the leader does. */
function serveQueue(fixture: LedgerFixture): void {
  for (const entry of fixture.ledger.assignable(() => true))
    fixture.run({ kind: 'assign', entry: entry.id, epoch: fixture.ledger.session(entry.session)!.epoch });
}
