import { contentOf, type Operation, openApiDocument } from '@lic/core/internal';
import * as z from 'zod';
import { type CallName, pathOfCall, staffCalls } from '../staff/calls.ts';
import { refusalSchema, statuses } from './refusals.ts';
import type { Route } from './routes.ts';

/** The OpenAPI 3.1 document of these routes. */
export function openApiOf(routes: readonly Route[], version: string): object {
  const codes = Object.entries(statuses).map(([code, status]) => `${status} ${code}`);
  const info = {
    title: "lic: the vendor's service",
    version,
    description: 'Future versions may add fields to responses.',
  };
  // A relative URL stays right if a proxy serves the document below a path.
  return openApiDocument({ info, servers: [{ url: '.' }] }, routes.map(operationOf), {
    securitySchemes: {
      shop: { type: 'http', scheme: 'bearer', description: 'A token created with `lic office shop-token`.' },
      hosting: { type: 'http', scheme: 'bearer', description: 'A token derived from the hosting secret.' },
    },
    responses: { Refused: { description: codes.join(', '), content: contentOf(refusalSchema) } },
  });
}

/** The OpenAPI 3.1 document of the staff's calls. */
export function staffOpenApiOf(version: string): object {
  const info = { title: 'lic: staff API', version, description: 'Future versions may add fields to responses.' };
  const operations = Object.entries(staffCalls).map(([name, { summary, role, input, answer }]): Operation => {
    const request = { security: [{ staff: [role] }], requestBody: { required: true, content: contentOf(input) } };
    return { method: 'post', path: pathOfCall(name as CallName), summary, ...request, output: answer };
  });
  const error = refusalSchema.shape.error.extend({ details: z.looseObject({}).optional() });
  const description =
    'The command failed. The HTTP status is 503 for a server-side problem. Otherwise it is 401, 403, 409, 413, 422 or 429.';
  return openApiDocument({ info, servers: [{ url: '.' }] }, operations, {
    securitySchemes: {
      staff: { type: 'http', scheme: 'bearer', description: 'A token created with `lic office staff add`.' },
    },
    responses: { Refused: { description, content: contentOf(z.object({ error })) } },
  });
}

function operationOf({ method, path, summary, body, answer, caller }: Route): Operation {
  const security = caller === undefined ? [] : [{ [caller]: [] }];
  const requestBody = body && { required: true, content: contentOf(body) };
  return { method, path, summary, security, requestBody, output: answer ?? 'text/plain' };
}
