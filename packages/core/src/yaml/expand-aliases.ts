import { type Alias, isAlias, isCollection, isNode, isPair, isScalar, type Node } from 'yaml';

/**
 * The most values that all aliases of a document may stand for. 5 000 products that share a list of 50 features have
 * about 1.8 million.
 */
export const aliasValuesMax = 2_500_000;
/** A long text counts as one more value for each so many characters. */
const charsPerValue = 32;

/** An alias that can't be expanded, and why, as a sentence. */
interface AliasProblem {
  readonly alias: Alias;
  readonly message: string;
}

/** A node, and the number of values in it once its aliases are expanded. */
interface Expanded {
  readonly node: unknown;
  readonly values: number;
}

/**
 * Replaces each alias below `root` with the node of its anchor, in one pass. The parser's own resolution searches all
 * earlier aliases for each one, and limits how often an anchor is used, not how large the result is.
 *
 * @returns The first problem. The document must then not be converted.
 */
export function expandAliases(root: unknown): AliasProblem | undefined {
  /** `open` while the anchored node itself is being read. */
  const anchors = new Map<string, Expanded | 'open'>();
  let aliasValues = 0;
  let problem: AliasProblem | undefined;

  function resolve(alias: Alias): Expanded {
    const refuse = (message: string): Expanded => {
      problem ??= { alias, message };
      return { node: alias, values: 0 };
    };
    const anchored = anchors.get(alias.source);
    if (anchored === undefined)
      return refuse('An alias has no anchor before it. Put a value that begins with * in quotes.');
    if (anchored === 'open') return refuse('An alias is inside its own anchor.');
    aliasValues += anchored.values;
    return aliasValues > aliasValuesMax
      ? refuse(`The aliases expand to more than ${aliasValuesMax} values.`)
      : anchored;
  }

  function expand(node: unknown): Expanded {
    if (isAlias(node)) return resolve(node);
    if (isPair(node)) {
      const key = expand(node.key);
      const value = expand(node.value);
      Object.assign(node, { key: key.node, value: value.node });
      return { node, values: key.values + value.values };
    }
    if (!isNode(node)) return { node, values: 1 };
    const { anchor } = node;
    if (anchor === undefined) return { node, values: expandWithin(node) };
    anchors.set(anchor, 'open');
    const expanded = { node, values: expandWithin(node) };
    // A node within may have taken over the name.
    if (anchors.get(anchor) === 'open') anchors.set(anchor, expanded);
    return expanded;
  }

  function expandWithin(node: Node): number {
    if (isScalar(node)) return 1 + Math.floor((node.source?.length ?? 0) / charsPerValue);
    const items: unknown[] = isCollection(node) ? node.items : [];
    let values = 1;
    for (const [at, item] of items.entries()) {
      const expanded = expand(item);
      items[at] = expanded.node;
      values += expanded.values;
    }
    return values;
  }

  expand(root);
  return problem;
}
