import { allSteps } from '../steps/all-steps.ts';
import { ignoresUserCase, type PolicyDocument } from './document.ts';
import { distinctNames, memberFolding } from './user-names.ts';

/** The fields of a policy that hold groups, by the word with which rules name them. */
export const groupFields = { group: 'groups', hostGroup: 'hostGroups' } as const;
export type GroupKind = keyof typeof groupFields;
export const groupKinds: readonly GroupKind[] = ['group', 'hostGroup'];

/** Who joins and who leaves a group when one policy replaces another. */
export interface GroupChange {
  readonly kind: GroupKind;
  readonly name: string;
  /** `added`, `removed`: the group as a whole. */
  readonly change: 'added' | 'removed' | 'changed';
  readonly joins: readonly string[];
  readonly leaves: readonly string[];
}

/** The groups whose members differ. Order is no difference, and neither is case if both policies ignore it. */
export function groupChanges(before: PolicyDocument | undefined, after: PolicyDocument): GroupChange[] {
  return allSteps(groupChangesInSteps(before, after));
}

/** Like {@link groupChanges}, for a server, which must not block. */
export function* groupChangesInSteps(
  before: PolicyDocument | undefined,
  after: PolicyDocument,
): Generator<void, GroupChange[]> {
  const ignoresCase = {
    group: before !== undefined && ignoresUserCase(before) && ignoresUserCase(after),
    hostGroup: before?.ignoreCase === true && after.ignoreCase === true,
  };
  function* groupsOf(document: PolicyDocument | undefined, kind: GroupKind) {
    const groups = new Map<string, ReadonlySet<string>>();
    if (document === undefined) return groups;
    const fold = ignoresCase[kind] ? memberFolding(document, groupFields[kind]) : (name: string) => name;
    for (const [name, members] of Object.entries(document[groupFields[kind]]))
      groups.set(name, yield* distinctNames(members, fold));
    return groups;
  }
  const changes: GroupChange[] = [];
  for (const kind of groupKinds) {
    const was = yield* groupsOf(before, kind);
    const is = yield* groupsOf(after, kind);
    for (const name of new Set([...is.keys(), ...was.keys()])) {
      const joins = without(is.get(name), was.get(name));
      const leaves = without(was.get(name), is.get(name));
      const change = was.has(name) ? (is.has(name) ? 'changed' : 'removed') : 'added';
      if (joins.length + leaves.length > 0) changes.push({ kind, name, change, joins, leaves });
      yield;
    }
  }
  return changes;
}

function without(all: Iterable<string> = [], others?: ReadonlySet<string>): string[] {
  return [...all].filter((name) => others?.has(name) !== true);
}
