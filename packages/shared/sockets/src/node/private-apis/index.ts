/**
 * The private parts of Node's HTTP server and of `ws` that `@lic/transport-ws` and the port of hosted seats use.
 * Not meant for other packages.
 *
 * @packageDocumentation
 */
export { parseFromStream, StoppableRequest } from './http-parser.ts';
export { takeOverSecureConnections } from './tls.ts';
export { piecesHeldBy } from './ws-receiver.ts';
