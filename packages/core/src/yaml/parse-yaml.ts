import {
  doubtAboutNumber,
  errorMessage,
  isLicError,
  LicError,
  lineAt,
  readNumber,
  withLineFeeds,
} from '@lic/interfaces';
import { type Document, parseDocument, visit } from 'yaml';
import { commaInNumber } from './comma-in-number.ts';

/** Normalizes hand-edited YAML: converts all line ends to line feeds, and no-break spaces to spaces. */
export function plainYaml(text: string): string {
  return withLineFeeds(text).replaceAll(/[\u00a0\u202f]/g, ' ');
}

/**
 * Parses YAML that a person wrote, and so JSON.
 *
 * @throws `YAML_INVALID`, also if aliases or nesting would exhaust the memory; `NUMBER_AMBIGUOUS` for a number such as
 * `5.000`.
 */
export function parseYaml(written: string): unknown {
  const text = plainYaml(written);
  try {
    const document = parseDocument(text, { logLevel: 'error', merge: true });
    // Numbers come first, since `{ count: 1,000,000 }` also has a duplicate key.
    checkNumbers(document, text);
    if (document.errors[0] !== undefined) throw document.errors[0];
    return document.toJS();
  } catch (cause) {
    if (isLicError(cause)) throw cause;
    // Deep nesting exhausts the stack, and too many aliases are a ReferenceError.
    const why = cause instanceof RangeError ? 'it is nested too deeply' : errorMessage(cause).trimEnd();
    throw new LicError('YAML_INVALID', why, { cause });
  }
}

/** Words an error of {@link parseYaml} to follow the name of a file. */
export function yamlProblem(error: unknown): string {
  return `${isLicError(error, 'NUMBER_AMBIGUOUS') ? 'has an ambiguous number' : 'is not YAML'}: ${errorMessage(error)}`;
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
