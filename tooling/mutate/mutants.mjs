// Finds the faults that can be planted in a TypeScript file, and rewrites the file so that each can be switched on.
import ts from 'typescript';

/** @typedef {{ start: number; end: number; code: string }} Edit `$ID` in the code stands for the fault's number. */
/** @typedef {[part: ts.Node, replacement: string, edits: Edit[]]} Fault */

/** @type {Readonly<Record<string, string>>} */
const swaps = { '<': '<=', '<=': '<', '>': '>=', '>=': '>', '===': '!==', '!==': '===', '+': '-', '-': '+' };

/** @param {ts.Node} node @param {string} code @returns {Edit} */
const instead = (node, code) => ({ start: node.getStart(), end: node.end, code });

/** Puts code that opens a parenthesis before the node, and closes it afterwards. @param {ts.Node} node @param {string} code */
const around = (node, code) => [
  { start: node.getStart(), end: node.getStart(), code },
  { start: node.end, end: node.end, code: ')' },
];

/** Turns the part's value `a` into `faulty`. @type {(part: ts.Node, replacement: string, faulty: string) => Fault} */
const changed = (part, replacement, faulty) => [part, replacement, around(part, `((a) => $fault($ID, a, ${faulty}))(`)];

/** @param {ts.Node} part @param {boolean} value */
const forced = (part, value) => changed(part, String(value), value ? 'a || true' : 'a && false');

/** Evaluates other code instead of the part. @type {(part: ts.Node, code: string) => Fault} */
const replaced = (part, code) => [part, code, around(part, `($fault($ID, false, true) ? ${code} : `)];

/** @param {ts.BinaryExpression} node @returns {Fault[]} */
const operatorFaults = (node) => {
  const { left, operatorToken, right } = node;
  const operator = operatorToken.getText();
  // The object of `...(condition && { field })` is no condition.
  const conditions = [left, right].filter((side) => !ts.isObjectLiteralExpression(side));
  if (operator === '&&' || operator === '||') return conditions.map((side) => forced(side, operator === '&&'));
  if (operator === '+=' || operator === '-=') return [changed(right, `-(${right.getText()})`, '-a')];
  const other = swaps[operator];
  // Replacing a whole condition by `true` and by `false` already covers its negation.
  if (other === undefined || (ts.isIfStatement(node.parent) && operator.endsWith('=='))) return [];
  const call = around(node, `((a, b) => $fault($ID, a ${operator} b, a ${other} b))(`);
  return [[node, `${left.getText()} ${other} ${right.getText()}`, [...call, instead(operatorToken, ',')]]];
};

/** A log line protects nothing, and the call of a base class's constructor can't be dropped. @param {ts.Node} node */
const isExempt = (node) =>
  ts.isTypeNode(node) || (ts.isCallExpression(node) && /^super$|logger\??\.\w+$/.test(node.expression.getText()));

/** @param {ts.Node} node @returns {Fault[]} */
const faultsOf = (node) => {
  const text = node.getText();
  if (ts.isBinaryExpression(node)) return operatorFaults(node);
  if (ts.isIfStatement(node)) return [forced(node.expression, true), forced(node.expression, false)];
  if (ts.isConditionalExpression(node)) return [forced(node.condition, true), forced(node.condition, false)];
  if (ts.isExpressionStatement(node)) return isExempt(node.expression) ? [] : [replaced(node.expression, 'void 0')];
  if (ts.isAwaitExpression(node) && (ts.isReturnStatement(node.parent) || ts.isExpressionStatement(node.parent)))
    return [replaced(node, node.expression.getText())];
  if (!ts.isExpression(node)) return [];
  if (text === 'true' || text === 'false') return [forced(node, text === 'false')];
  if (text !== 'Math.min' && text !== 'Math.max') return [];
  const other = text === 'Math.min' ? 'Math.max' : 'Math.min';
  return [[node, other, [instead(node, `((...a) => $fault($ID, ${text}(...a), ${other}(...a)))`)]]];
};

/** Outer faults come before inner ones. @param {string} text */
export const mutantsOf = (text) => {
  const source = ts.createSourceFile('source.ts', text, ts.ScriptTarget.Latest, true);
  /** @param {ts.Node} node @returns {Fault[]} */
  const faultsIn = (node) => (isExempt(node) ? [] : [...faultsOf(node), ...node.getChildren().flatMap(faultsIn)]);
  return faultsIn(source).map(([part, replacement, edits]) => {
    const line = source.getLineAndCharacterOfPosition(part.getStart()).line + 1;
    return { line, original: part.getText(), replacement, edits };
  });
};

/** Lets `chooseValue` of `runner.ts` decide at each mutant. @param {string} text @param {readonly { id: number; edits: Edit[] }[]} mutants */
export const withSwitches = (text, mutants) =>
  mutants
    .flatMap(({ id, edits }) => edits.map((edit) => ({ ...edit, code: edit.code.replace('$ID', String(id)) })))
    .sort((one, other) => one.start - other.start)
    .reduceRight((result, { start, end, code }) => result.slice(0, start) + code + result.slice(end), text)
    .concat('\nfunction $fault(id, a, b) { return globalThis.chooseValue ? chooseValue(id, a, b) : a; }');
