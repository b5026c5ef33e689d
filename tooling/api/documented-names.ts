import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { publishedDirectories } from '../workspace/packages.mjs';
import { referenceModules } from './reference-modules.mjs';

/** What a checkout's user docs show of its packages. */
export interface DocumentedNames {
  hasEntry(entry: string): boolean;
  hasExport(entry: string, name: string): boolean;
}

function filesBelow(directory: string, pattern: RegExp): readonly string[] {
  const paths = existsSync(directory) ? readdirSync(directory, { recursive: true, encoding: 'utf8' }) : [];
  return paths.filter((path) => pattern.test(path)).map((path) => join(directory, path));
}

const wordsIn = (code: readonly string[]): ReadonlySet<string> =>
  new Set(code.join('\n').match(/@lic\/[\w/-]+|[\w$]+(?:[/-][\w$]+)*/g));

const codeOfPage = (page: string): readonly string[] =>
  readFileSync(page, 'utf8').match(/(`+)(?!`).*?(?<!`)\1(?!`)/gs) ?? [];

/** The names and import paths in the code of the manual and of the packages' READMEs. Prose would name `limit` too. */
export function wordsOfPages(tree: string): ReadonlySet<string> {
  const readmes = publishedDirectories(tree).map((directory) => join(directory, 'README.md'));
  return wordsIn([...filesBelow(join(tree, 'docs'), /\.md$/), ...readmes.filter(existsSync)].flatMap(codeOfPage));
}

/** The names in the code of the examples' pages, and those that their programs import from the packages. */
function wordsOfExamples(tree: string): ReadonlySet<string> {
  const examples = join(tree, 'examples');
  const imports = filesBelow(examples, /\.(ts|mjs|js)$/).flatMap(
    (path) => readFileSync(path, 'utf8').match(/\{[^{}]*\} from '@lic\/[\w/-]+'/g) ?? [],
  );
  return wordsIn([...filesBelow(examples, /\.md$/).flatMap(codeOfPage), ...imports]);
}

/** The user docs are the manual, the packages' READMEs, the examples, and the API reference, which shows whole modules. */
export function documentedNames(tree: string): DocumentedNames {
  const words = new Set([...wordsOfPages(tree), ...wordsOfExamples(tree)]);
  return {
    hasEntry: (entry) => entry in referenceModules || words.has(entry),
    hasExport: (entry, name) => entry in referenceModules || words.has(name),
  };
}
