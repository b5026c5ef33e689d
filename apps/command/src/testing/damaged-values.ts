import * as z from 'zod';

/** Copies of a value in which one part, at any depth, is replaced by one of `wrong`, or has an invalid key. */
export function damagedCopies(value: unknown, wrong: readonly unknown[]): readonly unknown[] {
  if (typeof value !== 'object' || value === null) return wrong;
  const inner = Object.entries(value).flatMap(([key, part]) =>
    damagedCopies(part, wrong).flatMap((damaged): unknown[] => {
      if (!Array.isArray(value)) return [{ ...value, [key]: damaged }];
      // The other items have the same fields.
      return key === '0' ? [value.with(0, damaged)] : [];
    }),
  );
  return [...wrong, { ...value, 'no key': 1 }, ...inner];
}

/** For each field of a schema, a value that has only that field, and the constants that select its alternative. */
export function eachField(schema: z.ZodType): readonly unknown[] {
  return fieldsIn(z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }));
}

function fieldsIn(schema: z.core.JSONSchema._JSONSchema): readonly unknown[] {
  if (typeof schema === 'boolean') return [''];
  const { oneOf, anyOf = oneOf, items, properties } = schema;
  if (anyOf !== undefined) return anyOf.flatMap(fieldsIn);
  if (items !== undefined) return [items].flat().flatMap((item) => fieldsIn(item).map((field) => [field]));
  if (properties === undefined) return [''];
  const fields = Object.entries(properties);
  const constants = Object.fromEntries(
    fields
      .map(([key, one]) => [key, typeof one === 'object' ? one.const : undefined] as const)
      .filter(([, value]) => value !== undefined),
  );
  return fields.flatMap(([key, one]) => fieldsIn(one).map((field) => ({ [key]: field, ...constants })));
}
