// Code that only lic's own packages use. It may change in any version.

export { frameKind } from './frame-format.ts';
export { FrameParser, type FrameSink } from './frame-parser.ts';
export { TcpConnection } from './tcp-connection.ts';
