import * as z from 'zod';

/** An operation of an HTTP API. Further fields, such as `summary` and `security`, go into the document as they are. */
export interface Operation {
  readonly method: string;
  readonly path: string;
  /** The schema of an answer in JSON, or the media type of another one. */
  readonly output: z.ZodType | string;
  /** Status 503 has the same answer as 200. */
  readonly isProbe?: boolean | undefined;
  readonly [field: string]: unknown;
}

/** The OpenAPI 3.1 document of these operations. The response `Refused` describes the errors of all of them. */
export function openApiDocument(
  head: { readonly info: object; readonly servers?: readonly object[] },
  operations: readonly Operation[],
  components: { readonly responses: { readonly Refused: object }; readonly [kind: string]: object },
): object {
  const paths = operations.map(({ method, path, output, isProbe, ...fields }): [string, object] => {
    const name = path.replace(/^(\/api)?\/v1/, '').replaceAll(/\W(\w)/g, (_, letter: string) => letter.toUpperCase());
    const content = contentOf(output);
    const responses = {
      200: { description: 'OK', content },
      ...(isProbe && { 503: { description: 'Not OK', content } }),
      default: { $ref: '#/components/responses/Refused' },
    };
    return [path, { [method]: { operationId: `${method}${name}`, ...fields, responses } }];
  });
  return { openapi: '3.1.0', ...head, paths: Object.fromEntries(paths), components };
}

/** The `content` of a body: JSON with this schema, or text of this media type. */
export function contentOf(type: z.ZodType | string): object {
  return typeof type === 'string'
    ? { [type]: { schema: { type: 'string' } } }
    : { 'application/json': { schema: jsonSchemaOf(type) } };
}

/** Converts in input mode, since only that mode lets a non-strict object have additional fields. */
export function jsonSchemaOf(type: z.ZodType): z.core.JSONSchema.BaseSchema {
  const { $schema: _dialect, ...schema } = z.toJSONSchema(type, { io: 'input' });
  return schema;
}
