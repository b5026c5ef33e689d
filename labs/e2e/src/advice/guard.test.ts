import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { noticeCodes } from '@lic/protocol/internal';
import { expect, it } from 'vitest';

const root = join(import.meta.dirname, '../../../..');

/** The code from which a text can reach a notice, or the output of `lic status`. */
const sourceDirectories = [
  ...['consensus', 'consensus-etcd', 'shared/replication', 'protocol', 'server-app'].map(
    (name) => `packages/${name}/src`,
  ),
  'apps/server/src/daemon',
  'apps/server/src/cli/status',
];
/** Files that name commands only in answers and refusals, which `lic status` does not print, unless they make a notice. */
const answers =
  /\/admin\/|-verbs\.ts$|\/api\/|\/(find-requests|timeline-change|usage-process|site-status|shared-log-rules|unfinished-move)\.ts$/;

/** The words of a command that are neither placeholders nor filled in. */
const fixedWords = (command: string): string[] =>
  command
    .replaceAll(/\$\{.*?\}/g, '')
    .split(' ')
    .filter((word) => /^[a-z-]+$/.test(word));

/** The commands in a text, or in the strings of a source. The reader is looking at `lic status` already. */
function commandsIn(text: string): string[] {
  const found = text.matchAll(/`(lic [^`\\]+)|\b(?:[Rr]un|(?<!generated )by) (lic [a-z]+)/g);
  return [...found].map(([, marked, bare = '']) => marked ?? bare).filter((command) => command !== 'lic status');
}

/** Each call of `follow` in this directory and in the tests of `lic setup`: its notice, and the keys of its steps. */
const followed = [...readdirSync(import.meta.dirname), '../setup/setup.ci.test.ts', '../setup/lost-machines.ci.test.ts']
  .filter((name) => name.endsWith('.test.ts') && name !== 'guard.test.ts')
  .flatMap((name) =>
    readFileSync(join(import.meta.dirname, name), 'utf8')
      .split(/\bawait follow\(/)
      .slice(1),
  )
  .flatMap((call) => {
    const code = /'([A-Z_]+)',/.exec(call)?.[1];
    return [...call.matchAll(/'(lic [^']+)':(?! notChosen)/g)].map(([, command = '']) => ({
      code,
      words: command.split(' '),
    }));
  });

function isFollowed(command: string, codes: readonly string[]): boolean {
  return followed.some(
    ({ code = '', words }) => codes.includes(code) && fixedWords(command).every((word) => words.includes(word)),
  );
}

it('a test follows each command in the advice of each notice code', () => {
  const advised = Object.entries(noticeCodes).flatMap(([code, { advice }]) =>
    commandsIn(advice).map((command) => ({ code, command })),
  );
  expect(advised).toContainEqual({ code: 'TIME_LEAP', command: 'lic time accept' });
  expect(advised.filter(({ code, command }) => !isFollowed(command, [code]))).toEqual([]);
});

it('a test follows each command in a more exact advice, or in the trouble of a server', () => {
  const advised = sourceDirectories
    .flatMap((directory) =>
      readdirSync(join(root, directory), { recursive: true, encoding: 'utf8' }).map((name) =>
        join(root, directory, name),
      ),
    )
    .filter((path) => path.endsWith('.ts') && !/\.test\.|notice-codes/.test(path))
    .flatMap((path) => {
      const file = relative(root, path).replaceAll('\\', '/');
      const source = readFileSync(path, 'utf8').replaceAll(/\/\*[\s\S]*?\*\/|^\s*\/\/.*$/gm, '');
      const made = [...source.matchAll(/\bnotice\(\s*'([A-Z_]+)'/g)].map(([, code = '']) => code);
      if (made.length === 0 && answers.test(file)) return [];
      const codes = made.length > 0 ? made : Object.keys(noticeCodes);
      return commandsIn(source).map((command) => ({ file, command, codes }));
    });
  expect(advised.map(({ command }) => command)).toContain('lic form');
  const unfollowed = advised.filter(({ command, codes }) => !isFollowed(command, codes));
  expect(unfollowed.map(({ file, command }) => `${file}: ${command}`).join('\n')).toBe('');
});
