/** A command in a page's example, without the leading `lic`, and its expected output. */
export type ConsoleStep = readonly [command: string, ...lines: readonly string[]];

/** The commands in all code blocks of a page that begin with ```` ```console NAME ````. */
export function consoleSteps(page: string, name: string): readonly ConsoleStep[] {
  return [...page.matchAll(new RegExp(`\`\`\`console ${name}\n(.*?)\`\`\``, 'gs'))]
    .flatMap(([, block = '']) =>
      block
        .trim()
        .split(/^\$ lic /m)
        .filter((step) => step !== ''),
    )
    .map((step) => step.trim().split('\n') as [string, ...string[]]);
}

/** A regular expression for a line of expected output, in which `…` matches any text. */
export function patternOf(line: string): RegExp {
  const parts = line.split('…').map((part) => part.replace(/[.*+?^${}()|[\]\\]/g, '\\$&').replace(/ +/g, ' +'));
  return new RegExp(`^${parts.join('.*')}$`);
}

/** A regular expression for output that has the lines of an excerpt in their order, with any others among them. */
export function excerptPattern(excerpt: string): RegExp {
  const lines = excerpt.trimEnd().split('\n');
  return new RegExp(lines.map((line) => patternOf(line).source).join('\\n(?:.*\\n)*?'), 'm');
}
