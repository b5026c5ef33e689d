import type { AdminRequest } from '@lic/protocol';
import { type VerbResult, verbResults } from '@lic/protocol/internal/api';
import { Violation } from '../../checks/violation.ts';
import type { ClusterServer } from '../../cluster/cluster-server.ts';
import type { Answer, ScriptedLink } from '../../cluster/scripted-link.ts';
import { instanceOf, type Stage } from '../stage.ts';
import type { Copies } from './copies.ts';
import { type Advised, stepText } from './read-advice.ts';
import type { Sites } from './sites.ts';
import type { Yielding } from './yielding.ts';

/** The list of a rejoin's dry run: what only the instance has that the server leaves. */
export interface RejoinList {
  readonly server: string;
  readonly instance: string;
  readonly givenUp: NonNullable<VerbResult<'rejoin'>['givenUp']>;
}

export interface CommandsParts extends Stage {
  readonly sites: Sites;
  readonly copies: Copies;
  readonly yielding: Yielding;
}

type Rejoin = Extract<AdminRequest, { verb: 'rejoin' }>;

/** A request that was sent. */
interface Call {
  readonly server: ClusterServer;
  readonly link: ScriptedLink;
  readonly request: AdminRequest;
  readonly id: number;
}

/** Undefined if the server has closed the connection, as it does when it restarts. */
type Outcome = Answer | undefined;

/** Runs the advised commands, each on the server that it names. */
export class Commands {
  /** The lists of the rejoins that were accepted, oldest first. */
  readonly lists: RejoinList[] = [];
  readonly #parts: CommandsParts;

  constructor(parts: CommandsParts) {
    this.#parts = parts;
  }

  /** Returns why the command was refused, or undefined. */
  async run(step: Advised): Promise<string | undefined> {
    const { sites, copies, reached } = this.#parts;
    const { action } = step;
    const server = sites.server(step.server);
    if (!server.isUp) return `${server.name} is stopped`;
    await copies.note();
    if (action === 'repair' || action === 'recover') return refusalOf(await this.ask(server, { verb: action }));
    if (action === 'confirmGone') {
      const refusal = await this.confirmOtherGone(server);
      if (refusal === undefined) reached('an advised confirmation');
      return refusal;
    }
    if (action !== 'rejoin') return 'that is no step after the loss of a site';
    const list = await this.#preview(step);
    if (typeof list === 'string') return list;
    const refusal = refusalOf(await this.ask(server, rejoinOf(step)));
    if (refusal !== undefined) return refusal;
    reached('an advised rejoin');
    this.lists.push(list);
    return undefined;
  }

  /** Returns why the confirmation was refused, or undefined. */
  confirmOtherGone(server: ClusterServer): Promise<string | undefined> {
    return this.#parts.yielding.confirm(server, async () => refusalOf(await this.ask(server, { verb: 'otherGone' })));
  }

  /** Sends two rejoins in opposite directions at the same moment. At most one may be accepted. */
  async rejoinBothWays(...steps: readonly [Advised, Advised]): Promise<void> {
    const { sites, copies, reached } = this.#parts;
    const prepared = [];
    for (const step of steps) {
      const server = sites.server(step.server);
      if (!server.isUp) return;
      const list = await this.#preview(step);
      if (typeof list === 'string') return;
      const link = await this.#connect(server);
      if (link === undefined) return;
      prepared.push({ list, server, link, request: rejoinOf(step) });
    }
    await copies.note();
    const sent = await Promise.all(prepared.map(async (one) => ({ list: one.list, call: await send(one) })));
    reached('two rejoins in opposite directions');
    const accepted = [];
    for (const { list, call } of sent) if (refusalOf(await this.#answerTo(call)) === undefined) accepted.push(list);
    if (accepted.length > 1)
      throw new Violation('advice', `both "${steps.map(stepText).join('" and "')}" were accepted`);
    this.lists.push(...accepted);
  }

  async ask(server: ClusterServer, request: AdminRequest): Promise<Outcome> {
    const link = await this.#connect(server);
    return link && this.#answerTo(await send({ server, link, request }));
  }

  /** Undefined if the server closes the connection before its welcome. A connection that hangs is a failure. */
  async #connect(server: ClusterServer): Promise<ScriptedLink | undefined> {
    const { cluster } = this.#parts;
    const link = await cluster.link(server, { hello: false });
    link.sendHello();
    const isWelcomed = (): boolean => link.received.some(({ t }) => t === 'welcome');
    await cluster.until('a welcome for the administrator', () => isWelcomed() || link.closed !== undefined);
    return isWelcomed() ? link : undefined;
  }

  async #answerTo({ server, link, request, id }: Call): Promise<Outcome> {
    const { cluster, sites, trace } = this.#parts;
    const isAnswered = (): boolean => link.received.some((one) => 'id' in one && one.id === id);
    await cluster.until('an answer to the administrator', () => isAnswered() || link.closed !== undefined);
    const answer = isAnswered() ? await link.answer(id) : undefined;
    link.close();
    const text = `${JSON.stringify(request)} at ${server.name}: ${refusalOf(answer) ?? 'done'}`;
    trace.add('administrator', text);
    if (answer?.t === 'error' && answer.code === 'INTERNAL') throw new Violation('bug', text);
    if (answer?.t === 'adminAnswer' && !('dryRun' in request)) sites.changed();
    return answer;
  }

  /** Returns the list of a dry run, or why it was refused. */
  async #preview(step: Advised): Promise<RejoinList | string> {
    const { sites, trace } = this.#parts;
    const server = sites.server(step.server);
    const answer = await this.ask(server, { ...rejoinOf(step), dryRun: true });
    const refusal = refusalOf(answer);
    if (refusal !== undefined) return refusal;
    const { givenUp } = verbResults.rejoin.parse(answer?.t === 'adminAnswer' && answer.result);
    if (givenUp === undefined) return 'its dry run has no list';
    trace.add('administrator', `the list of ${server.name}: ${JSON.stringify(givenUp)}`);
    return { server: server.name, instance: instanceOf(server), givenUp };
  }
}

async function send({ server, link, request }: Omit<Call, 'id'>): Promise<Call> {
  return { server, link, request, id: await link.sendAdmin(server.adminToken, request) };
}

export function refusalOf(answer: Outcome): string | undefined {
  if (answer === undefined) return 'it gets no answer';
  return answer.t === 'error' ? `it is refused with ${answer.code}: ${answer.message}` : undefined;
}

function rejoinOf(step: Advised): Rejoin {
  if (step.other === undefined) throw new Violation('advice', `"${stepText(step)}" names no server to join`);
  return { verb: 'rejoin', server: step.server, join: step.other };
}
