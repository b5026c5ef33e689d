import type { Ledger } from '@lic/core';
import {
  type DirectoryViews,
  foldCase,
  groupFields,
  groupKinds,
  NameTable,
  ruleText,
  UserNames,
} from '@lic/core/internal';
import type { DirectoryMember } from '@lic/interfaces';
import type { Query } from '@lic/protocol';
import type { GroupPage } from '@lic/protocol/internal/api';
import { mapInSteps, search } from './search.ts';

/** Grants or members that are looked at in one step. */
const perStep = 128;
/** Members from the directory that a page lists although they hold nothing. A group may have a whole company. */
const idleMembersMax = 2_000;

type Row = GroupPage['rows'][number];
/** The features that each member holds. */
type Held = Map<string, Set<string>>;

/** The groups of the policy in force, with their rules and what their members hold. O(grants + policy + members). */
export function* groupPage(
  ledger: Pick<Ledger, 'policy' | 'grants'> & DirectoryViews,
  query: Query<'groups'>,
): Generator<void, GroupPage> {
  const document = ledger.policy()?.document;
  if (document === undefined) return { rows: [], total: 0 };
  const links = new Map(ledger.directoryLinks());
  const all = groupKinds.flatMap((kind) =>
    Object.entries(document[groupFields[kind]]).map(([name, members]) => {
      const directory = kind === 'group' ? links.get(name) : undefined;
      const stored = directory === undefined ? undefined : ledger.directoryGroup(directory);
      return { kind, name, members, directory, stored: stored?.isRead === true ? stored.members : undefined };
    }),
  );
  const wanted = all.filter(({ name }) => name === (query.name ?? name));
  const { rows, total } = yield* search(wanted, query, {
    textOf: ({ name, members, directory = '', stored }) =>
      [name, directory, ...members, ...(stored?.keys() ?? [])].join(' '),
  });

  const names = new UserNames(document);
  const newTable = () => new NameTable<string>(document.patterns === true);
  const written = { group: newTable(), hostGroup: newTable() };
  let seen = 0;
  for (const { kind, members } of rows) {
    for (const member of members) {
      if (++seen % perStep === 0) yield;
      const key = kind === 'group' ? names.canonical(member) : names.foldedHost(member);
      if (!written[kind].exactly(key).includes(member)) written[kind].add(key, member);
    }
  }
  const held: Record<Row['kind'] | 'directory', Held> = {
    group: new Map(),
    hostGroup: new Map(),
    directory: new Map(),
  };
  const note = (features: Held, key: string, feature: string) =>
    features.set(key, (features.get(key) ?? new Set<string>()).add(feature));
  for (const { user, host, feature } of ledger.grants()) {
    if (++seen % perStep === 0) yield;
    for (const member of written.group.ofUser(user, names)) note(held.group, member, feature);
    for (const member of written.hostGroup.of(names.foldedHost(host))) note(held.hostGroup, member, feature);
    if (links.size > 0) for (const key of names.directoryKeys(user)) note(held.directory, key, feature);
  }

  const page: Row[] = [];
  for (const { kind, name, members, directory, stored } of rows) {
    yield;
    const listed = yield* mapInSteps(members, (member) => ({ name: member, holds: holdsOf(held[kind], member) }));
    const more = stored && (yield* withDirectoryMembers(listed, stored, held.directory, idleMembersMax / rows.length));
    page.push({
      kind,
      name,
      ...(directory !== undefined && { directory }),
      ...(more ?? { members: listed }),
      rules: document.rules
        .filter((rule) => rule.by === kind && rule.name === name)
        .map((rule) => ({ line: rule.line, text: ruleText(rule) })),
    });
  }
  return { rows: page, total };
}

const holdsOf = (held: Held, key: string): string[] => [...(held.get(key) ?? [])].sort();

/** Adds all members who hold something, and up to `idleMax` others. */
function* withDirectoryMembers(
  listed: Row['members'],
  stored: ReadonlyMap<string, DirectoryMember>,
  held: Held,
  idleMax: number,
): Generator<void, Pick<Row, 'members' | 'membersLeftOut'>> {
  const members = [...listed];
  const known = new Set(listed.map(({ name }) => foldCase(name)));
  let [seen, idle, membersLeftOut] = [0, 0, 0];
  for (const [key, { user, through, isDisabled }] of stored) {
    if (++seen % perStep === 0) yield;
    if (isDisabled || known.has(key)) continue;
    if (!held.has(key) && ++idle > idleMax) membersLeftOut++;
    else members.push({ name: user, holds: holdsOf(held, key), ...(through && { through }) });
  }
  return { members, ...(membersLeftOut > 0 && { membersLeftOut }) };
}
