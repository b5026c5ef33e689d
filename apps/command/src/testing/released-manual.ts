import { execFileSync } from '@lic/support/children';
import { inRepository } from '@lic/support/repository';

/** A code block, or the code in a sentence or a table. */
export interface Code {
  readonly page: string;
  readonly text: string;
}

/** A code block, with the words after its opening fence. */
export interface Block extends Code {
  readonly language: string;
  readonly name: string;
}

/** All code in the user docs of a release. */
export interface Manual {
  readonly blocks: readonly Block[];
  readonly spans: readonly Code[];
}

const userPage = /^(README\.md|docs\/(?!internals).+\.md|(apps|clients|examples|packages|packaging)\/.*README\.md)$/;

/** Pages for contributors, and those that quote earlier releases. */
const otherPage = /\/(src|simulator|model)\/|\/(upgrading|versions)\.md$/;

const blockPattern = /^( *)```(\w*) ?(.*)\n([\s\S]*?)^ *```/gm;

function git(...args: string[]): string {
  return execFileSync('git', args, { cwd: inRepository('.'), encoding: 'utf8', maxBuffer: 100_000_000 });
}

/** Reads the user docs of a commit from the git history. */
export function manualAt(commit: string): Manual {
  const pages = git('ls-tree', '-r', '--name-only', commit)
    .split('\n')
    .filter((path) => userPage.test(path) && !otherPage.test(path))
    .map((page) => ({ page, markdown: git('show', `${commit}:${page}`) }));
  return {
    blocks: pages.flatMap(({ page, markdown }) =>
      [...markdown.matchAll(blockPattern)].map(([, indent, language = '', name = '', text = '']) => ({
        page,
        language,
        name,
        text: text.replaceAll(new RegExp(`^${indent}`, 'gm'), ''),
      })),
    ),
    spans: pages.flatMap(({ page, markdown }) =>
      [...markdown.replaceAll(blockPattern, '').matchAll(/`([^`\n]+)`/g)].map(([, text = '']) => ({ page, text })),
    ),
  };
}

/** The matches of a pattern in the sources of the product, at a commit or else in the working tree. */
export function wordsOfSources(pattern: RegExp, ...commit: [] | [string]): ReadonlySet<string> {
  const excluded = ['*.md', '*.test.ts', '*/testing/*', '*/tests/*', '*/test/*'].map((glob) => `:!${glob}`);
  const paths = ['apps', 'clients', 'packages', 'packaging', 'monitoring', ...excluded];
  return new Set(git('grep', '-Ioh', '--no-line-number', '-E', pattern.source, ...commit, '--', ...paths).split('\n'));
}

/** What a block gives to a shell. In a transcript, these are the lines with a prompt. */
export function scriptIn({ language, text }: Block): string {
  const joined = text.replaceAll('\\\n', ' ');
  if (['sh', 'bash', 'bat'].includes(language)) return joined;
  return joined.match(/(?<=^\$ |^ExecStart=).*/gm)?.join('\n') ?? '';
}

/** What stands before the name of a program: an operator, a variable, or another program that starts it. */
const launcher = String.raw`^|&&|\$\(|\)|(?:^|\s)(?:npx|nohup|sudo|--|--rm|-u lic|exec [\w-]+|\$USER|\w+=\S+)`;

const word = String.raw`(?:"[^"]*"|'[^']*'|\\?\$\([^)]*\)|\\.|[^\s"'\\#;&|<>)])+`;

const commandPattern = new RegExp(String.raw`(?:${launcher})\s*(?:\./|/usr/bin/)?(?<![\w-])lic((?: +${word})+)`, 'gm');

/** The arguments of each `lic` command in a script, without their quotes. */
export function commandsIn(script: string): readonly (readonly string[])[] {
  return [...script.matchAll(commandPattern)]
    .map(([, args = '']) => args.match(new RegExp(word, 'g')) ?? [])
    .map((args) => args.map((arg) => arg.replaceAll(/["']/g, '')));
}
