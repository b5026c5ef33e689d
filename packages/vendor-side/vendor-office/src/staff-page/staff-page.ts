import type { HttpExchange } from '@lic/interfaces';
import { html } from 'hono/html';
import { adminSecretPrefix } from '../lifecycle/secret.ts';
import { assertMayCall, type CallName, type CallResult, staffCalls } from '../staff/calls.ts';
import { type Clerk, hasRole } from '../staff/roles.ts';
import { allCustomers, find, searchState } from './customer-lists.ts';
import { customerView } from './customer-view.ts';
import { render } from './frame.ts';
import { orderForm } from './order-form.ts';
import { orderStep } from './order-steps.ts';
import { overview } from './overview.ts';
import { notice, redirect, urlOf } from './parts.ts';
import { type PortRefusal, pageRefusal } from './refusals.ts';
import type { Sessions } from './sessions.ts';
import { supportForms } from './support.ts';
import type { ViewStates } from './view-states.ts';
import type { Fields, Handler, PageRefusal, View, ViewState, Visit } from './visit.ts';
import { waiting, waitingForms } from './waiting.ts';

/** What the page needs of its port. */
interface PageOptions extends Pick<Visit, 'randomHex'> {
  readonly sessions: Sessions;
  readonly states: ViewStates;
  readonly call: <Name extends CallName>(name: Name, input: unknown, clerk: Clerk) => Promise<CallResult<Name>>;
  readonly readBody: (exchange: HttpExchange) => Promise<Uint8Array>;
}

interface PageRequest {
  readonly exchange: HttpExchange;
  readonly refuse: (error: unknown) => PortRefusal;
}

type Route = readonly [method: 'get' | 'post', path: string, respond: (request: PageRequest) => Promise<Response>];

const views: Readonly<Record<string, Handler>> = {
  '/': overview,
  '/customers': allCustomers,
  '/customer': customerView,
  '/waiting': waiting,
  '/order': (visit) => {
    assertMayCall(visit.clerk, 'plan');
    const { kind, customer, undo } = visit.fields;
    return orderForm({ ...visit, fields: { kind, customer, undo } });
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

/** The forms that ask a question, and change something only once it is confirmed. */
const questions = [
  '/release',
  '/replace-key',
  '/replace-secret',
  '/give-key',
  '/dismiss',
  '/dismiss-invoice',
  '/choose-customer',
  '/call-off-move',
  '/approve-all',
];

/** Whether a form only shows something, so that a browser may request its view again and again. */
function isRepeatable(path: string, { step, confirmed }: Fields): boolean {
  if (path === '/order') return step !== 'confirm';
  if (questions.includes(path)) return confirmed === undefined;
  return path === '/find' || path === '/key';
}

/** The longest state in a URL. Proxies take 8 KiB, and a browser repeats a URL as the referrer of the next. */
const stateCharsMax = 3_000;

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
    const paths = new Set([...Object.keys(views), ...Object.keys(forms)]);
    return [
      ...[...paths].map((path): Route => ['get', path, (one) => this.#visit(one, (visit) => this.#get(path, visit))]),
      ...Object.keys(forms).map(
        (path): Route => ['post', path, (one) => this.#visit(one, (visit) => this.#post(path, visit))],
      ),
      // The browser's history has the addresses of these forms too.
      ['get', '/sign-in', async () => redirect('./')],
      ['get', '/sign-out', async () => redirect('./')],
      ['post', '/sign-in', (one) => this.#admit(one, signIn)],
      ['post', '/sign-out', (one) => this.#admit(one, (exchange) => sessions.signOut(exchange))],
      ['get', '/sign-in/start', (one) => this.#admit(one, (exchange) => sessions.startSignIn(exchange), '../')],
      ['get', '/sign-in/done', (one) => this.#admit(one, (exchange) => sessions.finishSignIn(exchange), '../')],
    ];
  }

  /** Shows a view, or that of a form whose state is in the URL. */
  async #get(path: string, visit: Visit): Promise<View | Response> {
    const { state: text } = visit.fields;
    if (text === undefined) return views[path]?.(visit) ?? redirect('./');
    const state = await this.#options.states.decode(text, { clerk: visit.clerk, path });
    if (state === undefined || !isRepeatable(path, state.fields)) return redirect('./');
    return answerForm(path, { ...visit, ...state });
  }

  async #post(path: string, visit: Visit): Promise<View | Response> {
    const { fields } = visit;
    if (!isRepeatable(path, fields)) return answerForm(path, visit);
    return visit.show(path, path === '/find' ? await searchState(visit, this.#options.states) : { fields });
  }

  async #show(path: string, state: ViewState, visit: Visit): Promise<View | Response> {
    const text = await this.#options.states.encode(state, { clerk: visit.clerk, path });
    const fitsUrl = text.length <= stateCharsMax && !(await this.#hasSecret(state.fields));
    // An order that is too long, or has a key in a field, still gets its view. Only going back to it posts it again.
    if (!fitsUrl) return answerForm(path, { ...visit, ...state });
    return redirect(urlOf(`.${path}`, { state: text }));
  }

  async #hasSecret(fields: Fields): Promise<boolean> {
    const texts = Object.values(fields).filter((text) => text !== undefined);
    return texts.some((text) => text.includes(adminSecretPrefix)) || this.#options.states.hasKey(texts);
  }

  #visit(request: PageRequest, handle: Handler): Promise<Response> {
    const { sessions, call, randomHex } = this.#options;
    return this.#admit(request, async (exchange) => {
      const isPost = exchange.method === 'POST';
      const fields = isPost ? await this.#readForm(exchange) : fieldsOf(exchange.target.replace(/^[^?]*/, ''));
      const clerk = await sessions.clerkOf(exchange);
      if (clerk === undefined)
        return this.#signInForm(
          isPost ? { status: 401, message: 'Your session has expired. Nothing was changed.' } : {},
        );
      const visit: Visit = {
        clerk,
        fields,
        call: (name, input) => call(name, input, clerk),
        may: (name) => hasRole(clerk, staffCalls[name].role),
        refuse: (error) => pageRefusal(request.refuse(error)),
        show: (path, state) => this.#show(path, state, visit),
        randomHex,
      };
      const answer = await Promise.resolve(visit)
        .then(handle)
        .catch((error: unknown): View => {
          const { status, message } = visit.refuse(error);
          return { title: 'The request failed', body: notice('critical', message), status };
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
      return this.#signInForm(pageRefusal(refuse(error)), root);
    }
  }

  #signInForm({ status = 200, message }: Partial<PageRefusal>, root = ''): Promise<Response> {
    const body = html`${message && notice('critical', message)}<section>
      ${this.#options.sessions.hasProvider && html`<div class="row"><a class="button primary" href="${root}sign-in/start">Sign in with your company's account</a></div>`}
      <form method="post" action="${root}sign-in" class="stack">
        <label>Token<input type="password" name="token" required autocomplete="current-password"><small>An admin can create one with <code>lic office staff add</code>.</small></label>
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

async function answerForm(path: string, visit: Visit): Promise<View | Response> {
  return (await forms[path]?.(visit)) ?? redirect('./');
}

function fieldsOf(encoded: string): Fields {
  const pairs = [...new URLSearchParams(encoded)].map(([name, value]) => [name, value.trim()] as const);
  return Object.fromEntries(pairs.filter(([, value]) => value !== ''));
}
