import type { HttpExchange, HttpHandler } from '@lic/interfaces';

/** A view of the staff's page. */
export interface Shown {
  readonly status: number;
  /** The path and query that a browser would have in its history. */
  readonly target: string;
  /** The words of the view, without its frame. */
  readonly text: string;
  /** The words of the menu. */
  readonly menu: string;
  /** The hidden fields of the view's forms. */
  readonly hidden: Readonly<Record<string, string>>;
}

const wordsOf = (markup: string): string => markup.replaceAll(/(?:<[^>]*>|\s)+/g, ' ');

/** Uses the staff's page without a socket or a browser: it keeps the cookie, and follows redirects. */
export class PageBrowser {
  readonly #handle: HttpHandler;
  #cookie = '';

  constructor(handle: HttpHandler) {
    this.#handle = handle;
  }

  /** Gets a view, or posts these fields. */
  async open(target: string, fields?: Readonly<Record<string, string>>): Promise<Shown> {
    const { status, headers, page } = await this.#send(target, fields);
    this.#cookie = headers['set-cookie']?.split(';')[0] ?? this.#cookie;
    if (headers['location'] !== undefined) {
      const { pathname, search } = new URL(headers['location'], `http://lic${target}`);
      return this.open(pathname + search);
    }
    const main = page.slice(page.indexOf('<main>'));
    const inputs = main.matchAll(/<input type="hidden" name="(.*?)" value="(.*?)">/g);
    const hidden = Object.fromEntries([...inputs].map(([, name = '', value = '']) => [name, value]));
    const menu = /<nav.*<\/nav>/s.exec(page)?.[0] ?? '';
    return { status, target, text: wordsOf(main), menu: wordsOf(menu), hidden };
  }

  #send(target: string, fields: Readonly<Record<string, string>> | undefined) {
    const answer = { status: 0, headers: {} as Readonly<Record<string, string | undefined>> };
    const pieces: Uint8Array[] = [];
    return new Promise<typeof answer & { page: string }>((resolve) => {
      const exchange: Partial<HttpExchange> = {
        method: fields === undefined ? 'GET' : 'POST',
        target,
        address: '127.0.0.1',
        headers: { cookie: this.#cookie, 'sec-fetch-site': 'same-origin' },
        readBody: async () => Buffer.from(new URLSearchParams(fields).toString()),
        begin: (status, headers) => void Object.assign(answer, { status, headers }),
        write: async (piece) => void pieces.push(piece),
        end: () => resolve({ ...answer, page: Buffer.concat(pieces).toString() }),
      };
      this.#handle(exchange as HttpExchange);
    });
  }
}
