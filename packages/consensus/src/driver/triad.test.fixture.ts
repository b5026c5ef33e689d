import { LicError, type Logger, type PeerId, type PeerLink, silentLogger } from '@lic/interfaces';
import { ListMachine } from '@lic/testkit';
import type { Message } from '../core/messages.ts';
import { decodeReport, type HistoryReport, isReportFrame } from '../history/history-report.ts';
import { type TestServer, TestTriad, type TestTriadOptions } from '../testing/test-triad.ts';
import { decodeMessage } from '../wire/codec.ts';

/** A frame that a server has sent. */
interface Sent {
  readonly from: PeerId;
  readonly to: PeerId;
  readonly message: Message | (HistoryReport & { readonly type: 'report' });
}

/** Three servers that `a` leads, and all frames that they send. */
export interface WatchedTriad {
  readonly triad: TestTriad;
  readonly a: TestServer;
  readonly b: TestServer;
  readonly c: TestServer;
  readonly sent: Sent[];
  /** The latest link in each direction, by `from>to`. */
  readonly links: Map<string, PeerLink>;
}

/** Starts a triad, and runs it until every server knows that the leader's first entry is committed. */
export async function watchedTriad(options: TestTriadOptions = {}): Promise<WatchedTriad> {
  const triad = new TestTriad('watched', options);
  const sent: Sent[] = [];
  const links = new Map<string, PeerLink>();
  const watch = (from: PeerId, link: PeerLink): PeerLink => {
    const send = link.send.bind(link);
    link.send = (frame) => {
      const message = isReportFrame(frame) ? { type: 'report' as const, ...decodeReport(frame) } : decodeMessage(frame);
      sent.push({ from, to: link.peer, message });
      return send(frame);
    };
    links.set(`${from}>${link.peer}`, link);
    return link;
  };
  const join = triad.hub.join.bind(triad.hub);
  triad.hub.join = (id) => {
    const network = join(id);
    return {
      ...network,
      channel: (name) => ({ onLink: (listener) => network.channel(name).onLink((link) => listener(watch(id, link))) }),
    };
  };
  for (const server of triad.servers) await triad.boot(server);
  await triad.decided();
  await triad.run(30);
  return { triad, a: triad.server('a'), b: triad.server('b'), c: triad.server('c'), sent, links };
}

/** Commits `count` commands of `bytes` each, one after the other, and lets the followers apply them. */
export async function commit(triad: TestTriad, count: number, bytes = 0): Promise<void> {
  for (let each = 1; each <= count; each += 1) await triad.propose(triad.leader!, `${each}`.padEnd(bytes));
  await triad.run(40);
}

/** A logger that keeps its lines of level `info` and above, as `level: text`. */
export function keepingLogger(): Logger & { readonly lines: string[] } {
  const lines: string[] = [];
  const keep = (level: string) => (text: string) => void lines.push(`${level}: ${text}`);
  return { ...silentLogger, lines, info: keep('info'), warn: keep('warn'), error: keep('error') };
}

/** A state machine that can't read a snapshot while it has an `error`, by default a temporary one. */
export class BlockedMachine extends ListMachine {
  error: Error | undefined = new LicError('STORE_BLOCKED', 'Too many open files.', { retryable: true });

  override restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    return this.error === undefined ? super.restore(chunks) : Promise.reject(this.error);
  }
}
