import { masked } from '../../sessions/replies/masked.ts';

/** Returns what a caller without a role sees of a value. Undefined leaves the field out. */
type Mask<Value> = (value: Value, areNamesPublic: boolean) => Value | undefined;

/**
 * Declares what a caller without a role sees of a value: `true` for a text that names nobody, a mask, or the fields of
 * an object. An array has the declaration of its elements. Numbers, booleans and null need no declaration, and every
 * other field without one is left out.
 */
export type PublicFields<Value> = [Value] extends [readonly (infer Element)[]]
  ? PublicFields<Element>
  :
      | Mask<Value>
      | ([Value] extends [object] ? { readonly [Key in keyof Value]?: PublicFields<NonNullable<Value[Key]>> } : true);

/** Declares the name of a user, host or group. */
export const personalName = (name: string, areNamesPublic: boolean): string => (areNamesPublic ? name : masked.user);

/** Declares a text that may name somebody. It is left out unless names are public. */
export const personalText = (text: string, areNamesPublic: boolean): string | undefined =>
  areNamesPublic ? text : undefined;

/** The part of an answer that `fields` declares as public. */
export function publicPart<Value>(value: Value, fields: PublicFields<Value>, areNamesPublic: boolean): Value {
  return partOf(value, fields, areNamesPublic) as Value;
}

function partOf(value: unknown, fields: unknown, areNamesPublic: boolean): unknown {
  if (value === null || value === undefined) return value;
  if (fields === undefined) return typeof value === 'number' || typeof value === 'boolean' ? value : undefined;
  if (Array.isArray(value)) return value.map((element) => partOf(element, fields, areNamesPublic));
  if (typeof fields === 'function') return (fields as Mask<unknown>)(value, areNamesPublic);
  if (typeof value !== 'object') return value;
  const part: Record<string, unknown> = {};
  for (const [key, field] of Object.entries(value)) {
    const shown = partOf(field, (fields as Readonly<Record<string, unknown>>)[key], areNamesPublic);
    if (shown !== undefined) part[key] = shown;
  }
  return part;
}
