import { errorMessage, isLicError, LicError } from '@lic/interfaces';
import { doubtAboutNumber, readNumber } from '@lic/runtime/internal/input';
import { lineAt, withLineFeeds } from '@lic/runtime/internal/text';
import { type Document, LineCounter, parseDocument, visit } from 'yaml';
import { commaInNumber } from './comma-in-number.ts';
import { duplicateKeys } from './duplicate-keys.ts';
import { expandAliases } from './expand-aliases.ts';
import { yamlErrorText, yamlPlaceText } from './yaml-error-text.ts';

/** Normalizes hand-edited YAML: converts all line ends to line feeds, and no-break spaces to spaces. */
export function plainYaml(text: string): string {
  return withLineFeeds(text).replaceAll(/[\u00a0\u202f]/g, ' ');
}

/**
 * Parses YAML that a person wrote, and so JSON.
 *
 * @param options.hasSecrets Errors then don't quote their line.
 * @throws `YAML_INVALID`, also if aliases or nesting would exhaust the memory; `NUMBER_AMBIGUOUS` for a number such as
 * `5.000`.
 */
export function parseYaml(written: string, { hasSecrets = false } = {}): unknown {
  const text = plainYaml(written);
  try {
    const lineCounter = new LineCounter();
    const options = { lineCounter, logLevel: 'error', merge: true, prettyErrors: false, uniqueKeys: false } as const;
    const document = parseDocument(text, options);
    // Numbers come first, since `{ count: 1,000,000 }` also has a duplicate key.
    checkNumbers(document, text);
    const flaw = firstFlaw(document) ?? aliasFlaw(document);
    if (flaw === undefined) return document.toJS();
    const { line, col } = lineCounter.linePos(flaw.offset);
    const place = hasSecrets ? `See column ${col}.` : yamlPlaceText(text, flaw.offset, col);
    throw new LicError('YAML_INVALID', `line ${line}: ${flaw.message} ${place}`);
  } catch (cause) {
    if (isLicError(cause)) throw cause;
    // Deep nesting exhausts the stack.
    const why = cause instanceof RangeError ? 'it is nested too deeply' : errorMessage(cause).trimEnd();
    throw new LicError('YAML_INVALID', `${why}.`, { cause });
  }
}

/** Words an error of {@link parseYaml} to follow the name of a file. */
export function yamlProblem(error: unknown): string {
  return `${isLicError(error, 'NUMBER_AMBIGUOUS') ? 'has an ambiguous number' : 'is not YAML'}: ${errorMessage(error)}`;
}

/** What is wrong at an offset of the text, as a sentence. */
interface Flaw {
  readonly offset: number;
  readonly message: string;
}

/** The first syntax error or duplicate key. */
function firstFlaw({ errors: [error], contents }: Document): Flaw | undefined {
  let first = error && { offset: error.pos[0], message: yamlErrorText(error) };
  for (const { range } of duplicateKeys(contents)) {
    const offset = range?.[0] ?? 0;
    if (first === undefined || offset < first.offset) first = { offset, message: 'Map keys must be unique.' };
  }
  return first;
}

/** Expands the document's aliases, unless one has a flaw. */
function aliasFlaw({ contents }: Document): Flaw | undefined {
  const problem = expandAliases(contents);
  return problem && { offset: problem.alias.range?.[0] ?? 0, message: problem.message };
}

function checkNumbers(document: Document, text: string): void {
  visit(document, {
    Scalar(place, node) {
      const { value, source = '', range } = node;
      if (typeof value !== 'number' || place === 'key') return;
      const comma = place === 'value' ? commaInNumber(node, text) : undefined;
      const doubt = comma ?? (Number.isNaN(readNumber(source)) ? doubtAboutNumber(source) : undefined);
      if (doubt === undefined) return;
      const line = lineAt(text, range?.[0] ?? 0);
      const message = `line ${line}: ${doubt}. If it is a version or a name, put it in quotes.`;
      throw new LicError('NUMBER_AMBIGUOUS', message, { details: { line } });
    },
  });
}
