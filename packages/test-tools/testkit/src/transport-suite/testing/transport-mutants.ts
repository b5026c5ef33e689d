import {
  type CloseKind,
  type CloseReason,
  type Connection,
  errorCode,
  type Frame,
  isLicError,
  LicError,
  type Transport,
  type TransportFactory,
} from '@lic/interfaces';
import type { Mutant } from '../../suite/mutants.ts';
import { broken, type Wrap } from './broken-transport.ts';

/** Each mutant breaks one promise and lists the cases that must detect it. */
export const transportMutants: readonly Mutant<Wrap>[] = [
  {
    deed: 'turns text into bytes',
    broken: broken({
      connection: (inner) => ({
        send: (frame) => inner.send(typeof frame === 'string' ? new TextEncoder().encode(frame) : frame),
      }),
    }),
    noticedBy: ['frames keep kind'],
  },
  {
    deed: 'loses a frame whose header is split between two reads',
    broken: broken({
      connection(inner) {
        let offset = 0;
        return {
          onFrame: (receiver) =>
            inner.onFrame((frame) => {
              const isSplit = offset % 65_536 > 65_536 - 5;
              offset = frame.length > 60_000 ? 5 + frame.length : 0;
              if (!isSplit) receiver(frame);
            }),
        };
      },
    }),
    noticedBy: ['frames keep their boundaries'],
  },
  {
    deed: 'trims text',
    broken: broken({
      connection: (inner) => ({
        send: (frame) => inner.send(typeof frame === 'string' ? frame.trim() : frame),
      }),
    }),
    noticedBy: ['frames keep spaces and line breaks'],
  },
  {
    deed: 'sends the whole buffer of a view',
    broken: broken({
      connection: (inner) => ({
        send: (frame) => inner.send(typeof frame === 'string' ? frame : new Uint8Array(frame.buffer)),
      }),
    }),
    noticedBy: ['only the bytes of a view', 'seeded'],
  },
  {
    deed: 'remembers only the last caller of drained',
    broken: broken({
      connection(inner) {
        let wake = (): void => {};
        return {
          drained: () =>
            new Promise((resolve) => {
              wake = resolve;
              void inner.drained().then(() => wake());
            }),
        };
      },
    }),
    noticedBy: ['wakes every caller of drained', 'seeded'],
  },
  {
    deed: 'delivers the frames that it has read, even after close or abort',
    broken: broken({
      connection: (inner) => ({
        onFrame: (receiver) => inner.onFrame((frame) => queueMicrotask(() => receiver(frame))),
      }),
    }),
    noticedBy: ['the receiver gets no more frames', 'seeded'],
  },
  {
    deed: 'never subtracts what it has written from its send buffer',
    broken: broken({
      connection(inner) {
        let bufferedBytes = 0;
        return {
          send(frame) {
            bufferedBytes += frame.length;
            if (bufferedBytes > 500_000) inner.abort();
            return inner.send(frame);
          },
        };
      },
    }),
    noticedBy: ['backpressure that is heeded'],
  },
  {
    deed: 'ignores abort after close',
    broken: broken({
      connection(inner) {
        let isClosing = false;
        return {
          close() {
            isClosing = true;
            inner.close();
          },
          abort() {
            if (!isClosing) inner.abort();
          },
        };
      },
    }),
    noticedBy: ['abort cuts short a close'],
  },
  {
    deed: 'loses frames while it is paused',
    broken: broken({
      connection(inner) {
        let isReading = true;
        return {
          setReading(on) {
            isReading = on;
          },
          onFrame: (receiver) =>
            inner.onFrame((frame) => {
              if (isReading) receiver(frame);
            }),
        };
      },
    }),
    noticedBy: ['seeded'],
  },
  {
    deed: 'ignores a pause',
    broken: broken({ connection: () => ({ setReading() {} }) }),
    noticedBy: ['a paused connection'],
  },
  {
    deed: 'drops what is sent before its set-up has finished',
    broken: broken({
      connection(inner) {
        let isReady = false;
        queueMicrotask(() => {
          isReady = true;
        });
        return { send: (frame) => !isReady || inner.send(frame) };
      },
    }),
    noticedBy: ['serves simultaneous dials'],
  },
  {
    deed: 'loses empty frames',
    broken: broken({ connection: (inner) => ({ send: (frame) => frame.length === 0 || inner.send(frame) }) }),
    noticedBy: ['frames keep kind'],
  },
  {
    deed: 'cuts texts whose length takes two bytes',
    broken: broken({
      connection: (inner) => ({
        send: (frame) =>
          inner.send(typeof frame === 'string' ? frame.slice(0, frame.length & 255 || undefined) : frame),
      }),
    }),
    noticedBy: ['frames keep plain texts'],
  },
  {
    deed: 'drops a frame now and then',
    broken: broken({
      connection(inner) {
        let sent = 0;
        return { send: (frame) => ++sent % 1_000 === 0 || inner.send(frame) };
      },
    }),
    noticedBy: ['frames keep order when many'],
  },
  { deed: 'swaps neighbours', broken: broken({ connection: swapped }), noticedBy: ['frames keep order when many'] },
  {
    deed: 'hands out the bytes of its own buffer',
    broken: broken({
      connection: (inner) => ({
        onFrame: (receiver) =>
          inner.onFrame((frame) => receiver(frame instanceof Uint8Array ? Buffer.from(frame) : frame)),
      }),
    }),
    noticedBy: ['frames are plain bytes'],
  },
  {
    deed: 'cuts long frames',
    broken: broken({ connection: (inner) => ({ send: (frame) => inner.send(frame.slice(0, 250_000)) }) }),
    noticedBy: ['frames arrive up to frameBytesMax'],
  },
  {
    deed: 'swallows frames that are too large',
    broken: broken({
      connection: (inner) => ({
        send(frame) {
          try {
            return inner.send(frame);
          } catch {
            return false;
          }
        },
      }),
    }),
    noticedBy: ['frames above frameBytesMax throw'],
  },
  {
    deed: 'loses what came before the receiver',
    broken: broken({
      connection(inner) {
        let receiver: (frame: Frame) => void = () => {};
        inner.onFrame((frame) => receiver(frame));
        return {
          onFrame(next) {
            receiver = next;
          },
        };
      },
    }),
    noticedBy: ['receiver gets what came before', 'is seen after the frames that came before it'],
  },
  {
    deed: 'keeps to its first receiver',
    broken: broken({
      connection(inner) {
        let isSet = false;
        return {
          onFrame(receiver) {
            if (!isSet) inner.onFrame(receiver);
            isSet = true;
          },
        };
      },
    }),
    noticedBy: ['receiver is replaced'],
  },
  {
    deed: 'takes nothing while it delivers',
    broken: broken({
      connection(inner) {
        let isDelivering = false;
        return {
          send: (frame) => !isDelivering && inner.send(frame),
          onFrame: (receiver) =>
            inner.onFrame((frame) => {
              isDelivering = true;
              receiver(frame);
              isDelivering = false;
            }),
        };
      },
    }),
    noticedBy: ['receiver may answer and end'],
  },
  {
    deed: 'does not say who is there',
    broken: broken({ connection: () => ({ remote: { address: 'somebody' } }) }),
    noticedBy: ['connection names the other end'],
  },
  {
    deed: 'reports one source port for all connections',
    broken: broken({ connection: () => ({ sourcePort: 7_411 }) }),
    noticedBy: ['reports one source port'],
  },
  {
    deed: 'has a count of bytes that never grows',
    broken: broken({ connection: () => ({ heardBytes: 0 }) }),
    noticedBy: ['counts the bytes that arrive'],
  },
  {
    deed: 'makes certificates up',
    broken: broken({ connection: () => ({ certificateSha256: 'ab'.repeat(32) }) }),
    noticedBy: ['reports the certificate that the other'],
  },
  { deed: 'sends to all that it knows', broken: toAll, noticedBy: ['is not mixed up with other'] },
  {
    deed: 'ends what may not keep the process alive',
    broken: broken({ connection: (inner) => ({ setKeepAlive: (on) => (on ? undefined : inner.close()) }) }),
    noticedBy: ['connection takes setKeepAlive'],
  },
  {
    deed: 'closes by abort',
    broken: broken({ connection: (inner) => ({ close: () => inner.abort() }) }),
    noticedBy: ['first sends the frames that were', 'close from the side that accepted'],
  },
  {
    deed: 'aborts by close',
    broken: broken({ connection: (inner) => ({ abort: () => inner.close() }) }),
    noticedBy: ['abort is local', 'abort does not wait'],
  },
  {
    deed: 'waits for ever for a side that does not read',
    broken: broken({ connection: (inner) => ({ close: () => void inner.drained().then(() => inner.close()) }) }),
    noticedBy: ['close waits no longer than its linger'],
  },
  {
    deed: 'takes its own end for the other side’s',
    broken: renamed('local', 'orderly'),
    noticedBy: ['close on both sides at once'],
  },
  {
    deed: 'calls an overrun a reset',
    broken: renamed('overrun', 'reset'),
    noticedBy: ['that is ignored ends the connection'],
  },
  {
    deed: 'calls broken framing a reset',
    broken: renamed('protocol', 'reset'),
    noticedBy: ['frames above frameBytesMax of the receiver'],
  },
  { deed: 'calls silence a reset', broken: renamed('timeout', 'reset'), noticedBy: ['silence of the other side'] },
  {
    deed: 'waits for its own limit whatever a dial asks for',
    broken: broken({
      transport: (inner) => ({
        dial: (address, { silenceMsMax, ...options } = {}) => inner.dial(address, options),
      }),
    }),
    noticedBy: ['silence ends a connection sooner'],
  },
  {
    deed: 'ends connections that are idle',
    broken: broken({
      connection(inner, runtime) {
        runtime.setTimer(100, () => inner.abort());
        return {};
      },
    }),
    noticedBy: ['silence is not assumed'],
  },
  {
    deed: 'tells its listeners twice',
    broken: broken({
      connection: (inner) => ({
        onClose: (listener) =>
          inner.onClose((reason) => {
            listener(reason);
            queueMicrotask(() => listener(reason));
          }),
      }),
    }),
    noticedBy: ['close event comes once', 'close repeated, or followed by abort'],
  },
  {
    deed: 'tells late listeners within the call',
    broken: broken({ connection: (inner) => lateListeners(inner, (listener, reason) => listener(reason)) }),
    noticedBy: ['close event comes once'],
  },
  {
    deed: 'forgets late listeners',
    broken: broken({ connection: (inner) => lateListeners(inner, () => {}) }),
    noticedBy: ['close event comes once'],
  },
  {
    deed: 'throws after the end',
    broken: broken({
      connection(inner) {
        let isOver = false;
        inner.onClose(() => {
          isOver = true;
        });
        return {
          send(frame) {
            if (isOver) throw new Error('closed');
            return inner.send(frame);
          },
        };
      },
    }),
    noticedBy: ['after the end nothing throws'],
  },
  {
    deed: 'never says that it is full, or over',
    broken: broken({ connection: (inner) => ({ send: (frame) => inner.send(frame) || true }) }),
    noticedBy: ['after the end nothing throws', 'a frame sent after close', 'backpressure answers false'],
  },
  {
    deed: 'never drains',
    broken: broken({ connection: () => ({ drained: () => new Promise(() => {}) }) }),
    noticedBy: ['backpressure lets small sends pass', 'backpressure drained resolves at the end'],
  },
  {
    deed: 'says at once that it has drained',
    broken: broken({ connection: () => ({ drained: () => Promise.resolve() }) }),
    noticedBy: ['backpressure answers false'],
  },
  {
    deed: 'dials whatever it is told',
    broken: broken({ transport: (inner) => ({ dial: (address, options) => inner.dial(address.trim(), options) }) }),
    noticedBy: ['refuses an address that is not'],
  },
  {
    deed: 'ignores signals',
    broken: broken({ transport: (inner) => ({ dial: (address) => inner.dial(address) }) }),
    noticedBy: ['dial rejects with the reason of a signal', 'that hangs can be aborted'],
  },
  {
    deed: 'heeds a signal for ever',
    broken: broken({
      transport: (inner) => ({
        async dial(address, options) {
          const connection = await inner.dial(address, options);
          options?.signal?.addEventListener('abort', () => connection.abort());
          return connection;
        },
      }),
    }),
    noticedBy: ['dial is not touched by a signal'],
  },
  {
    deed: 'gives no hope',
    broken: rethrown((error) => new LicError(error.code, error.message)),
    noticedBy: ['dial is refused where nobody listens', 'dial that hangs ends'],
  },
  {
    deed: 'does not say which address',
    broken: rethrown((error) => new LicError(error.code, 'it did not work', { retryable: error.retryable })),
    noticedBy: ['dial names the address', 'listen names a taken address'],
  },
  {
    deed: 'has one code for every failure',
    broken: rethrown((error) => new LicError('DIAL_FAILED', error.message, { retryable: error.retryable })),
    noticedBy: ['dial is refused where nobody listens', 'listen on a taken address'],
  },
  {
    deed: 'gives no message when it closes',
    broken: closingWith(''),
    noticedBy: ['close event has a message'],
  },
  {
    deed: 'has no remote address',
    broken: broken({ connection: (inner) => ({ remote: { ...inner.remote, address: '' } }) }),
    noticedBy: ['after the end the remote address'],
  },
  {
    deed: 'listens somewhere else rather than not at all',
    broken: broken({
      transport: (inner) => ({
        listen: (address, options) =>
          inner.listen(address, options).catch((error: unknown) => {
            if (errorCode(error) !== 'ADDRESS_INVALID') throw error;
            return inner.listen('mem://acceptor:0', options);
          }),
      }),
    }),
    noticedBy: ['on an address that is not'],
  },
  {
    deed: 'answers the address that was asked for, not the one that it has',
    broken: broken({
      transport: (inner) => ({
        async listen(address, options) {
          const listener = await inner.listen(address, options);
          return { address, close: () => listener.close() };
        },
      }),
    }),
    noticedBy: ['listen on port 0'],
  },
  {
    deed: 'takes every connection',
    broken: broken({
      transport: (inner) => ({
        listen: (address, options) => inner.listen(address, { ...options, connectionsMax: 1_000 }),
      }),
    }),
    noticedBy: ['listen takes no more connections'],
  },
  {
    deed: 'closes connections with the listener',
    broken: broken({
      transport: (inner) => ({
        async listen(address, options) {
          const accepted: Connection[] = [];
          const onConnection = (connection: Connection): void => {
            accepted.push(connection);
            options.onConnection(connection);
          };
          const listener = await inner.listen(address, { ...options, onConnection });
          return {
            address: listener.address,
            close() {
              for (const connection of accepted) connection.close();
              return listener.close();
            },
          };
        },
      }),
    }),
    noticedBy: ['listen closed'],
  },
  {
    deed: 'goes on listening',
    broken: broken({
      transport: (inner) => ({
        listen: async (address, options) => ({
          address: (await inner.listen(address, options)).address,
          close: () => Promise.resolve(),
        }),
      }),
    }),
    noticedBy: ['listen closed'],
  },
  {
    deed: 'counts a connection against the limit forever after a reset',
    broken: broken({ transport: leakingSlots }),
    noticedBy: ['however it has ended'],
  },
];

/** Reorders small frames. */
function swapped(inner: Connection): Partial<Connection> {
  let kept: Frame | undefined;
  return {
    send(frame) {
      if (kept === undefined && frame.length < 300) {
        kept = frame;
        queueMicrotask(() => {
          if (kept !== undefined) inner.send(kept);
          kept = undefined;
        });
        return true;
      }
      inner.send(frame);
      if (kept === undefined) return true;
      const goesOn = inner.send(kept);
      kept = undefined;
      return goesOn;
    },
  };
}

function toAll(factory: TransportFactory): TransportFactory {
  const known: Connection[] = [];
  return broken({
    connection(inner) {
      known.push(inner);
      return { send: (frame) => known.map((one) => one.send(frame)).includes(true) };
    },
  })(factory);
}

/** Gives every close reason this message. */
export function closingWith(message: string): Wrap {
  return broken({
    connection: (inner) => ({ onClose: (listener) => inner.onClose(({ kind }) => listener({ kind, message })) }),
  });
}

/** Reports the close kind `from` as `to`. */
function renamed(from: CloseKind, to: CloseKind): Wrap {
  return broken({
    connection: (inner) => ({
      onClose: (listener) =>
        inner.onClose(({ kind, message }) => listener({ kind: kind === from ? to : kind, message })),
    }),
  });
}

/** Changes what happens to listeners that are added after the close. */
function lateListeners(
  inner: Connection,
  tell: (listener: (reason: CloseReason) => void, reason: CloseReason) => void,
): Partial<Connection> {
  let ended: CloseReason | undefined;
  inner.onClose((reason) => {
    ended = reason;
  });
  return {
    onClose(listener) {
      if (ended === undefined) inner.onClose(listener);
      else tell(listener, ended);
    },
  };
}

/** Translates the errors of `dial` and `listen`. */
function rethrown(translate: (error: LicError) => LicError): Wrap {
  const rethrow = (error: unknown): never => {
    throw isLicError(error) ? translate(error) : error;
  };
  return broken({
    transport: (inner) => ({
      dial: (address, options) => inner.dial(address, options).catch(rethrow),
      listen: (address, options) => inner.listen(address, options).catch(rethrow),
    }),
  });
}

/** Counts the open connections of a listener, but overlooks those that end with a reset. */
function leakingSlots(inner: Transport): Partial<Transport> {
  return {
    listen(address, { onConnection, connectionsMax = Number.POSITIVE_INFINITY }) {
      let open = 0;
      return inner.listen(address, {
        onConnection(connection) {
          if (open >= connectionsMax) return connection.abort();
          open++;
          connection.onClose(({ kind }) => {
            if (kind !== 'reset') open--;
          });
          onConnection(connection);
        },
      });
    },
  };
}
