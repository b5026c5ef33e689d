// Finds the faults that can be planted in a TypeScript file.
import ts from 'typescript';

/** @typedef {{ start: number; end: number }} Span */
/** @typedef {readonly [part: ts.Node, replacement: string, expression: ts.Node]} Fault */
/** @typedef {Span & { replacement: string; line: number; probe: Span }} Mutant `probe` is the expression that has it. */

/** @type {Readonly<Record<string, string>>} */
const swaps = {
  ...{ '<': '<=', '<=': '<', '>': '>=', '>=': '>', '===': '!==', '!==': '===', '&&': '||', '||': '&&' },
  ...{ '+': '-', '-': '+', '+=': '-=', '-=': '+=', true: 'false', false: 'true' },
  ...{ 'Math.min': 'Math.max', 'Math.max': 'Math.min' },
};

/** @param {ts.Node} node @returns {Span} */
const spanOf = (node) => ({ start: node.getStart(), end: node.getEnd() });

/** A log line protects nothing, and the call of a base class's constructor can't be dropped. @param {ts.Node} node */
const isExempt = (node) =>
  ts.isTypeNode(node) || (ts.isCallExpression(node) && /^super$|logger\??\.\w+$/.test(node.expression.getText()));

/** @param {ts.Node} node @returns {Fault[]} */
const faultsOf = (node) => {
  /** @param {ts.Node} part @returns {Fault[]} */
  const swapped = (part) => (Object.hasOwn(swaps, part.getText()) ? [[part, swaps[part.getText()] ?? '', node]] : []);
  if (ts.isBinaryExpression(node)) {
    // Replacing a whole condition by `true` and by `false` already covers its negation.
    const isCovered = ts.isIfStatement(node.parent) && /^[=!]==$/.test(node.operatorToken.getText());
    return isCovered ? [] : swapped(node.operatorToken);
  }
  if (ts.isCallExpression(node)) return swapped(node.expression);
  if (node.kind === ts.SyntaxKind.TrueKeyword || node.kind === ts.SyntaxKind.FalseKeyword) return swapped(node);
  if (ts.isIfStatement(node) || ts.isConditionalExpression(node)) {
    const condition = ts.isIfStatement(node) ? node.expression : node.condition;
    return ['true', 'false'].map((value) => [condition, value, condition]);
  }
  if (ts.isAwaitExpression(node) && ts.isReturnStatement(node.parent)) return [[node, node.expression.getText(), node]];
  if (!ts.isExpressionStatement(node) || isExempt(node.expression)) return [];
  const { expression } = node;
  const dropped = /** @type {const} */ ([expression, 'void 0', expression]);
  if (!ts.isAwaitExpression(expression)) return [dropped];
  return [dropped, [expression, `void ${expression.expression.getText()}`, expression]];
};

/** @param {string} text */
export const mutantsOf = (text) => {
  const source = ts.createSourceFile('source.ts', text, ts.ScriptTarget.Latest, true);
  /** @param {ts.Node} node @returns {Fault[]} */
  const faultsIn = (node) => (isExempt(node) ? [] : [...faultsOf(node), ...node.getChildren().flatMap(faultsIn)]);
  return faultsIn(source).map(([part, replacement, expression]) => {
    const line = source.getLineAndCharacterOfPosition(part.getStart()).line + 1;
    return { ...spanOf(part), replacement, line, probe: spanOf(expression) };
  });
};

/** @param {string} text @param {Span & { replacement: string }} edit */
export const withEdit = (text, { start, end, replacement }) => text.slice(0, start) + replacement + text.slice(end);

/** Makes each mutant's expression report its id to `record-reach.ts`. @param {string} text @param {readonly (Mutant & { id: number })[]} mutants */
export const withProbes = (text, mutants) =>
  mutants
    .flatMap(({ id, probe: { start, end } }) => [
      { start, end: start, replacement: `(globalThis.reachedMutants?.add(${id}), ` },
      { start: end, end, replacement: ')' },
    ])
    .sort((one, other) => other.start - one.start)
    .reduce(withEdit, text);

/** The numbers of the lines that a diff without context adds. @param {string} diff */
export const changedLines = (diff) => {
  const hunks = [...diff.matchAll(/^@@ \S+ \+(\d+)(?:,(\d+))? @@/gm)];
  const lines = hunks.flatMap(([, first = 0, count = 1]) => Array.from({ length: +count }, (_, at) => +first + at));
  return new Set(lines);
};
