import * as z from 'zod';
import { refusalSchema, statuses } from './refusals.ts';
import type { Route } from './routes.ts';

/** The OpenAPI 3.1 document of these routes. */
export function openApiOf(routes: readonly Route[], version: string) {
  const codes = Object.entries(statuses).map(([code, status]) => `${status} ${code}`);
  return {
    openapi: '3.1.0',
    info: { title: "lic: the vendor's service", version, description: 'Answers may gain fields.' },
    // A relative URL stays right if a proxy serves the document below a path.
    servers: [{ url: '.' }],
    paths: Object.fromEntries(routes.map((route) => [route.path, { [route.method]: operationOf(route) }])),
    components: {
      securitySchemes: { shop: { type: 'http', scheme: 'bearer', description: 'From lic office shop-token.' } },
      responses: { Refused: { description: codes.join(', '), content: contentOf(refusalSchema) } },
    },
  };
}

function operationOf({ method, path, summary, body, answer, isForShop }: Route) {
  return {
    operationId: method + path.replace('/v1', '').replaceAll(/\/(\w)/g, (_, letter: string) => letter.toUpperCase()),
    summary,
    security: isForShop === true ? [{ shop: [] }] : [],
    ...(body && { requestBody: { required: true, content: contentOf(body) } }),
    responses: {
      200: {
        description: 'OK',
        content: answer ? contentOf(answer) : { 'text/plain': { schema: { type: 'string' } } },
      },
      default: { $ref: '#/components/responses/Refused' },
    },
  };
}

/** Converts in input mode, since only that mode lets a non-strict object have additional fields. */
function contentOf(type: z.ZodType) {
  const { $schema: _dialect, ...schema } = z.toJSONSchema(type, { io: 'input' });
  return { 'application/json': { schema } };
}
