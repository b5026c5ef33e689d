import type { DirectoryMember } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { decideUpdate } from './group-outcome.ts';
import { commandsOf, compareMembers } from './group-update.ts';

/** A letter is a user. Only exclusions apply to one with `!`. */
const membersOf = (text: string) =>
  text
    .split(' ')
    .map((one): DirectoryMember => ({ user: one.charAt(0), ...(one.endsWith('!') && { isDisabled: true }) }));

function sync(
  stored: string,
  read: string,
  { mayHideUsers, isConfirmed = false }: { mayHideUsers?: boolean; isConfirmed?: boolean },
) {
  const members = new Map(membersOf(stored).map((member) => [member.user, member]));
  const gaps = mayHideUsers !== undefined && { unreadable: { count: 1, examples: ['cn=x'], mayHideUsers } };
  const reading = { kind: 'found', members: membersOf(read), ...gaps } as const;
  const whole = compareMembers('G', { isRead: true, members }, reading, isConfirmed).next().value!;
  const { update, outcome } = decideUpdate(reading, whole, isConfirmed);
  for (const { set, remove } of commandsOf([update])) {
    for (const member of set) members.set(member.user, member);
    for (const user of remove) members.delete(user);
  }
  return [outcome.state, [...members.values()].map(({ user, isDisabled }) => user + (isDisabled ? '!' : '')).join(' ')];
}

it.each([
  [
    'keeps the exclusion of a user who may be hidden',
    'a b c',
    'a b d',
    { mayHideUsers: true },
    'incomplete',
    'a b c! d',
  ],
  ['ends it when that is confirmed', 'a c!', 'a', { mayHideUsers: true, isConfirmed: true }, 'incomplete', 'a'],
  [
    'does not when only a loss is confirmed',
    'a b c',
    'a',
    { mayHideUsers: true, isConfirmed: true },
    'incomplete',
    'a b! c!',
  ],
  ['does not if that would exclude everybody', 'c!', '', { mayHideUsers: true, isConfirmed: true }, 'incomplete', 'c!'],
  ['ends it when all entries can be read', 'a b! c!', 'a b', {}, 'current', 'a b'],
  [
    'lets users leave if the unreadable ones are known',
    'a b c!',
    'a c!',
    { mayHideUsers: false },
    'incomplete',
    'a c!',
  ],
  ['takes only restrictions until a confirmation', 'a b c d e!', 'a b! e f', {}, 'unconfirmed', 'a b! c d e! f!'],
  ['holds back a loss by disabled accounts', 'a b c', 'a b!', {}, 'unconfirmed', 'a b c'],
  ['takes the rest after it', 'a b c f!', 'a f', { isConfirmed: true }, 'current', 'a f'],
])('%s, and the next sync changes nothing', (_what, stored, read, options, state, after) => {
  expect(sync(stored, read, options)).toEqual([state, after]);
  expect(sync(after, read, { ...options, isConfirmed: false })).toEqual([state, after]);
});
