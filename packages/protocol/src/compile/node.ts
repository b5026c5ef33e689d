import * as z from 'zod';

/** Makes code of a schema that checks the same, several times as fast. It stays as it is where code may not be made of text, or zod is `jitless`. */
export function compile<Schema extends z.ZodType>(schema: Schema): Schema {
  return z.config().jitless === true ? schema : z.compile(schema);
}
