import { inWords, withoutSchemaKey } from '@lic/core/internal';
import { yamlProblem } from '@lic/core/internal/yaml';
import { looksLikeSecret } from '@lic/runtime/internal/files';
import * as z from 'zod';
import { parseYaml, withoutUrlSecrets } from '../files/parse-yaml.ts';
import { usageError } from '../system/usage-error.ts';

type Issue = z.core.$ZodIssue;
type Path = readonly PropertyKey[];

/** Validates the YAML or JSON of the file at `path`. Throws `CONFIG_INVALID` with a line for each problem. */
export function parseConfig<Config>(schema: z.ZodType<Config>, text: string, path: string): Config {
  let value: unknown;
  try {
    value = withoutSchemaKey(parseYaml(text));
  } catch (error) {
    throw usageError(`${path} ${yamlProblem(error)}`, 'CONFIG_INVALID');
  }
  const result = schema.safeParse(value, { ...inWords, reportInput: true });
  if (result.success) return result.data;
  const lines = issueLines(result.error, schema, value).map((line) => `  ${line}`);
  throw usageError(`${path} can't be used:\n${lines.join('\n')}`, 'CONFIG_INVALID');
}

/** One line for each problem of `value`: the key, its value, and what `schema` expects. */
function issueLines(error: z.ZodError, schema: z.ZodType, value: unknown): readonly string[] {
  return error.issues.flatMap(innermost).flatMap((issue) => describe(issue, schema, value));
}

/**
 * If an object was given for a union, returns the issues of the union's last alternative. The other alternatives are
 * keywords, which the user did not mean.
 */
function innermost(issue: Issue): readonly Issue[] {
  const meant = issue.code === 'invalid_union' && typeof issue.input === 'object' ? issue.errors.at(-1) : undefined;
  return meant?.map((inner) => ({ ...inner, path: [...issue.path, ...inner.path] })) ?? [issue];
}

function describe(issue: Issue, schema: z.ZodType, root: unknown): readonly string[] {
  if (issue.code === 'unrecognized_keys') {
    const known = Object.keys(keysOf(schemaAt(schema, issue.path))).join(', ');
    return issue.keys.map((key) => {
      const path = [...issue.path, key];
      const value = valueAt(root, path);
      const isSecret =
        path[0] === 'alerts' || path[0] === 'directory' || misplacedSecret.test(JSON.stringify([key, value]));
      const got = isSecret || hasSecret(pathText(path), value) ? '' : `, got ${excerpt(value)}`;
      return `${withoutUrlSecrets(pathText(path))}: unknown key${got}; expected one of ${known}`;
    });
  }
  const value = valueAt(root, issue.path);
  const help = firstSentence(schemaAt(schema, issue.path)?.description);
  const key = pathText(issue.path);
  const got =
    secretKeys.test(key) || hasSecret(key, value) ? 'got a value that may be secret' : `got ${excerpt(value)}`;
  return [`${key}: ${value === undefined ? 'missing' : got}; ${issue.message}${help}`];
}

/** These lines reach the log, so they never quote a value that may contain a webhook's URL, a key or a password. */
const secretKeys =
  /^directory(?:\.url.*)?$|^alerts(?:\.email(?:\.server)?|\.webhooks(?:\[\d+\](?:\.url|\.urlFile|\.routingKeyFile)?)?)?$/;
const misplacedSecret = /https?:|webhook|routing|password/i;
/** The keys that take a secret, or its file, in whose place a user may have written the secret. */
const secretNames = /(?:password|secret|token|routingKey)\w*$|(?:tls\.|private)key\w*$|^identity$/i;

/** Whether a key, or any key inside its value, may have a secret. */
function hasSecret(key: string, value: unknown): boolean {
  if (secretNames.test(key)) return true;
  if (typeof value === 'string') return looksLikeSecret(value);
  return Object.entries(value ?? {}).some(([name, inner]) => hasSecret(`${key}.${name}`, inner));
}

const valueAt = (value: unknown, path: Path): unknown =>
  path.reduce<unknown>((outer, key) => (outer as Record<PropertyKey, unknown> | null | undefined)?.[key], value);

const excerptCharsMax = 100;

function excerpt(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length > excerptCharsMax ? `${text.slice(0, excerptCharsMax)}…` : text;
}

function pathText(path: Path): string {
  if (path.length === 0) return 'the file';
  return path
    .map((key, index) => (typeof key === 'number' ? `[${key}]` : `${index === 0 ? '' : '.'}${String(key)}`))
    .join('');
}

/** The first sentence of a key's description, in parentheses and without Markdown links. */
function firstSentence(description: string | undefined): string {
  const [sentence] = /^.*?(?=[.:](?: |$))/.exec(description ?? '') ?? [];
  return sentence === undefined ? '' : ` (${sentence.replaceAll(/\[(.*?)\]\(.*?\)/g, '$1')})`;
}

/** The schema of the key or list member at `path`. */
function schemaAt(schema: z.ZodType, path: Path): z.ZodType | undefined {
  return path.reduce<z.ZodType | undefined>((outer, key) => {
    const bare = bareSchema(outer);
    if (bare instanceof z.ZodRecord) return bare.valueType as z.ZodType;
    return bare instanceof z.ZodArray ? (bare.element as z.ZodType) : keysOf(bare)[String(key)];
  }, schema);
}

/** The keys of an object schema. Any other schema has none. */
export function keysOf(schema: z.ZodType | undefined): Readonly<Record<string, z.ZodType>> {
  const bare = bareSchema(schema);
  return bare instanceof z.ZodObject ? bare.shape : {};
}

/** The schema without defaults and transforms. For a union, its last alternative. */
export function bareSchema(schema: z.ZodType | undefined): z.ZodType | undefined {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault)
    return bareSchema(schema.unwrap() as z.ZodType);
  if (schema instanceof z.ZodPipe) return bareSchema(schema.in as z.ZodType);
  return schema instanceof z.ZodUnion ? bareSchema(schema.options.at(-1) as z.ZodType) : schema;
}
