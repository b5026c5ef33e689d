/** The state of an address whose handshake has stalled. */
export const stalledState = 'accepted the connection, but did not answer';

/** The client can't tell the causes apart: TCP's own handshake is small, and needs no running server process. */
export const stallAdvice =
  'The server may be paused or overloaded, or the network may drop large packets. On a VPN, try a lower MTU.';
