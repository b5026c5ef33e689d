import type { Connection, Frame, TransportFactory } from '@lic/interfaces';
import type { Cluster } from '../cluster/cluster.ts';
import { vendor } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { ScriptedLink } from '../cluster/scripted-link.ts';

/** One line of a recorded conversation (packages/protocol/conversations/README.md). */
export type ConversationLine =
  | { readonly title: string; readonly vendorKey: string }
  | { readonly note: string }
  | { readonly link: number; readonly dialled: string }
  | { readonly link: number; readonly client: unknown }
  | { readonly link: number; readonly server: unknown }
  | { readonly link: number; readonly ended: 'client' | 'server' | 'lost' };

/** Records the messages between one client and the servers of a cluster, in the order in which the client sees it. */
export class Recorder {
  readonly lines: ConversationLine[];
  readonly #cluster: Cluster;
  #links = 0;

  constructor(cluster: Cluster, title: string) {
    this.#cluster = cluster;
    this.lines = [{ title, vendorKey: vendor.publicKey }];
  }

  /** Adds a note for the reader before the next line. */
  note(text: string): void {
    this.lines.push({ note: text });
  }

  /** A recorded connection to one server, which has said hello. */
  async link(to: ClusterServer): Promise<ScriptedLink> {
    const cluster = this.#cluster;
    const link = ++this.#links;
    this.lines.push({ link, dialled: to.name });
    const host = 'ws-17';
    const network = { transport: () => this.#recorded(link, cluster.network.transport(host)) };
    const runtime = cluster.world.runtime(`${host}/${link}`);
    const until: Cluster['until'] = (what, holds, withinMs) => cluster.until(what, holds, withinMs);
    const opened = await cluster.during(ScriptedLink.open(to.address, { network, host, runtime, until }));
    await opened.hello();
    return opened;
  }

  /** Closes a connection gracefully, and waits until it is closed. */
  async close(link: ScriptedLink): Promise<void> {
    link.close();
    await this.#cluster.until('the end of a link', () => link.closed !== undefined);
  }

  #recorded(link: number, factory: TransportFactory): TransportFactory {
    const said = (side: 'client' | 'server', frame: Frame): void => {
      if (typeof frame !== 'string') throw new Error('a client and a server speak text');
      const message = JSON.parse(frame) as unknown;
      this.lines.push(side === 'client' ? { link, client: message } : { link, server: message });
    };
    return (context) => {
      const inner = factory(context);
      const tapped = (connection: Connection): Connection => {
        connection.onClose(({ kind }) => {
          this.lines.push({ link, ended: kind === 'local' ? 'client' : kind === 'orderly' ? 'server' : 'lost' });
        });
        return {
          remote: connection.remote,
          send(frame) {
            said('client', frame);
            return connection.send(frame);
          },
          onFrame: (receiver) =>
            connection.onFrame((frame) => {
              said('server', frame);
              receiver(frame);
            }),
          drained: () => connection.drained(),
          onClose: (listener) => connection.onClose(listener),
          close: () => connection.close(),
          abort: () => connection.abort(),
          setKeepAlive: (on) => connection.setKeepAlive(on),
        };
      };
      return { ...inner, dial: async (address, options) => tapped(await inner.dial(address, options)) };
    };
  }
}
