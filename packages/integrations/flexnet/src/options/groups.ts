import { policyLimits } from '@lic/core/internal';
import { doubtAbout } from '@lic/core/internal/policy';
import type { ImportNote } from '../conversion/note.ts';
import { readAddresses } from './addresses.ts';
import { type GroupKind, groupKeywords } from './keywords.ts';
import type { OptionsLine } from './options-lines.ts';

/** The members of a group, from all its lines. */
export interface Group {
  readonly names: Set<string>;
  /** Hosts given by address. */
  readonly ranges: Set<string>;
  readonly lines: number[];
}

/** The groups of GROUP and HOST_GROUP lines. They may be defined after their use. */
export interface Groups {
  readonly users: Map<string, Group>;
  readonly hosts: Map<string, Group>;
  /** The line of `GROUPCASEINSENSITIVE ON`, which ignores case in names. */
  readonly ignoreCaseAt: number | undefined;
  /** The line of `GROUPCASEINSENSITIVE OFF`. */
  readonly keepCaseAt: number | undefined;
}

/** Whether a policy can contain this name. */
export function isNameable(name: string): boolean {
  return name !== '' && name.length <= policyLimits.nameCharsMax && !/\p{Cs}/u.test(name);
}

/** Reads the groups of a file. */
export function readGroups(lines: readonly OptionsLine[], note: (note: ImportNote) => void): Groups {
  const groups = { users: new Map<string, Group>(), hosts: new Map<string, Group>() };
  const caseLine = (setting: 'ON' | 'OFF') =>
    lines.find(
      ({ words: [keyword = '', value = ''] }) =>
        /^GROUPCASEINSENSITIVE$/i.test(keyword) && value.toUpperCase() === setting,
    )?.line;
  for (const { line, words, isQuoteOpen } of lines) {
    const [written = '', name = '', ...members] = words;
    const keyword = written.toUpperCase();
    const kind = Object.hasOwn(groupKeywords, keyword) ? groupKeywords[keyword] : undefined;
    if (kind === undefined || isQuoteOpen) continue;
    const addNote = (why: string) => note({ line, keyword, why });
    if (!isNameable(name) || name === '*' || members.length === 0) {
      addNote('omitted: expected the name of a group and its members.');
      continue;
    }
    const group = groups[kind].get(name) ?? { names: new Set(), ranges: new Set(), lines: [] };
    const unread = members.filter((member) => !addMember(group, kind, member));
    if (unread.length > 0)
      addNote(
        `${list(unread)} omitted from the group "${name}": each member must be a single name, or a CIDR range. The group's rules don't apply to them.`,
      );
    if (unread.length === members.length) continue;
    const place = { of: kind === 'users' ? 'user' : 'host', hasPatterns: true };
    const [doubt, ...more] = members.flatMap((member) => (group.names.has(member) && doubtAbout(member, place)) || []);
    if (doubt !== undefined) addNote(more.length === 0 ? doubt : `${doubt} Check ${more.length} more in this line.`);
    if (kind === 'hosts' && members.some((member) => readAddresses(member)?.isWider === false))
      addNote('the addresses in this group become separate rules, because a host group contains only host names.');
    group.lines.push(line);
    groups[kind].set(name, group);
  }
  return { ...groups, ignoreCaseAt: caseLine('ON'), keepCaseAt: caseLine('OFF') };
}

function addMember(group: Group, kind: GroupKind, member: string): boolean {
  const addresses = kind === 'hosts' ? readAddresses(member) : undefined;
  if (addresses !== undefined) {
    if (!addresses.isWider) group.ranges.add(addresses.range);
    return !addresses.isWider;
  }
  if (!isNameable(member)) return false;
  group.names.add(member);
  return true;
}

/** Adds a group for the subjects of several lines, and returns its name. */
export function joinedGroup(groups: Map<string, Group>, members: readonly string[], line: number): string {
  const names = new Set(members);
  const isOther = (group: Group | undefined) =>
    group !== undefined && [...group.names].join('\n') !== [...names].join('\n');
  let name = `line-${line}`;
  while (isOther(groups.get(name))) name += '_';
  if (!groups.has(name)) groups.set(name, { names, ranges: new Set(), lines: [line] });
  return name;
}

/** Some of the names, for a sentence: a group may have thousands. */
export function list(names: readonly string[]): string {
  const shown = names.slice(0, 5).map((name) => `"${name.slice(0, 40)}"`);
  return names.length > 5 ? `${shown.join(', ')} and ${names.length - 5} more` : shown.join(', ');
}
