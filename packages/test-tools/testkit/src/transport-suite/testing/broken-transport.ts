import type { Connection, Runtime, Transport, TransportFactory } from '@lic/interfaces';

/** The defects of a broken transport. */
export interface Breakage {
  /** Overrides methods of each connection. */
  readonly connection?: (inner: Connection, runtime: Runtime) => Partial<Connection>;
  /** Overrides methods of the transport. */
  readonly transport?: (inner: Transport) => Partial<Transport>;
}

/** Wraps a transport. */
export type Wrap = (factory: TransportFactory) => TransportFactory;

/** A transport whose connections, or whose own methods, are replaced in part. */
export function broken({ connection = () => ({}), transport = () => ({}) }: Breakage): Wrap {
  return (factory) => (context) => {
    const inner = factory(context);
    const wrapped = (one: Connection): Connection => ({ ...passOn(one), ...connection(one, context.runtime) });
    const whole: Transport = {
      schemes: inner.schemes,
      dial: async (address, options) => wrapped(await inner.dial(address, options)),
      listen: (address, options) =>
        inner.listen(address, { ...options, onConnection: (one) => options.onConnection(wrapped(one)) }),
    };
    return { ...whole, ...transport(whole) };
  };
}

/** Delegates every method to `inner`, so that a wrapper can copy the methods. */
function passOn(inner: Connection): Connection {
  return {
    remote: inner.remote,
    ...(inner.certificateSha256 === undefined ? {} : { certificateSha256: inner.certificateSha256 }),
    send: (frame) => inner.send(frame),
    drained: () => inner.drained(),
    onFrame: (receiver) => inner.onFrame(receiver),
    onClose: (listener) => inner.onClose(listener),
    close: () => inner.close(),
    abort: () => inner.abort(),
    setKeepAlive: (on) => inner.setKeepAlive(on),
  };
}
