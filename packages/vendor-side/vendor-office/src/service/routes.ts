import { errorCode, type HttpExchange, isLicError, LicError, type Logger } from '@lic/interfaces';
import * as z from 'zod';
import { HostedKeys } from '../hosting/hosted-keys.ts';
import type { HostingRequestHandler } from '../hosting/hosting-request-handler.ts';
import { hostedRecordSchema, keyRequestSchema, tokenRequestSchema } from '../hosting/messages.ts';
import type { MoveRequestHandler } from '../hosting/moving/move-request-handler.ts';
import { hostingPull } from '../hosting-protocol/hosting-pull.ts';
import { activateRequestSchema, activationRecordSchema, deactivateRequestSchema } from '../input/sale-messages.ts';
import type { Activations } from '../sales/activations.ts';
import { wrongKind } from '../sales/service-context.ts';
import { serverCalls } from '../servers/messages.ts';
import { moveCalls } from '../servers/move-messages.ts';
import type { ServerRequestHandler } from '../servers/server-request-handler.ts';
import type { Shop } from '../shop/shop.ts';
import { postedSchema, shopAnswerSchema } from '../shop/shop-order.ts';
import { invoiceNamesSchema, invoiceReportSchema, type UnusableInvoices } from '../shop/unusable-invoices.ts';
import { serviceLimits } from './admission.ts';
import { bearerToken, checkBody, parseJson, readBody } from './body.ts';
import type { Refusal } from './refusals.ts';

/** One operation. Both the router and the OpenAPI document are made from these. */
export interface Route {
  readonly method: 'get' | 'post';
  readonly path: string;
  readonly summary: string;
  readonly body?: z.ZodType;
  /** The schema of the answer. Absent if the answer is plain text. */
  readonly answer?: z.ZodType;
  /** Whose token the caller needs. Absent if the route is public. */
  readonly caller?: 'shop' | 'hosting';
  /** `refuse` counts and logs an error that the route answers by itself. */
  respond(exchange: HttpExchange, refuse?: (error: unknown) => Refusal): Promise<Response>;
}

function post<Body extends z.ZodType>(
  call: { readonly path: string; readonly summary: string; readonly body: Body; readonly answer: z.ZodType },
  answer: (body: z.output<Body>) => Promise<object>,
): Route {
  const respond = async (exchange: HttpExchange) =>
    Response.json(await answer(checkBody(call.body, parseJson(await readBody(exchange)))));
  return { ...call, method: 'post', respond };
}

/** The calls of products, as docs/reference/activation.md defines them. */
export function productRoutes(activations: Activations): Route[] {
  const hosted = new HostedKeys(activations.context);
  const answer = z.union([activationRecordSchema, hostedRecordSchema]);
  const released = z.object({ isReleased: z.literal(true) });
  const vendor = z.object({ vendor: z.string(), vendorKeys: z.array(z.string()) });
  return [
    post(
      { path: '/v1/vendor', summary: "Get the vendor's public keys", body: z.object({}), answer: vendor },
      async () => ({
        vendor: (await activations.office.catalog()).vendor,
        vendorKeys: activations.signers.map(({ publicKey }) => publicKey),
      }),
    ),
    post({ path: '/v1/activate', summary: 'Activate a license key', body: keyRequestSchema, answer }, async (body) => {
      if (body.hosted !== true && (await activations.context.isPersonalKey(body.key)))
        throw wrongKind('hosted', 'desktops');
      const record = body.hosted === true ? await hosted.activate(body) : undefined;
      return record ?? activations.activate(checkBody(activateRequestSchema, body));
    }),
    post(
      { path: '/v1/refresh', summary: "Refresh a machine's activation record", body: tokenRequestSchema, answer },
      async (body) => {
        const claim = await hosted.claimOf(body.token);
        return claim === undefined ? activations.refresh(body) : hosted.refresh(claim, body);
      },
    ),
    post(
      {
        path: '/v1/deactivate',
        summary: "Release a machine's activation slot",
        body: deactivateRequestSchema,
        answer: released,
      },
      async (body) => {
        // Hosted seats have no place that could be released.
        const isHosted = (await hosted.claimOf(body.token)) !== undefined;
        return isHosted ? { isReleased: true } : activations.deactivate(body);
      },
    ),
  ];
}

/** The calls of `lic setup` and `lic license pull`. */
export function serverRoutes(handler: ServerRequestHandler): Route[] {
  return [
    post(serverCalls.sale, (body) => handler.sale(body)),
    post(serverCalls.register, (body) => handler.register(body)),
    post(serverCalls.replace, (body) => handler.replace(body)),
    post(serverCalls.pull, (body) => handler.pull(body)),
  ];
}

/** The calls with which `lic setup` moves a hosted customer out. */
export function moveRoutes(handler: MoveRequestHandler): Route[] {
  return [
    post(moveCalls.moveSale, (body) => handler.sale(body)),
    post(moveCalls.move, (body) => handler.move(body)),
    post(moveCalls.callOff, (body) => handler.callOff(body)),
  ];
}

/** The call of hosting processes. It checks the token before it reads the body. */
export function hostingRoute(handler: HostingRequestHandler): Route {
  return {
    ...hostingPull,
    method: 'post',
    caller: 'hosting',
    async respond(exchange) {
      const secret = await handler.authenticate(bearerToken(exchange));
      const body = parseJson(await readBody(exchange, serviceLimits.pullBytesMax));
      return Response.json(await handler.pull(checkBody(hostingPull.body, body), secret));
    },
  };
}

/** A shop may put an e-mail address where a name belongs, and the log must not keep it. */
const orderName = z
  .string()
  .max(200)
  .refine((text) => !text.includes('@'))
  .optional()
  .catch(undefined);
/** What the log says of an order, also of an invalid one. */
const orderNames = z.object({ type: orderName, customer: orderName, reference: orderName });

/** The call with which a shop posts its orders. */
export function shopRoute(shop: Shop, logger: Logger): Route {
  const call = { path: '/v1/orders', summary: "Post a shop's order", body: postedSchema, answer: shopAnswerSchema };
  const take = async (exchange: HttpExchange): Promise<Response> => {
    let body: unknown;
    try {
      body = parseJson(await readBody(exchange));
      const answer = await shop.post(checkBody(postedSchema, body));
      logger[answer.state === 'waiting' ? 'warn' : 'info'](`an order is ${answer.state}`, orderNames.parse(body));
      return Response.json(answer);
    } catch (error) {
      // Somebody may have paid. The reason can quote an e-mail address, which a log could not erase.
      const reason = isLicError(error, 'REQUEST_INVALID')
        ? error.message.replaceAll(/"[^\n]*@[^\n]*/g, '…')
        : undefined;
      logger.warn('an order was rejected', { ...orderNames.safeParse(body).data, code: errorCode(error), reason });
      throw error;
    }
  };
  return { ...call, method: 'post', respond: take };
}

/** The calls with which a shop tells clerks of a paid invoice that it can't turn into an order. */
export function invoiceRoutes(invoices: UnusableInvoices, logger: Logger): Route[] {
  const report = {
    path: '/v1/invoices/report',
    summary: 'Report a paid invoice that the shop could not process',
    body: invoiceReportSchema,
    answer: shopAnswerSchema.pick({ state: true }),
  };
  const withdrawal = {
    path: '/v1/invoices/withdraw',
    summary: 'Withdraw an invoice report',
    body: invoiceNamesSchema,
    answer: z.object({}),
  };
  return [
    post(report, async (body) => {
      const state = await invoices.report(body);
      if (state === 'waiting') logger.warn('the shop could not process a paid invoice', orderNames.parse(body));
      return { state };
    }),
    post(withdrawal, async (body) => {
      await invoices.withdraw(body);
      return {};
    }),
  ];
}

/** Makes a route check the shop's token before it reads the body. */
export function forShop(route: Route, shop: Shop, activations: Activations): Route {
  return {
    ...route,
    caller: 'shop',
    async respond(exchange) {
      await activations.recordRestore();
      if (await shop.isToken(bearerToken(exchange))) return route.respond(exchange);
      throw new LicError(
        'UNAUTHORIZED',
        'Send the token from `lic office shop-token` as "Authorization: Bearer TOKEN".',
      );
    },
  };
}
