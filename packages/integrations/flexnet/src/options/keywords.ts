import { reasonToLeaveOut } from './left-out.ts';

/** Groups have users or hosts. */
export type GroupKind = 'users' | 'hosts';

/** Which group a keyword defines. */
export const groupKeywords: Readonly<Record<string, GroupKind>> = {
  GROUP: 'users',
  USER_GROUP: 'users',
  HOST_GROUP: 'hosts',
};

/** The fields after each keyword. */
export const shapes: Readonly<Record<string, string>> = {
  INCLUDE: 'FEATURE TYPE NAME',
  EXCLUDE: 'FEATURE TYPE NAME',
  INCLUDE_BORROW: 'FEATURE TYPE NAME',
  EXCLUDE_BORROW: 'FEATURE TYPE NAME',
  INCLUDEALL: 'TYPE NAME',
  EXCLUDEALL: 'TYPE NAME',
  MAX: 'COUNT FEATURE TYPE NAME',
  RESERVE: 'COUNT FEATURE TYPE NAME',
  LINGER: 'FEATURE NUMBER',
  TIMEOUT: 'FEATURE NUMBER',
  BORROW_LOWWATER: 'FEATURE NUMBER',
  MAX_BORROW_HOURS: 'FEATURE NUMBER',
  MAX_OVERDRAFT: 'FEATURE NUMBER',
  TIMEOUTALL: 'NUMBER',
};

/** The fields after a keyword that becomes a rule. */
export function shapeOf(keyword: string): string | undefined {
  return Object.hasOwn(shapes, keyword) ? shapes[keyword] : undefined;
}

/** Whether this word, in upper case, begins lines of an options file. */
export function isOptionsKeyword(keyword: string): boolean {
  return (
    shapeOf(keyword) !== undefined ||
    Object.hasOwn(groupKeywords, keyword) ||
    keyword === 'GROUPCASEINSENSITIVE' ||
    reasonToLeaveOut(keyword) !== undefined
  );
}
