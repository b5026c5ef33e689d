import { contentOf, type Operation, openApiDocument } from '@lic/core/internal';
import { refusalSchema, statuses } from './refusals.ts';
import type { Route } from './routes.ts';

/** The OpenAPI 3.1 document of these routes. */
export function openApiOf(routes: readonly Route[], version: string): object {
  const codes = Object.entries(statuses).map(([code, status]) => `${status} ${code}`);
  const info = { title: "lic: the vendor's service", version, description: 'Answers may gain fields.' };
  // A relative URL stays right if a proxy serves the document below a path.
  return openApiDocument({ info, servers: [{ url: '.' }] }, routes.map(operationOf), {
    securitySchemes: { shop: { type: 'http', scheme: 'bearer', description: 'From lic office shop-token.' } },
    responses: { Refused: { description: codes.join(', '), content: contentOf(refusalSchema) } },
  });
}

function operationOf({ method, path, summary, body, answer, isForShop }: Route): Operation {
  const security = isForShop === true ? [{ shop: [] }] : [];
  const requestBody = body && { required: true, content: contentOf(body) };
  return { method, path, summary, security, requestBody, output: answer ?? 'text/plain' };
}
