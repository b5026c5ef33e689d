import type { HttpExchange } from '@lic/interfaces';
import { html } from 'hono/html';
import { assertMayCall, type CallName, type CallResult, staffCalls } from '../staff/calls.ts';
import { type Clerk, hasRole } from '../staff/roles.ts';
import { customerView, find } from './customer-view.ts';
import { render } from './frame.ts';
import { orderForm } from './order-form.ts';
import { orderStep } from './order-steps.ts';
import { overview } from './overview.ts';
import { notice, redirect } from './parts.ts';
import type { Sessions } from './sessions.ts';
import { supportForms } from './support.ts';
import type { Fields, Handler, View, Visit } from './visit.ts';
import { waiting, waitingForms } from './waiting.ts';

/** What the page needs of its port. */
interface PageOptions extends Pick<Visit, 'randomHex'> {
  readonly sessions: Sessions;
  readonly call: <Name extends CallName>(name: Name, input: unknown, clerk: Clerk) => Promise<CallResult<Name>>;
  readonly readBody: (exchange: HttpExchange) => Promise<Uint8Array>;
}

interface PageRequest extends Pick<Visit, 'refuse'> {
  readonly exchange: HttpExchange;
}

type Route = readonly [method: 'get' | 'post', path: string, respond: (request: PageRequest) => Promise<Response>];

const views: Readonly<Record<string, Handler>> = {
  '/': overview,
  '/customer': customerView,
  '/waiting': waiting,
  '/order': (visit) => {
    assertMayCall(visit.clerk, 'plan');
    return orderForm({ ...visit, fields: { kind: visit.fields['kind'], customer: visit.fields['customer'] } });
  },
};

const forms: Readonly<Record<string, Handler>> = {
  '/find': find,
  '/order': (visit) => {
    assertMayCall(visit.clerk, 'plan');
    return orderStep(visit);
  },
  ...supportForms,
  ...waitingForms,
};

/** The office in a browser. All views are in one directory, so that relative URLs work below any path of a proxy. */
export class StaffPage {
  readonly #options: PageOptions;

  constructor(options: PageOptions) {
    this.#options = options;
  }

  routes(): Route[] {
    const { sessions } = this.#options;
    const signIn = async (exchange: HttpExchange): Promise<Response> =>
      sessions.signIn((await this.#readForm(exchange))['token'] ?? '', exchange);
    const posts = { ...forms, '/sign-in': undefined, '/sign-out': undefined };
    return [
      ...Object.entries(views).map(([path, view]): Route => ['get', path, (one) => this.#visit(one, view)]),
      ...Object.entries(forms).map(([path, form]): Route => ['post', path, (one) => this.#visit(one, form)]),
      // The browser's history has the addresses of forms too.
      ...Object.keys(posts).flatMap((path): Route[] =>
        path in views ? [] : [['get', path, async () => redirect('./')]],
      ),
      ['post', '/sign-in', (one) => this.#admit(one, signIn)],
      ['post', '/sign-out', (one) => this.#admit(one, (exchange) => sessions.signOut(exchange))],
      ['get', '/sign-in/start', (one) => this.#admit(one, (exchange) => sessions.startSignIn(exchange), '../')],
      ['get', '/sign-in/done', (one) => this.#admit(one, (exchange) => sessions.finishSignIn(exchange), '../')],
    ];
  }

  #visit(request: PageRequest, handle: Handler): Promise<Response> {
    const { sessions, call, randomHex } = this.#options;
    return this.#admit(request, async (exchange) => {
      const isPost = exchange.method === 'POST';
      const fields = isPost ? await this.#readForm(exchange) : fieldsOf(exchange.target.replace(/^[^?]*/, ''));
      const clerk = await sessions.clerkOf(exchange);
      if (clerk === undefined)
        return this.#signInForm(isPost ? { status: 401, message: 'Your session has ended. Nothing was done.' } : {});
      const visit: Visit = {
        clerk,
        fields,
        call: (name, input) => call(name, input, clerk),
        may: (name) => hasRole(clerk, staffCalls[name].role),
        refuse: request.refuse,
        randomHex,
      };
      const answer = await Promise.resolve(visit)
        .then(handle)
        .catch((error: unknown): View => {
          const { status, message } = request.refuse(error);
          return { title: 'That did not work', body: notice('critical', message), status };
        });
      return answer instanceof Response ? answer : render(answer, visit);
    });
  }

  /** Shows a refusal above the form for signing in. `root` leads from the request's path to the page. */
  async #admit(
    { exchange, refuse }: PageRequest,
    respond: (exchange: HttpExchange) => Response | Promise<Response>,
    root = '',
  ): Promise<Response> {
    try {
      return await respond(exchange);
    } catch (error) {
      return this.#signInForm(refuse(error), root);
    }
  }

  #signInForm({ status = 200, message }: Partial<ReturnType<Visit['refuse']>>, root = ''): Promise<Response> {
    const body = html`${message && notice('critical', message)}<section>
      ${this.#options.sessions.hasProvider && html`<div class="row"><a class="button primary" href="${root}sign-in/start">Sign in with your company's account</a></div>`}
      <form method="post" action="${root}sign-in" class="stack">
        <label>Token<input type="password" name="token" required><small>An admin makes one with <code>lic office staff add</code>.</small></label>
        <div class="row"><button class="primary">Sign in</button></div>
      </form></section>`;
    return render({ title: 'Sign in to the office', body, status });
  }

  /** Every post is read here, so none of another site gets further. */
  async #readForm(exchange: HttpExchange): Promise<Fields> {
    this.#options.sessions.assertSameOrigin(exchange);
    return fieldsOf(new TextDecoder().decode(await this.#options.readBody(exchange)));
  }
}

function fieldsOf(encoded: string): Fields {
  const pairs = [...new URLSearchParams(encoded)].map(([name, value]) => [name, value.trim()] as const);
  return Object.fromEntries(pairs.filter(([, value]) => value !== ''));
}
