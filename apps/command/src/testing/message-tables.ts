import { readFileSync } from 'node:fs';

/** The part of JSON Schema that the messages use. */
interface Schema {
  readonly type?: string | readonly string[];
  readonly const?: string | boolean;
  readonly enum?: readonly string[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
}

type Row = readonly [name: string, schema: Schema];

/** These have a page of their own. */
const administrative = new Set(['status', 'admin', 'statusAnswer', 'adminAnswer']);

/** Values that are too long to repeat, each with a message and a field that has it. */
const namedValues = {
  Opening: ['checkout', 'opening'],
  Item: ['checkout', 'more'],
  Server: ['welcome', 'servers'],
  Grant: ['granted', 'grant'],
  Place: ['queued', 'place'],
  Denial: ['denied', 'denial'],
  Borrow: ['borrowed', 'borrow'],
  Consumption: ['consumed', 'consumption'],
  End: ['ending', 'grants'],
  State: ['welcome', 'state'],
  Reason: ['error', 'reason'],
} as const;

/** The required, optional and nullable fields of a product's messages, as tables in Markdown. */
export function messageTables(): string {
  const [client, server] = [messagesOf('client'), messagesOf('server')];
  const messages = new Map([...client, ...server]);
  const values = Object.entries(namedValues).map(([name, [message, field]]): Row => {
    const schema = messages.get(message)?.properties?.[field];
    if (schema === undefined) throw new Error(`${message} has no field ${field}`);
    return [name, schema.items ?? schema];
  });
  const names = new Map(values.map(([name, schema]) => [JSON.stringify(schema), name]));
  const table = (title: string, rows: readonly Row[]): string =>
    [`| ${title} | Required | Optional |`, '|---|---|---|', ...rows.map((row) => rowText(row, names))].join('\n');
  return [table('From the client', client), table('From the server', server), table('Value', values)].join('\n\n');
}

function messagesOf(side: 'client' | 'server'): readonly Row[] {
  const file = new URL(`../../../../packages/protocol/schema/${side}-message.json`, import.meta.url);
  const { oneOf = [] } = JSON.parse(readFileSync(file, 'utf8')) as Schema;
  return oneOf
    .map((schema): Row => [String(schema.properties?.['t']?.const), schema])
    .filter(([type]) => !administrative.has(type));
}

/** Maps the JSON of a named value's schema to its name. */
type Names = ReadonlyMap<string, string>;

function rowText([name, schema]: Row, names: Names): string {
  if (schema.enum !== undefined) return `| \`${name}\` | ${choiceText(schema.enum)} | |`;
  const fields = (isRequired: boolean): string =>
    Object.entries(schema.properties ?? {})
      .filter(([field]) => field !== 't' && (schema.required?.includes(field) ?? false) === isRequired)
      .map(([field, value]) => `\`${field}\` ${typeText(value, names)}`)
      .join(', ');
  return `| \`${name}\` | ${fields(true)} | ${fields(false)} |`;
}

function typeText(schema: Schema, names: Names): string {
  const name = names.get(JSON.stringify(schema));
  if (name !== undefined) return name;
  const alternatives = schema.anyOf ?? schema.oneOf;
  if (alternatives !== undefined) return [...new Set(alternatives.map((one) => typeText(one, names)))].join(' or ');
  if (schema.enum !== undefined) return `(${choiceText(schema.enum)})`;
  if (schema.items !== undefined) return `array of ${typeText(schema.items, names)}`;
  if (schema.properties === undefined) return [schema.type].flat().join(' or ');
  const fields = Object.entries(schema.properties).map(
    ([field, value]) => `\`${field}\` ${schema.required?.includes(field) ? '' : 'optional '}${typeText(value, names)}`,
  );
  return `{${fields.join(', ')}}`;
}

function choiceText(values: readonly string[]): string {
  return `one of \`${values.join('`, `')}\``;
}
