// What the connections of lic's own transports share under Node. It may change in any version.
export { nextTick } from './node/next-tick.ts';
export { resetSocket } from './node/private-apis/reset-socket.ts';
export { wasReset } from './node/private-apis/socket-handle.ts';
