import { Cluster } from '../cluster/cluster.ts';
import { ScriptedSession } from '../cluster/scripted-session.ts';
import { type ConversationLine, Recorder } from './recorder.ts';

const features = [
  { name: 'compare', version: '12.0', count: 2, leaseSeconds: 60 },
  { name: 'render', version: '1.0', count: 100, metered: 'once' as const },
];

/** A scripted conversation with its title. */
interface Conversation {
  readonly title: string;
  readonly speak: (recorder: Recorder, cluster: Cluster) => Promise<void>;
}

/** The conversations that are published with the protocol, by the name of their file. */
const conversations = {
  seat: {
    title: 'A seat is taken, kept by heartbeats, and given back.',
    async speak(recorder, cluster) {
      const session = new ScriptedSession(await recorder.link(await cluster.leader()));
      const grant = await session.hold();
      recorder.note('A quarter of the lease later.');
      await cluster.run(15_000);
      session.beat();
      await session.link.next('heartbeatAnswer');
      await session.checkin(grant.id);
      await session.goodbye();
      await recorder.close(session.link);
    },
  },
  denied: {
    title: 'All seats are taken: one client is denied at once, and waits the next time.',
    async speak(recorder, cluster) {
      const leader = await cluster.leader();
      const other = await cluster.session(leader);
      const taken = await other.hold({ count: 2 });
      const session = new ScriptedSession(await recorder.link(leader));
      await session.checkout();
      await session.checkout({ waitMs: 30_000 });
      recorder.note('The other client gives its seats back. What is told of a checkout that waited has no id.');
      const from = session.link.received.length;
      await other.checkin(taken.id);
      const { grant } = await session.link.next('granted', { from });
      await session.checkin(grant.id);
      await session.goodbye();
      await recorder.close(session.link);
    },
  },
  failover: {
    title:
      'The server in control is lost with a request unanswered. A standby says where control is; the session resumes there.',
    async speak(recorder, cluster) {
      const session = new ScriptedSession(await recorder.link(await cluster.leader()));
      await session.hold();
      const unanswered = { ...session.checkoutMessage(), awaited: 2 };
      session.link.send(unanswered);
      cluster.server(1).kill();
      await cluster.run(10);
      const leader = await cluster.leader();
      const standby = cluster.servers.find(({ isUp, name }) => isUp && name !== leader.name);
      if (standby === undefined) throw new Error('no server stands by');
      const asked = await recorder.link(standby);
      recorder.note('Its welcome names the server in control.');
      await recorder.close(asked);
      session.link = await recorder.link(leader);
      await session.resume();
      recorder.note('The same request once more: same seq, next attempt, the new epoch.');
      await session.repeat({ ...unanswered, epoch: session.epoch });
      await session.goodbye();
      await recorder.close(session.link);
    },
  },
  revoked: {
    title: 'An administrator takes a seat away: the client stops using it, then acknowledges.',
    async speak(recorder, cluster) {
      const leader = await cluster.leader();
      const session = new ScriptedSession(await recorder.link(leader));
      const grant = await session.hold();
      const from = session.link.received.length;
      const administrator = await cluster.link(leader);
      await administrator.admin(leader.adminToken, {
        verb: 'revoke',
        grants: [grant.id],
        reason: 'maintenance tonight',
      });
      await session.link.next('ending', { from });
      await session.acknowledge(grant.id);
      await session.goodbye();
      await recorder.close(session.link);
    },
  },
  metered: {
    title:
      'Units are used up. The answer is lost with its session: the next one asks under the same id, and nothing more is used.',
    async speak(recorder, cluster) {
      const leader = await cluster.leader();
      const lost = new ScriptedSession(await recorder.link(leader));
      const first = lost.consumeMessage({ feature: 'render', count: 5 });
      lost.noting(await lost.link.ask(first));
      await lost.goodbye();
      await recorder.close(lost.link);
      recorder.note('The client has received none of this, and begins another session.');
      const session = new ScriptedSession(await recorder.link(leader));
      session.noting(
        await session.link.ask(session.consumeMessage({ feature: 'render', count: 5, consumption: first.consumption })),
      );
      recorder.note('More than are left.');
      await session.link.ask(session.consumeMessage({ feature: 'render', count: 96 }));
      await session.goodbye();
      await recorder.close(session.link);
    },
  },
  refused: {
    title:
      'What goes wrong: a standby is asked for a seat, an older connection sends a message, and a request names an unknown session.',
    async speak(recorder, cluster) {
      const leader = await cluster.leader();
      const standby = cluster.servers.find(({ name }) => name !== leader.name);
      if (standby === undefined) throw new Error('no server stands by');
      const misdirected = new ScriptedSession(await recorder.link(standby));
      await misdirected.checkout();
      await recorder.close(misdirected.link);
      const session = new ScriptedSession(await recorder.link(leader));
      await session.hold();
      recorder.note(
        'The client believes its connection lost and resumes on another one. Then it sends on the old connection again.',
      );
      const old = new ScriptedSession(session.link, session);
      await session.resume(await recorder.link(leader));
      old.beat();
      await old.link.next('heartbeatRefused');
      await recorder.close(old.link);
      recorder.note('A number is left out: nothing is run.');
      session.seq += 1;
      await session.checkout();
      await recorder.close(session.link);
    },
  },
} as const satisfies Readonly<Record<string, Conversation>>;

export const conversationNames = Object.keys(conversations) as readonly (keyof typeof conversations)[];

/** Plays a conversation between a scripted client and real servers on virtual time. */
export async function recordConversation(name: keyof typeof conversations): Promise<readonly ConversationLine[]> {
  const { title, speak } = conversations[name];
  const cluster = await Cluster.start({ features, seed: 'conversations' });
  const recorder = new Recorder(cluster, title);
  await speak(recorder, cluster);
  await cluster.run(100);
  return recorder.lines;
}
