/**
 * Code that transports over sockets share, under Node and in browsers. `@lic/sockets/node` has what needs Node.
 *
 * @packageDocumentation
 */
export { type Address, formatAddress, parseAddress } from './address.ts';
export { CloseEvent, closedHere } from './close-event.ts';
export { checkFrameSize, limitsOf, type SocketLimits, socketDefaults } from './limits.ts';
export { SilenceWatch, type SilenceWatchOptions, type Watched } from './silence-watch.ts';
export { type UnfinishedFrame, UnfinishedFrames, unfinishedBytesMax } from './unfinished-frames.ts';
