import { AndFilter, type Entry, EqualityFilter, type Filter, NotFilter, OrFilter, PresenceFilter } from 'ldapts';

/** The values of an attribute. Servers spell its name as they like. */
export function valuesOf(entry: Entry, attribute: string): readonly string[] {
  const wanted = attribute.toLowerCase();
  const value = Object.entries(entry).find(([name]) => name.toLowerCase() === wanted)?.[1] ?? [];
  return (Array.isArray(value) ? value : [value]).map(String);
}

/** The object classes of groups, in all schemas. */
export const groupClasses = [
  'group',
  'groupOfNames',
  'groupOfUniqueNames',
  'groupOfMembers',
  'groupOfURLs',
  'posixGroup',
];

export function hasClass(entry: Entry, classes: readonly string[]): boolean {
  const own = new Set(valuesOf(entry, 'objectClass').map((name) => name.toLowerCase()));
  return classes.some((name) => own.has(name.toLowerCase()));
}

export function isGroup(entry: Entry): boolean {
  return hasClass(entry, groupClasses);
}

/** The value with which a distinguished name begins, if it is of this attribute and has no escapes. */
export function leadingValue(dn: string, attribute: string): string | undefined {
  const [, type, value] = /^([^=]+)=([^\\,+"#]+),/.exec(dn) ?? [];
  return type?.trim().toLowerCase() === attribute.toLowerCase() ? value?.trim() : undefined;
}

/** Whether an entry is below another. */
export function isUnder(dn: string, base: string): boolean {
  const normal = (text: string) => text.toLowerCase().replaceAll(/ ?([,=]) ?/g, '$1');
  return base === '' || normal(dn).endsWith(`,${normal(base)}`);
}

// Filters are built as objects, so a name is never parsed as a part of a filter.

export const equals = (attribute: string, value: string): Filter => new EqualityFilter({ attribute, value });
export const present = (attribute: string): Filter => new PresenceFilter({ attribute });
export const anyOf = (filters: readonly Filter[]): Filter => new OrFilter({ filters: [...filters] });
export const allOf = (filters: readonly Filter[]): Filter => new AndFilter({ filters: [...filters] });
/** Matches unless access rules make an attribute neither present nor absent (RFC 4511, section 4.5.1.7). */
export const searchable = (attribute: string): Filter =>
  anyOf([present(attribute), new NotFilter({ filter: present(attribute) })]);
export const groupFilter = anyOf(groupClasses.map((name) => equals('objectClass', name)));

/** Splits a list into parts of at most `size` items. */
export function* partsOf<Item>(all: readonly Item[], size: number): Generator<readonly Item[]> {
  for (let at = 0; at < all.length; at += size) yield all.slice(at, at + size);
}
