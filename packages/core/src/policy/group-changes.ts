import type { PolicyDocument } from './document.ts';
import { foldDocument } from './user-names.ts';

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
  const [old, next] = before?.ignoreCase && after.ignoreCase ? [before, after].map(foldDocument) : [before, after];
  return groupKinds.flatMap((kind) => {
    const groupsOf = (one?: PolicyDocument) => new Map(Object.entries(one?.[groupFields[kind]] ?? {}));
    const [was, is] = [groupsOf(old), groupsOf(next)];
    return [...new Set([...is.keys(), ...was.keys()])].flatMap((name): GroupChange | [] => {
      const [joins, leaves] = [without(is.get(name), was.get(name)), without(was.get(name), is.get(name))];
      const change = was.has(name) ? (is.has(name) ? 'changed' : 'removed') : 'added';
      return joins.length + leaves.length === 0 ? [] : { kind, name, change, joins, leaves };
    });
  });
}

function without(all: readonly string[] = [], others: readonly string[] = []): string[] {
  const known = new Set(others);
  return all.filter((name) => !known.has(name));
}
