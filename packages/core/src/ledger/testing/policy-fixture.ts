import type { PolicyDocument, PolicyRule } from '../../policy/document.ts';
import type { GrantView } from '../contract/views.ts';
import type { LedgerFixture, TestClient } from './ledger-fixture.ts';

/** A rule whose line is its position in the list. */
export type TestRule = Omit<PolicyRule, 'line'>;

export function applyRules(
  fixture: LedgerFixture,
  rules: readonly TestRule[],
  groups: PolicyDocument['groups'] = {},
): void {
  const document = { groups, hostGroups: {}, rules: rules.map((rule, at) => ({ ...rule, line: at + 1 })) };
  const reply = fixture.reply({ kind: 'policy', text: 'policy: 1', document });
  if (reply.kind !== 'ok') throw new Error(`expected ok, got ${JSON.stringify(reply)}`);
}

/** A client of this user in a session of its own. */
export function newClient(fixture: LedgerFixture, user: string): TestClient {
  return fixture.client(`${user}${fixture.index}`, { user });
}

/** Serves the queues as a leader does to which all clients are connected. */
export function serveQueues(fixture: LedgerFixture): GrantView[] {
  const [next] = fixture.ledger.assignable(() => true);
  if (next === undefined) return [];
  const { id: entry, pool } = next;
  const reply = fixture.reply({ kind: 'assign', entry, epoch: 1, ...(pool !== undefined && { pool }) });
  if (reply.kind !== 'granted') throw new Error(`expected granted, got ${JSON.stringify(reply)}`);
  return [reply.grant, ...serveQueues(fixture)];
}
