import type { ClientMessage } from '@lic/protocol';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import type { Feature } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import type { Answer, ScriptedLink } from '../cluster/scripted-link.ts';
import { ScriptedSession } from '../cluster/scripted-session.ts';

export const machine = 'M'.repeat(43);

export const compare = (terms: Partial<Feature> = {}): Feature => ({
  name: 'compare',
  version: '12.0',
  count: 1,
  ...terms,
});

interface Place {
  readonly host?: string;
  readonly machine?: string;
  readonly through?: ClusterServer;
}

/** A triad, and scripted programs of one user on the host `desk`. */
export class Desk {
  readonly cluster: Cluster;
  readonly leader: ClusterServer;

  private constructor(cluster: Cluster, leader: ClusterServer) {
    this.cluster = cluster;
    this.leader = leader;
  }

  static async start(features: readonly Feature[] = [compare()], options: ClusterOptions = {}): Promise<Desk> {
    const cluster = await Cluster.start({ features, ...options });
    return new Desk(cluster, await cluster.leader());
  }

  /** A connection of the process with this id, or of one that names no process. */
  link(id: number | undefined, { host = 'desk', through = this.leader, ...place }: Place = {}): Promise<ScriptedLink> {
    const process = id === undefined ? undefined : { machine: place.machine ?? machine, id };
    return this.cluster.link(through, { host, hello: { process, relay: true } });
  }

  async program(id: number | undefined, place?: Place): Promise<ScriptedSession> {
    return new ScriptedSession(await this.link(id, place));
  }

  /** A program that checks out these features, and then loses its connection. */
  async crashed(id: number | undefined, features = ['compare'], place?: Place): Promise<ScriptedSession> {
    const program = await this.program(id, place);
    for (const feature of features) await program.hold({ feature });
    await this.cut(program);
    return program;
  }

  async cut({ link }: ScriptedSession): Promise<void> {
    link.abort();
    await this.cluster.run(20);
  }

  /** Sends a request, says of each process that the leader asks about that it has ended, and returns the answer. */
  async ask(
    program: ScriptedSession,
    request: ClientMessage & { readonly id: number } = program.checkoutMessage(),
  ): Promise<Answer> {
    const { link } = program;
    const from = link.received.length;
    link.send(request);
    await this.cluster.until('a question or an answer', () => link.received.length > from);
    const first = link.received[from];
    if (first?.t === 'checkProcesses') link.send({ t: 'processesEnded', number: first.number, ids: first.ids });
    return program.noting(await link.answer(request.id));
  }

  async setPolicy(text: string): Promise<void> {
    const link = await this.cluster.link(this.leader);
    const answer = await link.admin(this.leader.adminToken, { verb: 'policyApply', text });
    if (answer.t !== 'adminAnswer') throw new Error(JSON.stringify(answer));
  }

  featuresOf({ id }: ScriptedSession): string[] {
    return this.leader.server
      .inspect()
      .ledger.grantsOf(id)
      .map(({ feature }) => feature);
  }
}

/** The ids in each question that the program has got. */
export function questionsTo({ link }: ScriptedSession): number[][] {
  return link.received.flatMap((message) => (message.t === 'checkProcesses' ? [message.ids] : []));
}
