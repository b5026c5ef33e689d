import * as z from 'zod';
import { failureSchema, statusEventSchema } from './answers.ts';
import { jsonType, statuses } from './responses.ts';
import type { Route } from './route.ts';

/** The OpenAPI 3.1 document of these routes. */
export function openApiOf(routes: readonly Route[], version: string) {
  const codes = Object.entries(statuses).map(([code, status]) => `${status} ${code}`);
  const bearer =
    'The secret of an administrator or of a sign-in. It is taken only over TLS, or from the machine of the server.';
  return {
    openapi: '3.1.0',
    info: { title: 'lic', version, description: 'Every server of a triad answers. Answers may gain fields.' },
    paths: Object.fromEntries(routes.map((route) => [route.path, { [route.method]: operationOf(route) }])),
    components: {
      securitySchemes: { bearer: { type: 'http', scheme: 'bearer', description: bearer } },
      schemas: { Failure: schemaOf(failureSchema), StatusEvent: schemaOf(statusEventSchema) },
      responses: {
        Refused: {
          description: `${codes.join(', ')}, 409 any denial. Other codes have 503 if a retry can help, and else 422.`,
          content: { [jsonType]: { schema: { $ref: '#/components/schemas/Failure' } } },
        },
      },
    },
  };
}

function operationOf({ method, path, description, roles, input, output, isProbe }: Route) {
  const content =
    typeof output === 'string'
      ? { [output]: { schema: { type: 'string' } } }
      : { [jsonType]: { schema: schemaOf(output) } };
  const name = path.replace('/api/v1', '').replaceAll(/\W(\w)/g, (_, letter: string) => letter.toUpperCase());
  return {
    operationId: `${method}${name}`,
    summary: description.split('. ')[0],
    description: `${description}.${roles === undefined ? '' : ` Needs the role ${roles.join(' or ')}.`}`,
    security: roles?.map((role) => ({ bearer: [role] })) ?? [{}, { bearer: [] }],
    ...(input && (method === 'get' ? { parameters: parametersOf(input) } : { requestBody: bodyOf(input) })),
    responses: {
      200: { description: 'OK', content },
      ...(isProbe && { 503: { description: 'Not OK', content } }),
      default: { $ref: '#/components/responses/Refused' },
    },
  };
}

function parametersOf(input: z.ZodObject) {
  const { properties = {}, required = [] } = schemaOf(input);
  return Object.entries(properties).map(([name, schema]) => ({
    name,
    in: 'query',
    required: required.includes(name),
    description: typeof schema === 'object' ? schema.description : undefined,
    schema,
  }));
}

const bodyOf = (input: z.ZodObject) => ({
  required: !input.safeParse({}).success,
  content: { [jsonType]: { schema: schemaOf(input) } },
});

/** Converts in input mode, since only that mode lets a non-strict object have additional fields. */
function schemaOf(type: z.ZodType) {
  const { $schema: _dialect, ...schema } = z.toJSONSchema(type, { io: 'input' });
  return schema;
}
