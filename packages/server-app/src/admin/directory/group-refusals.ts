import type { PolicyDocument } from '@lic/core';
import type { GroupReading } from '@lic/interfaces';
import { unreadableText } from './group-outcome.ts';

/** A user who is missing from a group's list escapes these rules. With all others, that user only gets less. */
const restrictingKinds: readonly string[] = ['exclude', 'excludeBorrow', 'max'];

/** The directory groups whose members a policy excludes or limits. */
export function restrictedGroups(document: PolicyDocument | undefined): ReadonlySet<string> {
  const rules = document?.rules.filter(({ kind, by }) => by === 'group' && restrictingKinds.includes(kind));
  const names = new Set(rules?.map(({ name }) => name));
  const links = Object.entries(document?.directoryGroups ?? {});
  return new Set(links.filter(([name]) => names.has(name)).map(([, directory]) => directory));
}

/** Why a policy can't use a directory group with this reading. Undefined if it can. */
export function whyUnusable(
  directory: string,
  reading: GroupReading,
  restricted: ReadonlySet<string>,
): string | undefined {
  if (reading.kind === 'missing') return `the directory has no group "${directory}".`;
  if (reading.kind === 'failed') return `the directory group "${directory}" can't be read. ${reading.reason}`;
  const { members, unreadable } = reading;
  if (unreadable?.mayHideUsers !== true) return undefined;
  const details = `${unreadableText(unreadable)} Give the bind account access to them, remove them from the group, or replace "directory" with "members: [USER, …]".`;
  if (members.length === 0) return `the members of the directory group "${directory}" are unknown. ${details}`;
  if (!restricted.has(directory)) return undefined;
  return `hidden members of the directory group "${directory}" would escape its exclusions and limits. ${details}`;
}
