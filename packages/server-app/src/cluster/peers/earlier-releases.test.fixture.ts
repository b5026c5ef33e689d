import type { Connection, Frame, TransportFactory } from '@lic/interfaces';

/** Makes the server that uses this transport look like one of that release to its peers. */
export function posingAs(release: '1.0.0' | '1.1.0', inner: TransportFactory): TransportFactory {
  const disguised = (connection: Connection): Connection => {
    const send = connection.send.bind(connection);
    const onFrame = connection.onFrame.bind(connection);
    connection.send = (frame) => send(withoutName('generation', frame));
    if (release === '1.0.0')
      connection.onFrame = (receiver) => onFrame((frame) => receiver(withoutName('rivals.isLeaving', frame)));
    return connection;
  };
  return (context) => {
    const transport = inner(context);
    return {
      schemes: transport.schemes,
      dial: async (address, options) => disguised(await transport.dial(address, options)),
      listen: (address, options) =>
        transport.listen(address, { ...options, onConnection: (one) => options.onConnection(disguised(one)) }),
    };
  };
}

/** Renames a channel or a method, so that the receiver does not know it. */
function withoutName(name: string, frame: Frame): Frame {
  if (typeof frame === 'string') return frame;
  return Buffer.from(Buffer.from(frame).toString('latin1').replace(`"${name}"`, '"unheard-of"'), 'latin1');
}
