import { adminKeyOf, inWords } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import type { ApiBackend } from '@lic/protocol/api';
import {
  adminRequestSchema,
  decodeAdminRequest,
  decodeFields,
  isPublicVerb,
  isSignInRequest,
  protocolLimits,
  rolesFor,
  summaryTables,
  tableFilter,
} from '@lic/protocol/internal';
import { resultSchemaOf, tablePageSchema } from '@lic/protocol/internal/api';
import { readNumber } from '@lic/runtime/internal/input';
import * as z from 'zod';
import { accessOf, secretOf } from './access.ts';
import { outcomeSchema } from './answers.ts';
import { readFields } from './body.ts';
import type { ApiContext, Call } from './exchanges.ts';
import { json, utf8 } from './responses.ts';
import type { Route } from './route.ts';

interface Verb {
  readonly verb: AdminRequest['verb'];
  readonly description: string;
  /** Its fields besides `verb`. */
  readonly input: z.ZodObject;
}

/** The admin requests that also have a GET route, which returns only their result. */
const queryPaths: { readonly [Name in Verb['verb']]?: string } = {
  site: '/api/v1/site',
  licenses: '/api/v1/licenses',
  licenseFiles: '/api/v1/licenses/files',
  pools: '/api/v1/pools',
  grants: '/api/v1/grants',
  queue: '/api/v1/queue',
  denials: '/api/v1/denials',
  users: '/api/v1/users',
  history: '/api/v1/history',
  usageSummary: '/api/v1/usage',
  usageCurve: '/api/v1/usage/curve',
  usageEstimate: '/api/v1/usage/estimate',
  userHistory: '/api/v1/usage/user',
  statement: '/api/v1/statement',
  groups: '/api/v1/groups',
  rules: '/api/v1/rules',
  acts: '/api/v1/acts',
};

/** The routes of all admin requests of the protocol, made from their schemas. */
export function verbRoutes({ backend }: ApiContext): Route[] {
  const verbs = adminRequestSchema.options.map(({ shape: { verb, ...fields }, description = '' }): Verb => {
    return { verb: verb.value, description, input: z.strictObject(fields) };
  });
  const posts = verbs.map(({ verb, ...rest }) =>
    (isSignInRequest({ verb }) ? signInRoute : adminRoute)(backend, { verb, ...rest }),
  );
  return [...verbs.flatMap((verb) => queryRoutes(backend, verb)), ...posts];
}

function queryRoutes(backend: ApiBackend, { verb, description, input }: Verb): Route[] {
  const path = queryPaths[verb];
  if (path === undefined) return [];
  const guarded = isPublicVerb(verb) ? undefined : verb;
  const ask = async (call: Call, fields: object) => {
    const access = await accessOf(backend, call.exchange, guarded);
    return (await access.run(checked(adminRequestSchema, { ...fields, verb }))).result;
  };
  const route: Route = {
    path,
    output: resultSchemaOf(verb),
    method: 'get',
    description,
    roles: guarded && rolesFor(guarded),
    input,
    answer: async (call, parameters) => json(await ask(call, fieldsOf(input, parameters))),
  };
  return verb === 'usageSummary' ? [route, csvRoute(backend, route, input)] : [route];
}

/** Streams the pages of `usageTable`. If a later page fails, the response ends short of its `content-length`. */
function csvRoute(backend: ApiBackend, summary: Route, summaryInput: z.ZodObject): Route {
  const input = summaryInput.omit({ after: true, lists: true }).extend({
    table: z.enum(summaryTables).default('pools').describe('`heat` requires `feature`'),
    ...tableFilter,
  });
  return {
    ...summary,
    path: `${summary.path}.csv`,
    description: 'One complete table of the usage summary, in CSV format',
    input,
    output: 'text/csv',
    async answer(call, parameters) {
      const access = await accessOf(backend, call.exchange, 'usageTable');
      const { fewer: _fewer, detail: _detail, ...fields } = checked(input, fieldsOf(input, parameters));
      const read = async (after?: string) => {
        const request = checked(adminRequestSchema, { ...fields, verb: 'usageTable', ...(after && { after }) });
        return tablePageSchema.parse((await access.run(request)).result);
      };
      let { csv, bytes, next } = await read();
      const pull = async (controller: ReadableStreamDefaultController<Uint8Array>) => {
        if (next === undefined) return controller.close();
        ({ csv, next } = await read(next));
        controller.enqueue(utf8(csv));
      };
      const body = new ReadableStream<Uint8Array>({ start: (controller) => controller.enqueue(utf8(csv)), pull });
      return new Response(body, {
        headers: {
          'content-type': 'text/csv; charset=utf-8',
          'content-length': String(bytes),
          'content-disposition': `attachment; filename="usage-${fields.table}.csv"`,
        },
      });
    },
  };
}

/** Gives parameters the types of their fields. Empty ones, as forms send them, count as absent. */
function fieldsOf({ shape }: z.ZodObject, parameters: URLSearchParams): Record<string, unknown> {
  const given = [...new Map(parameters)].filter(([, text]) => text !== '');
  return Object.fromEntries(
    given.map(([name, text]): [string, unknown] => {
      const field: unknown = shape[name];
      const type = field instanceof z.ZodOptional ? field.unwrap() : field;
      if (type instanceof z.ZodArray) return [name, parameters.getAll(name)];
      return [name, type instanceof z.ZodNumber && !Number.isNaN(readNumber(text)) ? readNumber(text) : text];
    }),
  );
}

function checked<Value>(schema: z.ZodType<Value>, fields: object): Value {
  const result = schema.safeParse(fields, inWords);
  if (result.success) return result.data;
  const [issue] = result.error.issues;
  if (issue?.code === 'unrecognized_keys') throw badParameter(String(issue.keys[0]), 'unknown parameter');
  throw badParameter(String(issue?.path[0]), issue?.message ?? 'not as expected');
}

const badParameter = (path: string, why: string): LicError =>
  new LicError('BAD_MESSAGE', `Parameter "${path}": ${why}. See /api/v1/openapi.json.`, { details: { path } });

function bodyBytesMax({ shape }: Verb['input']): number {
  if ('license' in shape) return protocolLimits.reloadBytesMax;
  return 'text' in shape ? protocolLimits.adminBytesMax : protocolLimits.messageBytesMax;
}

function adminRoute(backend: ApiBackend, { verb, description, input }: Verb): Route {
  const bytesMax = bodyBytesMax(input);
  return {
    method: 'post',
    path: `/api/v1/admin/${verb}`,
    description,
    roles: rolesFor(verb),
    input,
    output: outcomeSchema.extend({ result: resultSchemaOf(verb) }),
    async answer(call) {
      const access = await accessOf(backend, call.exchange, verb);
      const decode = (text: string) => decodeAdminRequest(verb, text, bytesMax);
      return json(await call.afterYield(access.run(await readFields(backend, call, { bytesMax, decode }))));
    },
  };
}

/**
 * The bearer token is the new secret, and the server derives the verb's `key` from it, since not every browser has
 * Ed25519. So a sign-in has the same rules for TLS and origins as every later request.
 */
function signInRoute(backend: ApiBackend, { verb, description, input }: Verb): Route {
  const bytesMax = 2 * protocolLimits.signInCharsMax;
  const body = input.omit({ key: true });
  return {
    method: 'post',
    path: `/api/v1/admin/${verb}`,
    description: `${description}. Send the new secret as the bearer token, in place of its key`,
    input: body,
    output: outcomeSchema.extend({ result: resultSchemaOf(verb) }),
    async answer(call) {
      const secret = secretOf(backend, call.exchange) ?? '';
      if (!/^[\w-]{43}$/.test(secret))
        throw new LicError(
          'UNAUTHORIZED',
          'Generate a secret (32 random bytes, base64url-encoded), and send it as the bearer token.',
        );
      const fields = await readFields(backend, call, { bytesMax, decode: (text) => decodeFields(body, text) });
      const request = checked(adminRequestSchema, { ...fields, verb, key: (await adminKeyOf(secret)).publicKey });
      const access = await backend.access(call.exchange.address, undefined);
      return json(await call.afterYield(access.run(request)));
    },
  };
}
