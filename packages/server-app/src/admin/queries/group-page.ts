import type { Ledger, PolicyDocument, PolicyRule } from '@lic/core';
import { ruleText } from '@lic/core/internal';
import type { DirectoryViews } from '@lic/core/internal/ledger';
import { groupFields, groupKinds } from '@lic/core/internal/policy';
import type { Query } from '@lic/protocol';
import type { GroupPage } from '@lic/protocol/internal/api';
import { fairShare } from '../paging/fair-share.ts';
import { mapInSteps, rowsPerStep, search, wordsOf } from '../paging/search.ts';
import { type Group, holdingsOf, type Member, membersOf } from './group-members.ts';

/** What all groups of one page list together. A group may have a whole company. */
export const groupPageLimits = { membersMax: 5_000, holdsMax: 20_000, rulesMax: 5_000 } as const;

type Row = GroupPage['rows'][number];

/** The groups of the active policy, with their rules and what their members hold. O(grants + policy + members). */
export function* groupPage(
  ledger: Pick<Ledger, 'policy' | 'grants'> & DirectoryViews,
  query: Query<'groups'>,
): Generator<void, GroupPage> {
  const document = ledger.policy()?.document;
  if (document === undefined) return { rows: [], total: 0 };
  const words = wordsOf(query.q);
  const found: Group[] = [];
  for (const group of groupsOf(ledger, document))
    if (group.name === (query.name ?? group.name) && (yield* hasWords(group, words))) found.push(group);
  const { rows: groups, total } = yield* search(found, { ...query, q: '' }, { textOf: () => '' });

  const held = yield* holdingsOf(ledger, document, groups);
  const members: (readonly Member[])[] = [];
  for (const group of groups) members.push(yield* membersOf(group, held));
  const rules = yield* rulesOf(document, groups);
  const membersMax = fairShare(lengthsOf(members), groupPageLimits.membersMax);
  const rulesMax = fairShare(lengthsOf(rules), groupPageLimits.rulesMax);
  const listed = yield* mapInSteps(members, (all) => listedOf(all, membersMax, query.memberOffset));
  const holdsMax = fairShare(
    listed.flat().map(({ holds }) => holds?.size ?? 0),
    groupPageLimits.holdsMax,
  );

  const rows: Row[] = [];
  for (const [at, { kind, name, directory }] of groups.entries()) {
    const membersLeftOut = members[at]!.length - listed[at]!.length;
    const rulesLeftOut = rules[at]!.length - rulesMax;
    rows.push({
      kind,
      name,
      ...(directory !== undefined && { directory }),
      members: yield* mapInSteps(listed[at]!, (member) => memberRow(member, holdsMax)),
      ...(membersLeftOut > 0 && { membersLeftOut, holders: members[at]!.filter(isHolder).length }),
      rules: rules[at]!.slice(0, rulesMax).map((rule) => ({ line: rule.line, text: ruleText(rule) })),
      ...(rulesLeftOut > 0 && { rulesLeftOut }),
    });
  }
  return { rows, total };
}

function groupsOf(ledger: DirectoryViews, document: PolicyDocument): readonly Group[] {
  const links = new Map(ledger.directoryLinks());
  return groupKinds.flatMap((kind) =>
    Object.entries(document[groupFields[kind]]).map(([name, written]) => {
      const directory = kind === 'group' ? links.get(name) : undefined;
      const stored = directory === undefined ? undefined : ledger.directoryGroup(directory);
      return { kind, name, written, directory, stored: stored?.isRead === true ? stored.members : undefined };
    }),
  );
}

/** Whether each word occurs in the name of the group or of a member. */
function* hasWords(group: Group, words: readonly string[]): Generator<void, boolean> {
  let missing = words;
  let seen = 0;
  for (const names of [[group.name, group.directory ?? ''], group.written, group.stored?.keys() ?? []]) {
    for (const name of names) {
      if (missing.length === 0) return true;
      if (seen++ % rowsPerStep === 0) yield;
      const text = name.toLowerCase();
      missing = missing.filter((word) => !text.includes(word));
    }
  }
  return missing.length === 0;
}

/** The rules that refer to each of the groups. */
function* rulesOf(document: PolicyDocument, groups: readonly Group[]): Generator<void, readonly PolicyRule[][]> {
  const byGroup = new Map(groups.map(({ kind, name }): [string, PolicyRule[]] => [`${kind} ${name}`, []]));
  for (const [at, rule] of document.rules.entries()) {
    if (at % rowsPerStep === 0) yield;
    byGroup.get(`${rule.by} ${rule.name}`)?.push(rule);
  }
  return [...byGroup.values()];
}

const lengthsOf = (lists: readonly (readonly unknown[])[]): number[] => lists.map(({ length }) => length);
const isHolder = ({ holds }: Member): boolean => holds !== undefined;

/** Without an offset, the members who hold nothing are left out first. */
function listedOf(members: readonly Member[], countMax: number, offset: number | undefined): readonly Member[] {
  if (offset !== undefined) return members.slice(offset, offset + countMax);
  let idleLeft = countMax - members.filter(isHolder).length;
  return members.filter((member) => isHolder(member) || idleLeft-- > 0).slice(0, countMax);
}

function memberRow({ name, holds = new Set(), through }: Member, holdsMax: number): Row['members'][number] {
  return {
    name,
    holds: [...holds].sort().slice(0, holdsMax),
    ...(holds.size > holdsMax && { holdsLeftOut: holds.size - holdsMax }),
    ...(through && { through }),
  };
}
