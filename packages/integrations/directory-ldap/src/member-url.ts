import { AndFilter, ExtensibleFilter, type Filter, FilterParser, NotFilter, OrFilter } from 'ldapts';
import type { SearchArea } from './connection.ts';

/** The search that finds the members of a dynamic group. */
export interface MemberSearch extends SearchArea {
  readonly filter: Filter;
}

/** RFC 4516, without a host and without extensions. */
const urlPattern = /^ldaps?:\/\/\/([^?]*)(?:\?([^?]*)(?:\?(base|one|sub|)(?:\?([^?]*)\??)?)?)?$/i;

/**
 * Parses a `memberURL`. Undefined if it is malformed, names another server, or lists attributes, whose values would be
 * the members in place of the entries.
 */
export function parseMemberUrl(url: string): MemberSearch | undefined {
  const [, base, attributes = '', scopeText = '', filterText = ''] = urlPattern.exec(url.trim()) ?? [];
  if (base === undefined || !['', 'dn'].includes(attributes.toLowerCase())) return undefined;
  const scope = (['one', 'sub'] as const).find((name) => name === scopeText.toLowerCase()) ?? 'base';
  try {
    const filter = FilterParser.parseString(decodeUtf8Escapes(decodeURIComponent(filterText)) || '(objectClass=*)');
    return { base: decodeURIComponent(base), scope, filter };
  } catch {
    return undefined;
  }
}

/** ldapts would read each escaped byte as a character of its own, so that the filter matches nobody. */
function decodeUtf8Escapes(filter: string): string {
  return filter.replaceAll(/(?:\\[89a-f][\da-f])+/gi, (bytes) => decodeURIComponent(bytes.replaceAll('\\', '%')));
}

/** The attributes that a filter tests. */
export function attributesOf(filter: Filter): readonly string[] {
  if (filter instanceof AndFilter || filter instanceof OrFilter) return filter.filters.flatMap(attributesOf);
  if (filter instanceof NotFilter) return attributesOf(filter.filter);
  if (filter instanceof ExtensibleFilter) return filter.matchType ? [filter.matchType] : [];
  return 'attribute' in filter ? [String(filter.attribute)] : [];
}
