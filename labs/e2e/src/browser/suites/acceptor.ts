import { type Connection, errorCode, errorMessage, type Frame, type Listener, silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { ws } from '@lic/transport-ws';
import type { News, Order } from './orders.ts';

/** Executes the commands that a page sends over `channel`, with Node's WebSocket transport. */
export function serveOrders(channel: Connection): void {
  const listeners = new Map<number, Listener>();
  const connections = new Map<number, Connection>();
  let frameFor: number | undefined;
  const tell = (news: News): void => void channel.send(JSON.stringify(news));

  const take = (listener: number, connection: Connection): void => {
    const number = connections.size + 1;
    connections.set(number, connection);
    tell({ news: 'connection', listener, connection: number, remote: connection.remote });
    connection.onClose((reason) => tell({ news: 'end', connection: number, reason }));
  };

  const listen = async (order: Extract<Order, { order: 'listen' }>): Promise<void> => {
    const { listener, address, limits, connectionsMax } = order;
    try {
      const bound = await ws(limits)({ runtime, logger: silentLogger }).listen(address, {
        onConnection: (connection) => take(listener, connection),
        ...(connectionsMax === undefined ? {} : { connectionsMax }),
      });
      listeners.set(listener, bound);
      tell({ news: 'listening', listener, address: bound.address });
    } catch (error) {
      tell({ news: 'refused', listener, code: errorCode(error), message: errorMessage(error) });
    }
  };

  const read = (number: number): void =>
    connections.get(number)?.onFrame((frame) => {
      tell({ news: 'frame', connection: number });
      channel.send(frame);
    });

  const carryOut = async (order: Order): Promise<void> => {
    switch (order.order) {
      case 'listen':
        await listen(order);
        break;
      case 'stop':
        await listeners.get(order.listener)?.close();
        tell({ news: 'stopped', listener: order.listener });
        break;
      case 'send':
        frameFor = order.connection;
        break;
      case 'read':
        read(order.connection);
        break;
      case 'close':
      case 'abort':
        connections.get(order.connection)?.[order.order]();
        break;
    }
  };

  channel.onFrame((frame: Frame) => {
    if (frameFor === undefined) void carryOut(JSON.parse(String(frame)) as Order);
    else {
      connections.get(frameFor)?.send(frame);
      frameFor = undefined;
    }
  });
}
