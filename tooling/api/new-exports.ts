import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ts from 'typescript';
import { wordsOfPages } from './documented-names.ts';
import { entryOf, entryPointsOf } from './entry-points.ts';

/** The names that a module exports. Parsing a few files takes far less time than the type checker. */
function exportsOf(path: string): readonly string[] {
  const file = ts.createSourceFile(path, readFileSync(path, 'utf8'), ts.ScriptTarget.Latest);
  const refuse = (): never => {
    throw new Error(`The exports of ${path} are public, so it must list each of them by name.`);
  };
  const nameOf = (node: ts.Declaration): string => {
    const name = ts.getNameOfDeclaration(node);
    return name !== undefined && ts.isIdentifier(name) ? name.text : refuse();
  };
  const namesIn = (node: ts.Node): readonly string[] => {
    if (ts.isExportAssignment(node)) return refuse();
    if (ts.isExportDeclaration(node)) {
      const { exportClause: clause, moduleSpecifier: from } = node;
      if (clause !== undefined) return ts.isNamedExports(clause) ? clause.elements.map(nameOf) : [clause.name.text];
      const isOwn = from !== undefined && ts.isStringLiteral(from) && from.text.startsWith('.');
      return isOwn ? exportsOf(join(dirname(path), from.text)) : refuse();
    }
    if (!ts.canHaveModifiers(node) || !node.modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword))
      return [];
    return ts.isVariableStatement(node)
      ? node.declarationList.declarations.map(nameOf)
      : [nameOf(node as ts.Declaration)];
  };
  return file.statements.flatMap(namesIn);
}

const describeExport = (name: string, entry: string): string => `The export ${name} of ${entry}`;

/** Each public entry point of a checkout and each of its exports: its description, and the word that names it. */
function surfaceOf(tree: string): ReadonlyMap<string, string> {
  const surface = new Map<string, string>();
  for (const [entryOnPlatform, path] of entryPointsOf(tree)) {
    const entry = entryOf(entryOnPlatform);
    surface.set(`The entry point ${entry}`, entry);
    for (const name of exportsOf(path)) surface.set(describeExport(name, entry), name);
  }
  return surface;
}

/** The descriptions of the exports whose declaration has a doc comment, which editors and the API reference show. */
function commentedExportsOf(tree: string): ReadonlySet<string> {
  const entries = entryPointsOf(tree);
  // The checker only follows re-exports to their declarations, so it needs no library of types.
  const program = ts.createProgram([...entries.values()], {
    module: ts.ModuleKind.Preserve,
    customConditions: ['@lic/source'],
    noLib: true,
    types: [],
  });
  const checker = program.getTypeChecker();
  const commented = new Set<string>();
  for (const [entryOnPlatform, path] of entries) {
    const file = program.getSourceFile(path);
    const module = file && checker.getSymbolAtLocation(file);
    if (module === undefined) continue;
    for (const symbol of checker.getExportsOfModule(module)) {
      const declared = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
      if (declared.getDocumentationComment(checker).length > 0)
        commented.add(describeExport(symbol.name, entryOf(entryOnPlatform)));
    }
  }
  return commented;
}

/**
 * A message for each public export and entry point that a release lacks, and that `newTree` does not document.
 * An export needs a doc comment or a page that names it. An entry point needs a page, or nobody would find it.
 */
export function undocumentedExports(releasedTree: string, newTree: string): readonly string[] {
  const released = surfaceOf(releasedTree);
  const words = wordsOfPages(newTree);
  const commented = commentedExportsOf(newTree);
  return [...surfaceOf(newTree)]
    .filter(([what, word]) => !released.has(what) && !commented.has(what) && !words.has(word))
    .map(
      ([what, word]) =>
        `${what} is new, and not documented. If only this repository needs \`${word}\`, use the package's src/internal.ts instead. If users need it, give an export a doc comment, and name an entry point under docs/ or in the package's README.`,
    );
}
