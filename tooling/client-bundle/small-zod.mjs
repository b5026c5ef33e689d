// Stands in for `zod` in the client's bundle. It is `zod/mini`, which is a third of the size, with the few methods that
// the schemas of licenses and server messages call. Those schemas can't be written for `zod/mini` themselves, because
// `@lic/core` and `@lic/protocol` export them with all of zod's methods. The bundle has its own copy of `zod/mini`, so
// the added methods don't reach a product's zod. `small-zod.ci.test.ts` holds the bundle's results to those of the sources,
// and `check-schemas.ts` fails the build if a schema needs more.
import * as mini from 'zod/mini';

export {
  array,
  boolean,
  discriminatedUnion,
  enum,
  int,
  iso,
  literal,
  number,
  object,
  record,
  strictObject,
  string,
  union,
  unknown,
  ZodMiniArray as ZodArray,
  ZodMiniObject as ZodObject,
  ZodMiniOptional as ZodOptional,
  ZodMiniType as ZodType,
} from 'zod/mini';

/** @typedef {mini.ZodMiniType<never, never> & { description?: string }} Schema */

/** @param {Schema} schema */
const isNumber = (schema) => schema.type === 'number';

/** @type {ThisType<Schema> & object} */
const methods = {
  optional() {
    return mini.optional(this);
  },
  nullable() {
    return mini.nullable(this);
  },
  unwrap() {
    return Reflect.get(this.def, 'innerType');
  },
  get element() {
    return Reflect.get(this.def, 'element');
  },
  get value() {
    return Reflect.get(this.def, 'values')[0];
  },
  /** @param {string} description */
  describe(description) {
    return Object.assign(this.clone(), { description });
  },
  /** @param {number} least @param {string} [message] */
  min(least, message) {
    return this.check(isNumber(this) ? mini.gte(least, message) : mini.minLength(least, message));
  },
  /** @param {number} most @param {string} [message] */
  max(most, message) {
    return this.check(isNumber(this) ? mini.lte(most, message) : mini.maxLength(most, message));
  },
  /** @param {string} [message] */
  positive(message) {
    return this.check(mini.gt(0, message));
  },
  /** @param {RegExp} pattern @param {string} [message] */
  regex(pattern, message) {
    return this.check(mini.regex(pattern, message));
  },
  /** @param {(value: never) => boolean} test @param {string} [message] */
  refine(test, message) {
    return this.check(mini.refine(test, message));
  },
};

// Each kind of schema has a prototype of its own.
for (const { prototype } of [
  mini.ZodMiniArray,
  mini.ZodMiniBoolean,
  mini.ZodMiniDiscriminatedUnion,
  mini.ZodMiniEnum,
  mini.ZodMiniISODateTime,
  mini.ZodMiniLiteral,
  mini.ZodMiniNullable,
  mini.ZodMiniNumber,
  mini.ZodMiniNumberFormat,
  mini.ZodMiniObject,
  mini.ZodMiniOptional,
  mini.ZodMiniRecord,
  mini.ZodMiniString,
  mini.ZodMiniUnion,
  mini.ZodMiniUnknown,
])
  Object.setPrototypeOf(prototype, methods);
