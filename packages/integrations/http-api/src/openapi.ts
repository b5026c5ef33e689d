import { contentOf, jsonSchemaOf, type Operation, openApiDocument } from '@lic/core/internal';
import type * as z from 'zod';
import { failureSchema, statusEventSchema } from './answers.ts';
import { jsonType, statuses } from './responses.ts';
import type { Route } from './route.ts';

/** The OpenAPI 3.1 document of these routes. */
export function openApiOf(routes: readonly Route[], version: string): object {
  const codes = Object.entries(statuses).map(([code, status]) => `${status} ${code}`);
  const bearer = 'An administrator secret or a sign-in secret. Accepted only over TLS or from localhost.';
  const info = {
    title: 'lic',
    version,
    description: 'Requests can be sent to any server in a triad. Future versions may add fields to responses.',
  };
  return openApiDocument({ info }, routes.map(operationOf), {
    securitySchemes: { bearer: { type: 'http', scheme: 'bearer', description: bearer } },
    schemas: { Failure: jsonSchemaOf(failureSchema), StatusEvent: jsonSchemaOf(statusEventSchema) },
    responses: {
      Refused: {
        description: `${codes.join(', ')}, 409 for any denial. Other errors return 503 if they are retryable, and 422 otherwise.`,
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
    description: `${description}.${roles === undefined ? '' : ` Requires the role ${roles.join(' or ')}.`}`,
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
