// Replaces zod's messages, which quote regular expressions or say only that an input is invalid. Licenses have their own
// wording in `license/checks/issues.ts`, whose `{ problem, expected, got }` is released.
import type * as z from 'zod';
import { formatPath } from '../json/json-path.ts';
import { show } from '../license/checks/issues.ts';

type RawIssue = z.core.$ZodRawIssue;
type Check = z.core.$ZodChecks['_zod']['def'] | z.core.$ZodCustomDef;

const unknownKeysShownMax = 3;
const problemsShownMax = 10;

/**
 * Options for zod's `safeParse`, with which each message says what is expected. No message quotes a value, since it may
 * be secret. A schema's own message stays; a pattern or refinement needs one, or a description that can follow "expected".
 */
export const inWords: z.core.ParseContext<z.core.$ZodIssue> = {
  error(issue) {
    if (issue.code !== 'unrecognized_keys') return `expected ${expectedBy(issue)}`;
    const keys = issue.keys.slice(0, unknownKeysShownMax).map(show).join(', ');
    return `unknown key ${keys}; expected one of ${fieldsOf(issue.schema)}`;
  },
};

/** A line for each of the first ten problems, with its field. Lines quote values only after a parse with `reportInput`. */
export function schemaProblems({ issues }: z.ZodError): readonly string[] {
  const lines = issues.slice(0, problemsShownMax).map((issue) => {
    const path = formatPath(issue.path.map((step) => (typeof step === 'number' ? step : String(step))));
    const got = 'input' in issue && issue.code !== 'unrecognized_keys' ? `, got ${show(faultyValue(issue))}` : '';
    return `${path === '' ? '' : `${path}: `}${issue.message}${got}`;
  });
  // A text that is too long often fails its pattern as well.
  return [...new Set(lines)];
}

/** The value that an issue's path leads to. For a wrong discriminator, zod reports the whole object as the input. */
function faultyValue(issue: z.core.$ZodIssue): unknown {
  if (issue.code !== 'invalid_union' || issue.discriminator === undefined) return issue.input;
  return (issue.input as Readonly<Record<string, unknown>>)[issue.discriminator];
}

/** Like zod's `parse`, but the message of the error has the {@link schemaProblems}. */
export function parseBySchema<Schema extends z.ZodType>(schema: Schema, value: unknown): z.output<Schema> {
  const result = schema.safeParse(value, inWords);
  if (result.success) return result.data;
  throw new Error(`The data is malformed: ${schemaProblems(result.error).join('; ')}.`);
}

function expectedBy(issue: RawIssue): string {
  if (issue.code === 'invalid_value') return oneOf(issue.values);
  if (issue.code === 'invalid_key') return `as a name ${expectedIn(issue.issues[0]?.message)}`;
  if (issue.code === 'invalid_union') {
    const options: unknown = issue['options'];
    return Array.isArray(options) ? oneOf(options) : alternatives(issue.errors, issue.schema);
  }
  const checks = checksOf(issue.schema);
  const type = issue.schema?._zod.def.type;
  if (type === 'string') return `${textOf(issue, checks)}${typeof issue.input === 'number' ? ' (in quotes)' : ''}`;
  if (type === 'number') return numberOf(checks);
  if (type === 'array') return `a list${lengthOf(checks, 'item')}`;
  if (type === 'boolean') return 'true or false';
  return type === 'object' || type === 'record' || type === 'union' ? 'an object' : 'a value';
}

/** What each alternative of a union expects. Objects are told apart by their keys. */
function alternatives(failures: readonly (readonly z.core.$ZodIssue[])[], union: RawIssue['schema']): string {
  const { options } = (union as z.core.$ZodUnion)._zod.def;
  const texts = failures.map(([first], at) => {
    const fields = fieldsOf(options[at]);
    if (fields !== '') return `an object with ${fields}`;
    return `${first?.path.length === 0 ? '' : 'a list, each item '}${expectedIn(first?.message)}`;
  });
  return [...new Set(texts)].join(', or ');
}

const formats: Readonly<Record<string, string>> = {
  date: 'a date such as 2026-12-31',
  datetime: 'an instant in UTC such as 2026-12-31T12:00:00.000Z',
  url: 'a URL such as https://example.com/',
  base64url: 'text in base64url',
};

function textOf(issue: RawIssue, checks: readonly Check[]): string {
  const plain = `text${lengthOf(checks, 'character')}`;
  const form = checks.find(({ check }) => check === 'string_format' || check === 'custom');
  if (form === undefined) return plain;
  const own = (form.error as z.core.$ZodErrorMap | undefined)?.(issue);
  const named = typeof own === 'string' ? expectedIn(own) : formats['format' in form ? form.format : ''];
  if (named !== undefined) return issue.code === 'too_big' ? plain : named;
  return (issue.schema as z.ZodType).description ?? 'text in another form';
}

function numberOf(checks: readonly Check[]): string {
  const bounds = checks.flatMap((one) => {
    if (one.check === 'greater_than') return `${one.inclusive ? 'at least' : 'more than'} ${Number(one.value)}`;
    return one.check === 'less_than' ? `${one.inclusive ? 'at most' : 'less than'} ${Number(one.value)}` : [];
  });
  const noun = checks.some(({ check }) => check === 'number_format') ? 'a whole number' : 'a number';
  return bounds.length === 0 ? noun : `${noun} of ${bounds.join(' and ')}`;
}

function lengthOf(checks: readonly Check[], unit: string): string {
  const least = checks.findLast((one) => one.check === 'min_length')?.minimum;
  const most = checks.findLast((one) => one.check === 'max_length')?.maximum;
  const last = most ?? least;
  if (last === undefined) return '';
  const start = most === undefined ? 'at least' : least === undefined ? 'at most' : `${least} to`;
  return ` of ${start} ${last} ${unit}${last === 1 ? '' : 's'}`;
}

/** The checks of a schema. They include the schema itself, since a format such as `z.int()` is its own first check. */
function checksOf(schema: RawIssue['schema']): readonly Check[] {
  return schema === undefined ? [] : [schema, ...(schema._zod.def.checks ?? [])].map(({ _zod }) => _zod.def as Check);
}

function fieldsOf(schema: RawIssue['schema']): string {
  return Object.keys((schema as Partial<z.ZodObject> | undefined)?.shape ?? {}).join(', ');
}

function oneOf(values: readonly unknown[]): string {
  return `${values.length === 1 ? '' : 'one of '}${values.map(show).join(', ')}`;
}

function expectedIn(message = ''): string {
  return message.replace(/^expected /, '');
}
