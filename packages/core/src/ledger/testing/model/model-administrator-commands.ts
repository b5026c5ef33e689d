import type { LedgerCommand } from '../../commands/commands.ts';
import { anyHash, secretHash, serverKeys } from '../ledger-fixture.ts';
import type { administratorKinds, Step } from './model-steps.ts';

/** Builds a command about administrators. Roles and sign-ins share a few keys, so that they collide. */
export function administratorCommandOf(
  kind: (typeof administratorKinds)[number],
  step: Step,
  at: number,
): LedgerCommand {
  const { pick, role } = step;
  const key = `key-${pick % 4}`;
  const name = `admin-${step.who}`;
  switch (kind) {
    case 'admin': {
      const until = pick % 2 === 0 ? {} : { untilMs: at + step.silentMs };
      const right = { key, role, ...until };
      return { kind: 'admin', at, name, ...(pick % 5 === 0 ? {} : { right }) };
    }
    case 'act': {
      const server = serverKeys[step.who]!;
      return {
        kind: 'act',
        at,
        by: pick % 5 === 0 ? server : key,
        verb: 'drain',
        role,
        about: '',
        ...(pick % 3 === 0 ? { own: { server, id: `act-${pick % 2}` } } : {}),
        ...(step.isProper ? {} : { doneMs: at }),
      };
    }
    case 'signIn': {
      const token = { token: secretHash(`token-${pick % 5}`), tokenUntilMs: at + step.waitMs };
      return {
        kind,
        at,
        key: pick === 7 ? serverKeys[0] : key,
        name,
        subject: name,
        role,
        untilMs: at + step.silentMs,
        ...token,
      };
    }
    case 'signOut':
      return { kind, at, ...(pick % 3 === 0 ? { name } : { key }) };
    case 'notice':
      return {
        kind,
        at,
        id: `notice-${step.who}`,
        ...(step.isProper && { acknowledged: { cause: anyHash, by: key, note: '' } }),
      };
  }
}
