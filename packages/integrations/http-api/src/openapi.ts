import { contentOf, jsonSchemaOf, type Operation, openApiDocument } from '@lic/core/internal';
import type * as z from 'zod';
import { failureSchema, statusEventSchema } from './answers.ts';
import { jsonType, statuses } from './responses.ts';
import type { Route } from './route.ts';

/** The OpenAPI 3.1 document of these routes. */
export function openApiOf(routes: readonly Route[], version: string): object {
  const codes = Object.entries(statuses).map(([code, status]) => `${status} ${code}`);
  const bearer =
    'The secret of an administrator or of a sign-in. It is taken only over TLS, or from the machine of the server.';
  const info = { title: 'lic', version, description: 'Every server of a triad answers. Answers may gain fields.' };
  return openApiDocument({ info }, routes.map(operationOf), {
    securitySchemes: { bearer: { type: 'http', scheme: 'bearer', description: bearer } },
    schemas: { Failure: jsonSchemaOf(failureSchema), StatusEvent: jsonSchemaOf(statusEventSchema) },
    responses: {
      Refused: {
        description: `${codes.join(', ')}, 409 any denial. Other codes have 503 if a retry can help, and else 422.`,
        content: { [jsonType]: { schema: { $ref: '#/components/schemas/Failure' } } },
      },
    },
  });
}

function operationOf({ method, path, description, roles, input, output, isProbe }: Route): Operation {
  return {
    method,
    path,
    summary: description.split('. ')[0],
    description: `${description}.${roles === undefined ? '' : ` Needs the role ${roles.join(' or ')}.`}`,
    security: roles?.map((role) => ({ bearer: [role] })) ?? [{}, { bearer: [] }],
    ...(input && (method === 'get' ? { parameters: parametersOf(input) } : { requestBody: bodyOf(input) })),
    output,
    isProbe,
  };
}

function parametersOf(input: z.ZodObject) {
  const { properties = {}, required = [] } = jsonSchemaOf(input);
  return Object.entries(properties).map(([name, schema]) => ({
    name,
    in: 'query',
    required: required.includes(name),
    description: typeof schema === 'object' ? schema.description : undefined,
    schema,
  }));
}

const bodyOf = (input: z.ZodObject) => ({ required: !input.safeParse({}).success, content: contentOf(input) });
