import { isCollection, isMap, isPair, isScalar, type Scalar } from 'yaml';

/**
 * The keys that repeat an earlier key of their map. The parser's own check compares each pair of keys, which takes
 * seconds for 10 000 groups.
 */
export function* duplicateKeys(root: unknown): Generator<Scalar> {
  // The list grows while it is read, so deep nesting needs no stack.
  const nodes = [root];
  for (const node of nodes) {
    if (isPair(node)) nodes.push(node.key, node.value);
    if (isCollection(node)) for (const item of node.items) nodes.push(item);
    if (!isMap(node)) continue;
    const seen = new Set<unknown>();
    for (const { key } of node.items) {
      // As for the parser, `.nan` equals no key.
      if (!isScalar(key) || Number.isNaN(key.value)) continue;
      if (seen.has(key.value)) yield key;
      seen.add(key.value);
    }
  }
}
