import type { YAMLError } from 'yaml';

/** The characters that are quoted on each side of an error. A line can have megabytes, and thousands of errors. */
const quotedCharsMax = 40;

const replacedMessages: Partial<Record<YAMLError['code'], string>> = {
  MULTIPLE_DOCS: 'A second document begins here. Remove the "---"',
};

const advice: Partial<Record<YAMLError['code'], string>> = {
  BAD_DQ_ESCAPE: ' Put a name with a backslash in single quotes.',
};

/** A syntax error as complete sentences. The parser must have run without `prettyErrors`. */
export function yamlErrorText({ code, message }: Pick<YAMLError, 'code' | 'message'>): string {
  const [first = ''] = (replacedMessages[code] ?? message).split('\n');
  return `${first.replace(/\.$/, '')}.${advice[code] ?? ''}`;
}

/** A sentence that quotes the line around an offset. `column` counts from 1. */
export function yamlPlaceText(text: string, offset: number, column: number): string {
  const isCutBefore = column - 1 > quotedCharsMax;
  const before = text
    .slice(Math.max(0, offset - quotedCharsMax), offset)
    .split('\n')
    .at(-1);
  const [after = ''] = text.slice(offset, offset + quotedCharsMax + 1).split('\n');
  const isCutAfter = after.length > quotedCharsMax;
  const head = isCutBefore ? `…${before}` : before;
  const tail = isCutAfter ? `${after.slice(0, quotedCharsMax)}…` : after;
  const quoted = `${head}${tail}`.trimEnd();
  if (quoted !== '') return `See column ${column} of "${quoted}".`;
  return offset >= text.length ? 'The file ends there.' : 'Check the lines above it.';
}
