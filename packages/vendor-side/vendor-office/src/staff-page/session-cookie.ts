import type { HttpExchange } from '@lic/interfaces';
import { parse, serialize } from 'hono/utils/cookie';
import * as z from 'zod';
import { Secret } from '../lifecycle/secret.ts';
import type { Office } from '../office/office.ts';

/** What a cookie holds. Its purpose is sealed with it, so that it passes for no other kind, nor for a machine's token. */
export interface CookieKind<Value> {
  readonly purpose: string;
  readonly schema: z.ZodType<Value>;
  readonly lifetimeMs: number;
}

const sealedSchema = z.tuple([z.number(), z.unknown()]);

/** The page's only cookie. The office's secret seals it, so every process can read it. */
export class SessionCookie {
  readonly #office: Office;
  #secret: Secret | undefined;

  constructor(office: Office) {
    this.#office = office;
  }

  /** The value of a request's cookie, unless it is forged, has expired, or is of another kind. */
  async read<Value>(exchange: HttpExchange, { purpose, schema }: CookieKind<Value>): Promise<Value | undefined> {
    const name = nameOf(exchange);
    const text = parse(exchange.headers['cookie'] ?? '', name)[name];
    if (text === undefined) return undefined;
    const [untilMs = 0, value] = sealedSchema.safeParse((await this.#loadSecret()).unseal(text, purpose)).data ?? [];
    return this.#office.store.runtime.now() < untilMs ? schema.safeParse(value).data : undefined;
  }

  /** Returns the header `Set-Cookie` for a value. */
  async write<Value>(exchange: HttpExchange, kind: CookieKind<Value>, value: Value): Promise<string> {
    const untilMs = this.#office.store.runtime.now() + kind.lifetimeMs;
    return setCookie(exchange, (await this.#loadSecret()).seal([untilMs, value], kind.purpose), kind.lifetimeMs);
  }

  /** Returns the header `Set-Cookie` that deletes the cookie. */
  clear(exchange: HttpExchange): string {
    return setCookie(exchange, '', 0);
  }

  /** A service that has started on a full disk may not have created the secret yet. */
  async #loadSecret(): Promise<Secret> {
    this.#secret ??= await Secret.read(this.#office).catch(() => Secret.load(this.#office));
    return this.#secret;
  }
}

/** Browsers let no other subdomain set a cookie with the prefix `__Host-`. */
function nameOf({ isEncrypted }: HttpExchange): string {
  return isEncrypted ? '__Host-lic-office' : 'lic-office';
}

/** With `Strict`, a browser would not send the cookie on its way back from the identity provider. */
function setCookie(exchange: HttpExchange, text: string, lifetimeMs: number): string {
  return serialize(nameOf(exchange), text, {
    maxAge: lifetimeMs / 1_000,
    path: '/',
    httpOnly: true,
    sameSite: 'Lax',
    secure: exchange.isEncrypted,
  });
}
