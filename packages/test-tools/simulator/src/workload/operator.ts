import { type AdminResult, connectTo } from '@lic/client';
import { errorCode, errorMessage, isLicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { sleep } from '@lic/runtime/internal/async';
import { seededRandom } from '@lic/runtime/internal/virtual';
import type { MemoryNetwork, VirtualRuntime, VirtualWorld } from '@lic/testkit';
import type { Fail } from '../checks/violation.ts';
import { vendorKeys } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { leaderOf } from '../faults/fault.ts';
import { type ActionKind, isAccountAction } from '../faults/fault-kinds.ts';
import type { ScheduledAction } from '../simulation/schedule.ts';
import type { Accounts } from './accounts.ts';
import type { OperatorActions } from './operator-actions.ts';
import { noPolicy } from './policies.ts';

export interface OperatorParts {
  readonly world: VirtualWorld;
  readonly network: MemoryNetwork;
  readonly seed: number;
  readonly scheduled: readonly ScheduledAction[];
  readonly servers: readonly ClusterServer[];
  readonly note: (who: string, what: string) => void;
  readonly fail: Fail;
  readonly actions: OperatorActions;
  readonly accounts: Accounts;
  /** Called with each request and its outcome: `done`, or an error code. */
  readonly answered: (request: AdminRequest, outcome: string) => void;
}

/** A request to a server. */
interface Question {
  readonly request: AdminRequest;
  readonly asked: ClusterServer;
  readonly what: string;
  /** Default: the server's `admin.token`. Null: none. */
  readonly secret?: string | null | undefined;
}

const host = 'operator';
const repairEveryMs = 1_000;

/** An administrator who carries out the actions of the schedule. */
export class Operator {
  /** How often each kind of action succeeded. */
  readonly counts = new Map<ActionKind, number>();
  readonly #parts: OperatorParts;
  readonly #actions: OperatorActions;
  readonly #runtime: VirtualRuntime;
  #isWorking = true;
  #inFlight = 0;

  constructor(parts: OperatorParts) {
    this.#parts = parts;
    this.#actions = parts.actions;
    this.#runtime = parts.world.runtime(host);
  }

  start(): void {
    const { world, scheduled } = this.#parts;
    for (const action of scheduled)
      world.schedule(action.atMs - world.nowMs, () => {
        if (this.#isWorking) void this.#do(action);
      });
  }

  stop(): void {
    this.#isWorking = false;
  }

  /** Repairs every server that is in trouble, until the returned function is called. */
  keepRepairing(): () => void {
    const { world, servers } = this.#parts;
    let isOver = false;
    const round = async (): Promise<void> => {
      for (const server of servers) {
        if (!server.isUp || !isInTrouble(server)) continue;
        const request: AdminRequest = { verb: 'repair' };
        await this.#ask({ request, asked: server, what: `repair at ${server.name}` });
      }
      if (!isOver) world.schedule(repairEveryMs, () => void round());
    };
    world.schedule(repairEveryMs, () => void round());
    return () => {
      isOver = true;
    };
  }

  /** Applies an empty policy until `hasRules` returns false. */
  liftPolicy(hasRules: () => boolean): Promise<void> {
    return this.#repeat({ verb: 'policyApply', text: noPolicy }, 'no policy', hasRules);
  }

  /**
   * Resets license time until `isAhead` returns false, and then accepts it until `needsAccept` does. An acceptance just
   * after the clocks have returned may still follow their wrong time, which then needs another reset.
   */
  async settleTime(isAhead: () => boolean, needsAccept: () => boolean): Promise<void> {
    do {
      await this.#repeat({ verb: 'timeReset', yes: true }, 'a reset', isAhead);
      await this.#repeat({ verb: 'timeAccept' }, 'an acceptance', needsAccept);
    } while (isAhead());
  }

  /** Sends a request to one server after the other. */
  async #repeat(request: AdminRequest, what: string, isNeeded: () => boolean): Promise<void> {
    const { servers } = this.#parts;
    for (let at = 0; isNeeded(); at++) {
      const asked = servers[at % servers.length]!;
      await this.#ask({ request, asked, what: `${what} at ${asked.name}` });
      if (isNeeded()) await sleep(this.#runtime, repairEveryMs);
    }
  }

  /** Whether no request is pending. One that has failed with an unknown outcome may still take effect. */
  get isIdle(): boolean {
    return this.#inFlight === 0;
  }

  async #do(action: ScheduledAction): Promise<void> {
    this.#inFlight++;
    if (await this.#carryOut(action)) this.counts.set(action.kind, (this.counts.get(action.kind) ?? 0) + 1);
    this.#inFlight--;
  }

  /** Returns whether the action succeeded. */
  async #carryOut({ id, kind, server: drawn }: ScheduledAction): Promise<boolean> {
    const { servers, seed } = this.#parts;
    const random = seededRandom(seed).fork(`deed/${id}`);
    const named = drawn === 'in-control' ? leaderOf(servers) : servers.find(({ rank }) => rank === drawn);
    const server = named ?? random.pick(servers);
    const ask = (request: AdminRequest, secret?: string | null) => {
      const asked = random.pick(servers);
      return this.#ask({ request, asked, secret, what: `${JSON.stringify(briefOf(request, id))} at ${asked.name}` });
    };
    if (isAccountAction(kind)) return this.#parts.accounts.do(kind, { id, random, ask });
    const request = await this.#actions.requestOf(kind, { id, server, random });
    return request !== undefined && (await ask(request)) !== undefined;
  }

  /** Undefined if the request failed. */
  async #ask({ request, asked, what, secret = asked.adminToken }: Question): Promise<AdminResult | undefined> {
    const { network, note, fail } = this.#parts;
    try {
      const connection = await connectTo(asked.address, {
        transports: [network.transport(host)],
        vendorKey: vendorKeys,
        runtime: this.#runtime,
      });
      try {
        const answer = await connection.admin(request, secret ?? undefined);
        note(host, `${what}: ${answer.message}`);
        this.#parts.answered(request, 'done');
        return answer;
      } finally {
        connection.close();
      }
    } catch (error) {
      const code = codeOf(error);
      note(host, `${what}: ${code}`);
      this.#parts.answered(request, code);
      if (code === 'INTERNAL') fail('bug', `${what}: ${errorMessage(error)}`);
      return undefined;
    }
  }
}

/** The request without its long texts, for the trace. */
function briefOf(request: AdminRequest, id: number): object {
  if ('license' in request) return { ...request, license: `license-${id}` };
  return 'text' in request ? { ...request, text: `policy-${id}` } : request;
}

/** The codes of an error: its own, and the request's failure reason. */
function codeOf(error: unknown): string {
  if (!isLicError(error) || error.code !== 'REFUSED') return errorCode(error) ?? '';
  const { code, reason } = error.details ?? {};
  return String(code === 'ADMIN_FAILED' ? (reason ?? code) : code);
}

function isInTrouble({ state, server }: ClusterServer): boolean {
  return (state !== 'standby' && state !== 'in-control') || server.inspect().consensus?.trouble != null;
}
