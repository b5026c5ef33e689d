import type { PolicyDocument } from './document.ts';
import type { PolicyIssue } from './issues.ts';
import { doubtAbout, type NamePlace } from './name-doubts.ts';

/** A name as a policy file has it. */
export interface WrittenName extends NamePlace {
  readonly name: string;
  readonly line: number;
  /** The group that lists it. Absent for the subject of a rule. */
  readonly group?: string;
}

/** The maximum number of warnings about names, since one wrong encoding may corrupt thousands. */
export const nameWarningsMax = 100;

/** Warnings about the names of a policy that probably match nobody. */
export function nameWarnings(names: readonly WrittenName[], document: PolicyDocument): readonly PolicyIssue[] {
  const all = names.flatMap((written) => {
    const message = warningOf(written, document);
    return message === undefined ? [] : { line: written.line, message };
  });
  const [next, more] = [all[nameWarningsMax], all.length - nameWarningsMax];
  if (next === undefined) return all;
  return [...all.slice(0, nameWarningsMax), { line: next.line, message: `and ${more} more after this point.` }];
}

function warningOf(written: WrittenName, { patterns, groups, hostGroups }: PolicyDocument): string | undefined {
  const { name, of, group } = written;
  // A wrong group or address is an error.
  if (of === 'group' || of === 'hostGroup' || of === 'address' || (name === '*' && group === undefined))
    return undefined;
  const all: PolicyDocument['groups'] = of === 'user' ? groups : of === 'host' ? hostGroups : {};
  if (!Object.hasOwn(all, name) || all[name]?.includes(name))
    return doubtAbout(name, { ...written, hasPatterns: patterns === true });
  const advice = group === undefined ? `write "${of === 'user' ? 'group' : 'hostGroup'}: ${name}"` : 'list its members';
  return `"${name}" is read as one ${of}. To refer to the group with that name, ${advice}.`;
}
