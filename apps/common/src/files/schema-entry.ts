import { isMap, isNode, isScalar, parseDocument } from 'yaml';

/**
 * Blanks the top-level key `$schema` in the text of a policy. It is meant for an editor, and servers store the text and
 * parse it again. Every other line keeps its number.
 */
export function withoutSchemaEntry(text: string): string {
  if (!text.includes('$schema')) return text;
  const { contents } = parseDocument(text, { uniqueKeys: false, prettyErrors: false });
  if (!isMap(contents)) return text;
  const entry = contents.items.find(({ key }) => isScalar(key) && key.value === '$schema');
  if (entry === undefined || !isNode(entry.value)) return text;
  const start = entry.key.range[0];
  const valueEnd = entry.value.range[1];
  const end = valueEnd + (/^\s*,/.exec(text.slice(valueEnd))?.[0].length ?? 0);
  return text.slice(0, start) + text.slice(start, end).replaceAll(/[^\n]/g, '') + text.slice(end);
}
