// MSVC does not run on Linux. These checks keep what it refuses out of the files that it compiles.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cSources, missingForC } from '@lic/support/c-build';
import { outputOf } from '@lic/support/shell';
import { expect, it } from 'vitest';

const files = ['include', 'src', 'examples', 'tests']
  .flatMap((top) => readdirSync(join(cSources, top), { recursive: true }).map((name) => join(top, String(name))))
  .filter((path) => /\.(c|h|hpp)$/.test(path) && !/posix\.c$|^tests\/(host|fuzz|scenarios)\//.test(path));

const refused = [
  /\b(__attribute__|__builtin_\w+|__atomic_\w+|__sync_\w+|__asm__|__typeof__|__thread|__int128)\b/,
  /\b(_Atomic|_Complex|max_align_t|aligned_alloc|ssize_t|pid_t|pthread_\w+)\b/,
  /#include <(stdatomic|threads|unistd|pthread|strings|dirent|netdb|poll|sys\/\w+)\.h>|#pragma (weak|GCC)/,
  // windows.h has macros of these names.
  /::(min|max)\(/,
];

/** Whether MSVC takes the branch that this directive opens. Undefined if that depends on the build. */
function isTaken(directive: string): boolean | undefined {
  if (/(ifdef |if defined\()_WIN32\)?$/.test(directive)) return true;
  return /ifndef _WIN32|(ifdef |if defined\()__(GNUC|ELF|APPLE|linux)__/.test(directive) ? false : undefined;
}

function refusedLines(text: string): readonly string[] {
  const blocks: (boolean | undefined)[][] = [];
  return text.split('\n').filter((line) => {
    if (line.startsWith('#if')) blocks.push([]);
    if (/^#(if|elif|else)/.test(line)) blocks.at(-1)?.push(isTaken(line));
    if (line.startsWith('#endif')) blocks.pop();
    const isSkipped = blocks.some((branches) => branches.at(-1) === false || branches.slice(0, -1).includes(true));
    return !isSkipped && !/^\s*(\/[/*]|\* )/.test(line) && refused.some((pattern) => pattern.test(line));
  });
}

it('the check sees only the branches that MSVC compiles', () => {
  const text =
    '#ifdef _WIN32\nssize_t a;\n#else\nssize_t b;\n#endif\n#ifdef __GNUC__\npid_t c;\n#else\npid_t d;\n#endif';
  expect(refusedLines(text)).toEqual(['ssize_t a;', 'pid_t d;']);
});

it("the C client's sources have no names of gcc or POSIX that MSVC lacks", () => {
  const found = files.flatMap((path) =>
    refusedLines(readFileSync(join(cSources, path), 'utf8')).map((line) => `${path}: ${line}`),
  );
  expect(found).toEqual([]);
});

it("the C client's portable sources are ISO C11 without variable-length arrays", { timeout: 300_000 }, async ({
  skip,
}) => {
  skip(missingForC('clang', 'curl-config') !== '', missingForC('clang', 'curl-config'));
  const portable = files.filter(
    (path) => /(?<!windows)\.c$/.test(path) && !readFileSync(join(cSources, path), 'utf8').includes('_WIN32'),
  );
  // Without a feature macro, the standard headers declare nothing of POSIX.
  const flags = ['-std=c11', '-pedantic', '-Wvla', '-Werror', '-fsyntax-only', '-Iinclude', '-Isrc', '-Itests'];
  expect(await outputOf(['clang', ...flags, ...portable], cSources)).toBe('');
});
