import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ts from 'typescript';
import { entryPointsOf, publishedIn } from './entry-points.ts';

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

/** Each public entry point of a checkout and each of its exports: its description, and the word that names it. */
function surfaceOf(tree: string): ReadonlyMap<string, string> {
  const surface = new Map<string, string>();
  for (const [entryOnPlatform, path] of entryPointsOf(tree)) {
    const entry = entryOnPlatform.replace(/ .*/, '');
    surface.set(`The entry point ${entry}`, entry);
    for (const name of exportsOf(path)) surface.set(`The export ${name} of ${entry}`, name);
  }
  return surface;
}

/** The names and import paths in the code of the manual and of the packages' READMEs. Prose would name `limit` too. */
function wordsOfPages(tree: string): ReadonlySet<string> {
  const manual = readdirSync(join(tree, 'docs'), { recursive: true, encoding: 'utf8' });
  const pages = [
    ...manual.filter((path) => path.endsWith('.md')).map((path) => join(tree, 'docs', path)),
    ...publishedIn(tree).map((directory) => join(directory, 'README.md')),
  ].filter(existsSync);
  const code = pages.flatMap((page) => readFileSync(page, 'utf8').match(/(`+)(?!`).*?(?<!`)\1(?!`)/gs) ?? []);
  return new Set(code.join('\n').match(/@lic\/[\w/-]+|[\w$]+(?:[/-][\w$]+)*/g));
}

/** A message for each public export and entry point that a release lacks, and that no page of `newTree` names. */
export function undocumentedExports(releasedTree: string, newTree: string): readonly string[] {
  const [released, words] = [surfaceOf(releasedTree), wordsOfPages(newTree)];
  return [...surfaceOf(newTree)]
    .filter(([what, word]) => !released.has(what) && !words.has(word))
    .map(
      ([what, word]) =>
        `${what} is new, and no page names it. If only this repository needs it, use the package's src/internal.ts instead. If users need it, describe \`${word}\` under docs/ or in the package's README: once released, it stays for good.`,
    );
}
