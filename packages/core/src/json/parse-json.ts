import { LicError } from '@lic/interfaces';
import { readNumber } from '@lic/runtime/internal/input';
import { withLineFeeds } from '@lic/runtime/internal/text';
import { formatPath } from './json-path.ts';

/** Limits for the size of a document. */
export interface JsonLimits {
  /** The maximum size of the text in UTF-8. */
  readonly textBytesMax: number;
  /** The maximum nesting depth of objects and arrays. Values above 512 count as 512. */
  readonly depthMax: number;
}

interface JsonOptions extends JsonLimits {
  /** Refuses a number such as `5.000`, whose point a person may mean as a thousands separator. */
  readonly isHandWritten?: boolean;
}

/** The details of a `JSON_INVALID` error. Lines and columns are counted from 1. */
export interface JsonProblem {
  readonly line: number;
  readonly column: number;
  /** The path of the invalid value, such as `features[0].count`; empty for the whole document. */
  readonly path: string;
  readonly expected: string;
  readonly got: string;
}

/** Upper bound for `JsonLimits.depthMax`. The parser is recursive, so this bounds its use of the stack. */
const parserDepthMax = 512;

// White space between tokens, never within a string. Besides the four characters of RFC 8259 it includes those that
// mail programs insert: no-break spaces, other typographic spaces, the zero width space, and the byte order mark.
const whiteSpace = /[ \t\r\n\u00a0\u2000-\u200b\u202f\u3000\ufeff]*/y;
const numberToken = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const word = /[A-Za-z]+/y;
const escapes: Record<string, string> = {
  '"': '"',
  '\\': '\\',
  '/': '/',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
};
const words = new Map<string, unknown>([
  ['true', true],
  ['false', false],
  ['null', null],
]);

class Parser {
  readonly #text: string;
  readonly #depthMax: number;
  readonly #isHandWritten: boolean;
  readonly #path: (string | number)[] = [];
  #offset = 0;

  constructor(text: string, { depthMax, isHandWritten = false }: JsonOptions) {
    this.#isHandWritten = isHandWritten;
    this.#text = text;
    this.#depthMax = Math.min(depthMax, parserDepthMax);
  }

  document(): unknown {
    const value = this.#value();
    this.#skipWhiteSpace();
    if (this.#offset < this.#text.length) this.#fail('the end of the text');
    return value;
  }

  #value(): unknown {
    this.#skipWhiteSpace();
    const character = this.#text[this.#offset];
    if (character === '{' || character === '[') {
      if (this.#path.length >= this.#depthMax) this.#fail(`at most ${this.#depthMax} levels of nesting`);
      this.#offset += 1;
      return character === '{' ? this.#object() : this.#array();
    }
    if (character === '"') return this.#string();
    const start = this.#offset;
    const number = this.#match(numberToken);
    if (number !== '') return this.#number(number, start);
    const literal = this.#match(word);
    if (words.has(literal)) return words.get(literal);
    this.#offset = start;
    return this.#fail('a value');
  }

  #object(): Record<string, unknown> {
    const object: Record<string, unknown> = {};
    const keys: string[] = [];
    const offsets: number[] = [];
    if (this.#accept('}')) return object;
    do {
      this.#skipWhiteSpace();
      const start = this.#offset;
      if (this.#text[start] !== '"') this.#fail('a key in double quotes');
      const key = this.#string();
      this.#path.push(key);
      if (Object.hasOwn(object, key)) {
        const before = offsets[keys.indexOf(key)] ?? 0;
        this.#fail(`each key once (it first appears at ${this.#place(before)})`, start);
      }
      // Assigning to this key would set the prototype of the object instead of a property.
      if (key === '__proto__') this.#fail('a different key name', start);
      keys.push(key);
      offsets.push(start);
      if (!this.#accept(':')) this.#fail('":" after the key');
      object[key] = this.#value();
      this.#path.pop();
    } while (this.#accept(','));
    if (!this.#accept('}')) this.#fail('"," or "}"');
    return object;
  }

  #array(): unknown[] {
    const array: unknown[] = [];
    if (this.#accept(']')) return array;
    do {
      this.#path.push(array.length);
      array.push(this.#value());
      this.#path.pop();
    } while (this.#accept(','));
    if (!this.#accept(']')) this.#fail('"," or "]"');
    return array;
  }

  #string(): string {
    const start = this.#offset;
    this.#offset += 1;
    let value = this.#plainText();
    for (let character = this.#text[this.#offset]; character !== '"'; character = this.#text[this.#offset]) {
      if (character === '\\') value += this.#escape();
      else if (character === undefined) this.#fail('a closing double quote');
      else if (character === '\n' || character === '\r') {
        this.#fail('a closing double quote; if an email client wrapped the line, join it to the next');
      } else this.#fail('no control character within a string');
      value += this.#plainText();
    }
    this.#offset += 1;
    if (/\p{Surrogate}/u.test(value)) this.#fail('no lone surrogate', start);
    return value;
  }

  /** Reads the characters up to the next quote, backslash or control character. */
  #plainText(): string {
    const start = this.#offset;
    for (;;) {
      const code = this.#text.charCodeAt(this.#offset);
      // Not `code < 0x20`, because `code` is NaN at the end of the text.
      if (!(code >= 0x20) || code === 0x22 || code === 0x5c) return this.#text.slice(start, this.#offset);
      this.#offset += 1;
    }
  }

  #escape(): string {
    const start = this.#offset;
    const kind = this.#text[start + 1] ?? '';
    if (kind === 'u') {
      const digits = this.#text.slice(start + 2, start + 6);
      if (!/^[0-9a-fA-F]{4}$/.test(digits)) this.#fail('four hexadecimal digits after "\\u"');
      this.#offset += 6;
      return String.fromCharCode(Number.parseInt(digits, 16));
    }
    this.#offset += 2;
    return escapes[kind] ?? this.#fail('one of " \\ / b f n r t u after "\\"', start);
  }

  #number(token: string, start: number): number {
    const value = this.#isHandWritten ? readNumber(token) : Number(token);
    if (/[\w.+-]/.test(this.#text[this.#offset] ?? '')) this.#fail('a valid JSON number', start);
    if (Number.isNaN(value)) this.#fail('a number without a thousands separator', start);
    if (!Number.isFinite(value)) this.#fail('a number below 1.8e308', start);
    // Outside this range, different numbers in the text could become the same value.
    if (Number.isInteger(value) && !Number.isSafeInteger(value)) {
      this.#fail(`a whole number between ±${Number.MAX_SAFE_INTEGER}`, start);
    }
    return value;
  }

  /** Consumes `character` if it is the next one after white space. Returns whether it was. */
  #accept(character: string): boolean {
    this.#skipWhiteSpace();
    if (this.#text[this.#offset] !== character) return false;
    this.#offset += 1;
    return true;
  }

  #skipWhiteSpace(): void {
    for (;;) {
      const code = this.#text.charCodeAt(this.#offset);
      if (code !== 0x20 && code !== 0x0a) {
        // Usually a token follows, and the slow regular expression is not needed.
        if (!(code > 0x20 && code < 0x80)) this.#match(whiteSpace);
        return;
      }
      this.#offset += 1;
    }
  }

  #match(pattern: RegExp): string {
    pattern.lastIndex = this.#offset;
    const token = pattern.exec(this.#text)?.[0] ?? '';
    this.#offset += token.length;
    return token;
  }

  #fail(expected: string, offset = this.#offset): never {
    const path = formatPath(this.#path);
    const { line, column } = this.#position(offset);
    const where = `Not valid JSON at line ${line}, column ${column}${path === '' ? '' : ` (${path})`}`;
    throw jsonInvalid(where, { line, column, path, expected, got: this.#excerpt(offset) });
  }

  #excerpt(offset: number): string {
    const rest = this.#text.slice(offset, offset + 40);
    if (rest === '') return 'the end of the text';
    const [token] = /^(?:"[^"\p{Cc}]{0,30}"?|[\w.+-]{1,30})/u.exec(rest) ?? [];
    return token ?? JSON.stringify(String.fromCodePoint(rest.codePointAt(0) ?? 0));
  }

  #place(offset: number): string {
    const { line, column } = this.#position(offset);
    return `line ${line}, column ${column}`;
  }

  #position(offset: number): { readonly line: number; readonly column: number } {
    const lines = withLineFeeds(this.#text.slice(0, offset)).split('\n');
    return { line: lines.length, column: [...(lines.at(-1) ?? '')].length + 1 };
  }
}

const jsonInvalid = (what: string, problem: JsonProblem, cause?: unknown): LicError => {
  const message = `${what}: expected ${problem.expected}, got ${problem.got}.`;
  return new LicError('JSON_INVALID', message, { cause, details: { ...problem } });
};

/** Checks the size of the text, and decodes bytes, which must be UTF-8. */
const decodeText = (text: string | Uint8Array, { textBytesMax }: JsonLimits): string => {
  const refuse = (what: string, expected: string, got: string, cause?: unknown): never => {
    throw jsonInvalid(what, { line: 1, column: 1, path: '', expected, got }, cause);
  };
  // UTF-8 needs at least one byte for each UTF-16 code unit, so a string with too many of them need not be encoded.
  const isLong = text.length > textBytesMax;
  const byteLength = typeof text === 'string' && !isLong ? new TextEncoder().encode(text).length : text.length;
  if (byteLength > textBytesMax) {
    const got = typeof text === 'string' && isLong ? `${byteLength} or more` : `${byteLength}`;
    refuse('The text is too large', `at most ${textBytesMax} bytes`, got);
  }
  if (typeof text === 'string') return text;
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(text);
  } catch (cause) {
    return refuse('The text is not UTF-8', 'valid UTF-8', 'other bytes', cause);
  }
};

/**
 * Parses JSON strictly (RFC 8259). It also refuses what parsers interpret differently (RFC 7493): duplicate keys, whole
 * numbers beyond ±(2^53 - 1), lone surrogates. The key `__proto__` and text after the document are refused, too.
 * Between tokens it accepts the additional white space that mail programs insert.
 *
 * @throws `JSON_INVALID`; details: `line` and `column` from 1, `path`, `expected`, `got`.
 */
export const parseJson = (text: string | Uint8Array, options: JsonOptions): unknown =>
  new Parser(decodeText(text, options), options).document();
